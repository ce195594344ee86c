package rig_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// failingProgram returns a Config whose nodes print their arguments, and exit with code 3.
func failingProgram() rig.Config {
	place := func(i int) (rig.Place, error) {
		addr, err := nodeproc.FreeAddress()
		return rig.Place{Addr: addr, Bind: fmt.Sprint("bind", i), Prefix: []string{"sh", "-c", `echo "$@" >&2; exit 3`}}, err
	}
	return rig.Config{Binary: "wedsync", Place: place, Flags: []string{"--clickhouse", "off"}}
}

func TestNodeThatExitsIsReportedWithItsLog(t *testing.T) {
	t.Parallel()
	cfg := failingProgram()
	cfg.Cores = 2
	c := must.Get(rig.New(cfg))
	edge := must.Get(c.Add("e1", "edge"))
	edge.AddFlags("--clickhouse", "embedded")
	err := rig.Start(t.Context(), edge)
	for _, want := range []string{"e1: the node exited", "exit status 3", "--name e1 --bind bind2 --join bind0,bind1 ", "--roles edge --clickhouse embedded"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error lacks %q: %v", want, err)
		}
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(c.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the temporary directory is still there: %v", err)
	}
}

func TestSingleNodeIsInNoCluster(t *testing.T) {
	t.Parallel()
	cfg := failingProgram()
	cfg.Dir = t.TempDir()
	c := must.Get(rig.New(cfg))
	if _, err := c.Add("w1", "worker"); err == nil || slices.Contains(c.Nodes[0].Flags, "--join") {
		t.Errorf("adding a node returned %v, and the flags are %q", err, c.Nodes[0].Flags)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(cfg.Dir); err != nil {
		t.Errorf("the caller's directory is gone: %v", err)
	}
}

func TestAgreeNeedsExactlyTheseNodes(t *testing.T) {
	t.Parallel()
	const core = `{"name":"n1","state":"up","log":"leader","roles":["core","edge"]},`
	for others, want := range map[string]bool{
		`{"name":"n2","state":"up","log":"none","roles":["edge"]}`:                                    true,
		`{"name":"n2","state":"up","log":"replica","roles":["core"]},{"name":"n3","state":"missing"}`: true,
		`{"name":"n2","state":"up","log":"behind","roles":["core"]}`:                                  false,
		`{"name":"n2","state":"up","log":"none","roles":["core"]}`:                                    false,
		`{"name":"n2","state":"draining","log":"replica","roles":["core"]}`:                           false,
		`{"name":"n3","state":"up","log":"none"}`:                                                     false,
		`{"name":"n2","state":"up","log":"none"},{"name":"n3","state":"up","log":"none"}`:             false,
	} {
		synctest.Test(t, func(t *testing.T) {
			api := &nodeproc.Client{URL: "http://node.test", HTTP: &http.Client{Transport: fixedResponse(`{"items":[` + core + others + `]}`)}}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if err := rig.Agree(ctx, &rig.Node{Name: "n1", API: api}, &rig.Node{Name: "n2", API: api}); (err == nil) != want {
				t.Errorf("with %s, got %v", others, err)
			}
		})
	}
}

// fixedResponse responds to every request with its text.
type fixedResponse string

func (text fixedResponse) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(string(text)))}, nil
}

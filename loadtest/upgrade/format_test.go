package upgrade_test

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// switchTime is longer than a cluster needs to switch to format 2, once nothing prevents it.
const switchTime = 8 * time.Second

// format returns the format in the marker of the node's log.
func (p *place) format() int {
	p.t.Helper()
	var marker struct{ Format int }
	text, err := os.ReadFile(filepath.Join(p.cfg.Dir, "log", "wedsync.json"))
	if err = errors.Join(err, json.Unmarshal(text, &marker)); err != nil {
		p.t.Fatal(err)
	}
	return marker.Format
}

// logFiles returns the contents of the files of the node's log.
func (p *place) logFiles() map[string]string {
	p.t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(filepath.Join(p.cfg.Dir, "log"), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasSuffix(strings.ToLower(path), "lock") {
			return err
		}
		data, err := os.ReadFile(path)
		files[path] = string(data)
		return err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // a worker has no log
		p.t.Fatal(err)
	}
	return files
}

// wantRefusal checks that a program fails to start with the given reason, and leaves the node's log as it is.
func (p *place) wantRefusal(ctx context.Context, program, reason string) {
	p.t.Helper()
	var output strings.Builder
	before, cfg := p.logFiles(), p.cfg
	cfg.Binary, cfg.Stderr = program, &output
	node, err := nodeproc.Start(cfg)
	if err != nil {
		p.t.Fatal(err)
	}
	select {
	case <-node.Done():
	case <-ctx.Done():
		node.Kill()
	}
	if node.ExitCode() <= 0 || !strings.Contains(output.String(), reason) {
		p.t.Errorf("the node ended with code %d and without %q:\n%s", node.ExitCode(), reason, &output)
	}
	if !maps.Equal(before, p.logFiles()) {
		p.t.Error("the refused start has changed the log")
	}
}

// checkSwitchWaits checks that the cluster keeps delivering in format 1.
func (c *cluster) checkSwitchWaits(ctx context.Context, while string) {
	c.t.Helper()
	for begun := time.Now(); time.Since(begun) < switchTime && ctx.Err() == nil; {
		c.more(ctx)
	}
	if c.nodes[0].format() != 1 {
		c.t.Fatal("the log has switched while " + while)
	}
}

// awaitSwitch waits until every core node has format 2.
func (c *cluster) awaitSwitch() {
	c.t.Helper()
	begun := time.Now()
	for i, node := range c.nodes {
		testkit.EventuallyEqual(c.t, "the format of "+nodeName(i), 2, node.format)
	}
	c.t.Logf("the switch took %v", time.Since(begun))
}

func TestRollbackNeedsABackup(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	p := newPlace(t, "--clickhouse", "off")
	changeAndBackUp := func(program, venue string) (backup string) {
		p.begin(program)
		p.ready(ctx)
		p.send(ctx, request{http.MethodPatch, "/api/weddings/heath", `{"place":"` + venue + `"}`})
		backup = filepath.Join(t.TempDir(), "backup")
		if _, err := command("", nil, program, "log", "backup", "--to", backup, "--addr", p.URL(), "--data", p.cfg.Dir); err != nil {
			t.Fatal(err)
		}
		p.stop(ctx)
		return backup
	}
	restore := func(backup string) error {
		_, err := command("", nil, latestRelease.program, "log", "restore", "--from", backup, "--data", p.cfg.Dir)
		return err
	}
	before := changeAndBackUp(latestRelease.program, "Dovecote")
	after := changeAndBackUp(current, "Maltings")
	p.wantRefusal(ctx, latestRelease.program, "format 2")

	if err := os.RemoveAll(filepath.Join(p.cfg.Dir, "log")); err != nil {
		t.Fatal(err)
	}
	if err := restore(after); err == nil || !strings.Contains(err.Error(), "format 2") {
		t.Errorf("restoring the newer backup: %v, want a refusal", err)
	}
	if err := restore(before); err != nil {
		t.Fatal(err)
	}
	p.begin(latestRelease.program)
	p.ready(ctx)
	p.await(ctx, "/api/weddings/heath", "Dovecote")
	p.stop(ctx)
}

func TestOlderClusterMustStopFirst(t *testing.T) {
	needOlderReleases(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	c := startCluster(ctx, t, fourthRelease)
	c.nodes[0].send(ctx, sinceThird...)
	c.nodes[0].stop(ctx)
	c.nodes[0].wantRefusal(ctx, current, "7d8ab4b2")
	for _, node := range c.nodes[1:] {
		node.stop(ctx)
	}
	for _, node := range c.nodes {
		node.begin(current)
	}
	for _, node := range c.nodes {
		node.ready(ctx)
	}
	c.awaitSwitch()
	c.nodes[0].await(ctx, "/api/weddings/fjord", "Europe/Oslo")
}

package main

import (
	"context"
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
)

// elsewhere is an address that nothing was entered for. It counts who comes, and hears nobody out.
func elsewhere(t *testing.T) (addr string, calls *atomic.Int64) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	calls, done := &atomic.Int64{}, make(chan struct{})
	go func() {
		defer close(done)
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			calls.Add(1)
			_ = conn.Close()
		}
	}()
	t.Cleanup(func() { _ = l.Close(); <-done })
	return l.Addr().String(), calls
}

// Whoever changes where a vendor is called does not have its secrets sent there, of no vendor: neither by a test nor with
// an event. These wait until the address is right again.
func TestSecretsAreSentNowhereElse(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	addr, calls := elsewhere(t)
	_, port, _ := net.SplitHostPort(addr)
	var made createdKey
	d.read(&made, "keys", "create", "changes", "--scope=integrations:read,integrations:write")
	node, err := nodeFlags{Addr: d.node.URL(), Key: made.Text}.client()
	if err != nil {
		t.Fatal(err)
	}
	put := func(id string, settings json.RawMessage) (was json.RawMessage) {
		t.Helper()
		in, _, err := fetchJSON[map[string]json.RawMessage](t.Context(), node, http.MethodGet, integrationPath(id, ""), nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		was, in["settings"] = in["settings"], settings
		delete(in, "revision")
		if _, err := node.call(t.Context(), http.MethodPut, integrationPath(id, ""), nil, in); err != nil {
			t.Fatal(err)
		}
		return was
	}
	host, ports := regexp.MustCompile(`127\.0\.0\.1:\d+`), regexp.MustCompile(`("port": ?"?)\d+`)
	before := map[string]json.RawMessage{}
	for _, v := range d.sims.All() {
		id := "sim-" + v.Name()
		in, secrets := v.Integration(id)
		vendor, err := adapter.Lookup(in.Vendor)
		if err != nil {
			t.Fatal(err)
		}
		names := slices.Sorted(maps.Keys(secrets))
		if !slices.ContainsFunc(vendor.Describe().Secrets, func(f adapter.Field) bool { return !f.Makeable && slices.Contains(names, f.Name) }) {
			continue // they sign, and are sent nowhere
		}
		moved := ports.ReplaceAll(host.ReplaceAll(in.Settings, []byte(addr)), []byte("${1}"+port))
		before[id] = put(id, moved)
		if string(moved) == string(in.Settings) {
			t.Errorf("%s has no address to change: %s", id, moved)
		}
		got := d.run("integrations", "test", id, "--key", made.Text)
		if got.code != exitFailed || !strings.Contains(got.errors, "integration_broken") || !strings.Contains(got.errors, "enter it again") {
			t.Errorf("testing %s elsewhere: %+v", id, got)
		}
	}
	if len(before) < 5 {
		t.Errorf("only %d vendors are sent secrets", len(before))
	}
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := d.sims.StudioCloud.Wait(ctx, 1); err != nil { // which is called as ever
		t.Fatal(err)
	}
	for id, settings := range before {
		put(id, settings)
	}
	if err := d.sims.WhatsApp.Wait(ctx, 1); err != nil {
		t.Errorf("what waited does not arrive: %v", err)
	}
	if n := calls.Load(); n != 0 {
		t.Errorf("%d calls went elsewhere", n)
	}
}

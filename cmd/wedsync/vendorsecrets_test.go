package main

import (
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
)

// Changing a vendor's address must not send its secrets to the new address, in a test or in a delivery.
// Deliveries stay pending until the address is restored.
func TestSecretsAreNotSentToAChangedAddress(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	addr, calls := hangUpServer(t)
	_, port, _ := net.SplitHostPort(addr)
	var made createdKey
	d.read(&made, "keys", "create", "changes", "--scope=integrations:read,integrations:write")
	node, err := cli.NodeFlags{Addr: d.node.URL(), Key: made.Text}.Client()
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
		if _, _, err := fetchJSON[struct{}](t.Context(), node, http.MethodPut, integrationPath(id, ""), nil, in); err != nil {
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
		if !slices.ContainsFunc(vendor.Describe().Secrets, func(f contract.Field) bool { return !f.Makeable && slices.Contains(names, f.Name) }) {
			continue // these secrets only sign requests and are never sent
		}
		moved := ports.ReplaceAll(host.ReplaceAll(in.Settings, []byte(addr)), []byte("${1}"+port))
		before[id] = put(id, moved)
		if string(moved) == string(in.Settings) {
			t.Errorf("%s has no address to change: %s", id, moved)
		}
		got := d.run("integrations", "test", id, "--key", made.Text)
		if got.code != exitFailed || !strings.Contains(got.errors, "integration_broken") {
			t.Errorf("testing %s elsewhere: %+v", id, got)
		}
	}
	if len(before) < 5 {
		t.Errorf("only %d vendors are sent secrets", len(before))
	}
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline)
	d.wantAccepted(d.sims.StudioCloud, 1) // this vendor is unaffected
	for id, settings := range before {
		put(id, settings)
	}
	d.wantAccepted(d.sims.WhatsApp, 1)
	if n := calls.Load(); n != 0 {
		t.Errorf("%d calls went elsewhere", n)
	}
}

package api_test

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/weddings"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// withWeddings gives a node real weddings. If delivers is false, their actors know no integrations, so nothing is sent.
func withWeddings(tb testing.TB, delivers bool) func(*api.Config) {
	tb.Helper()
	return func(cfg *api.Config) {
		log, _ := cfg.Log.(*journal.Journal)
		reg := cfg.Registry
		if !delivers {
			reg = emptyRegistry(tb, log)
		}
		sender := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})})
		tb.Cleanup(sender.Close)
		system, err := actors.New(actors.Config{Node: "n1", Journal: log, Registry: reg, Caller: sender, Placement: cluster.NewSolo("n1"), Logger: zerolog.Nop(), Direct: true})
		must(tb, err)
		system.Start()
		tb.Cleanup(func() { must(tb, system.Stop(context.Background())) })
		testkit.Eventually(tb, "the node to own its shards", func() (int, bool) {
			held, wanted := system.Ready()
			return held, wanted > 0 && held == wanted
		})
		cfg.Weddings = system.Weddings()
	}
}

func emptyRegistry(tb testing.TB, log *journal.Journal) *registry.Registry {
	tb.Helper()
	key, err := registry.GenerateKey()
	must(tb, err)
	sealer, err := registry.NewSealer(key)
	must(tb, err)
	other, err := log.KV(tb.Context(), "answers") // it has no records of a registry
	must(tb, err)
	reg, err := registry.Open(tb.Context(), registry.Config{Store: registry.Store{Config: other, Secrets: other}, Sealer: sealer, Logger: zerolog.Nop()})
	must(tb, err)
	tb.Cleanup(reg.Close)
	return reg
}

func (n *node) patch(t *testing.T, id, body string, header ...string) weddings.PatchedWedding {
	t.Helper()
	return into[weddings.PatchedWedding](t, n.do(t, "PATCH", "/api/weddings/"+id, body, header...))
}

// join adds a participant to a wedding, which it creates if necessary.
func (n *node) join(t *testing.T, id, participant, body string) participants.Participant {
	t.Helper()
	if n.do(t, "GET", "/api/weddings/"+id, "").status == http.StatusNotFound {
		n.patch(t, id, `{"timeZone":"UTC"}`)
	}
	return into[participants.Participant](t, n.do(t, "PUT", "/api/weddings/"+id+"/participants/"+participant, body))
}

// published returns the type and the channel of each event of a patch.
func published(w weddings.PatchedWedding) string {
	var all []string
	for _, e := range w.Events {
		all = append(all, e.Type+" "+e.Channel)
	}
	return strings.Join(all, ", ")
}

func TestPatchCreatesAndChangesAWedding(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	made := n.patch(t, "c5", testkit.NextYear(`{"couple":"Zoë <b>Müller</b> & Kai","start":"YYYY-05-04T14:00:00+02:00","end":"YYYY-05-04T23:00:00+02:00"}`))
	if made.Version != 1 || made.Couple != "Zoë Müller & Kai" || published(made) != "timeline.updated couple:updates:c5" || made.Events[0].Seq == 0 {
		t.Errorf("created %+v", made)
	}
	// An introduction would add to the log at any time.
	if p := n.join(t, "c5", "8?notify=false", `{"role":"florist","name":"<i>Petals</i>"}`); p.Name != "Petals" || p.Owner["supplierId"] != "8" || !slices.Equal(p.Channels, []string{"supplier:dashboard:8"}) {
		t.Errorf("the participant is %+v", p)
	}
	moved := n.patch(t, "c5", testkit.NextYear(`{"start":"YYYY-05-11T14:00:00+02:00","guestCount":64}`), "If-Match", `"1"`)
	if want := "wedding.date_changed couple:updates:c5, wedding.date_changed supplier:dashboard:8, guest_count.changed couple:updates:c5, guest_count.changed supplier:dashboard:8"; moved.Version != 2 ||
		moved.End != testkit.NextYear("YYYY-05-11T23:00:00+02:00") || published(moved) != want {
		t.Errorf("moved to %+v", moved)
	}
	got := n.do(t, "GET", "/api/weddings/c5", "")
	if w := into[wedding.View](t, got); got.header.Get("ETag") != `"2"` || w.Start != moved.Start || *w.GuestCount != 64 {
		t.Errorf("read %v %s", got.header, got.body)
	}
	before := n.appended(t)
	if same := n.do(t, "PATCH", "/api/weddings/c5", `{"guestCount":64}`); !strings.Contains(same.body, `"events":[]`) || same.header.Get("ETag") != `"2"` {
		t.Errorf("the same value again: %d %s", same.status, same.body)
	}
	if stale := n.do(t, "PATCH", "/api/weddings/c5", `{"guestCount":70}`, "If-Match", `"1"`); stale.code(t) != problem.PreconditionFailed || n.appended(t) != before {
		t.Errorf("a stale version: %d %s", stale.status, stale.body)
	}
	if a := n.audited()[2]; a.Action != "wedding.patch" || a.Target != "c5" || a.Detail != "guestCount, start" || a.Outcome != "ok" {
		t.Errorf("audited %+v", a)
	}
}

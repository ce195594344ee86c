package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/ingest"
)

// watchCouples connects the product's own webhook to the couples' channels. The arguments are further YAML fields, or empty.
func (p product) watchCouples(integration, mapping string) *scriptedSystem {
	p.t.Helper()
	hook := startScriptedSystem(p.t)
	p.do("apply", "-y", "-f", p.manifest(fmt.Sprintf(`
integrations: [{id: office, vendor: webhook, category: project-management, everybody: true, settings: {url: %q, signature: none}, %s}]
mappings: [{id: couples, pattern: "couple:updates:{coupleId}", targets: [{integration: office}], %s}]`, hook.url, integration, mapping)))
	return hook
}

// publishAged publishes an update that happened some time ago on a couple's channel, and settles without advancing the clock.
func (p product) publishAged(age time.Duration, couple, eventType, payload string) {
	p.t.Helper()
	p.node.Do(func() {
		_, err := p.node.Ingest.Publish(p.t.Context(), ingest.Draft{
			Channel: "couple:updates:" + couple, Type: eventType, Payload: []byte(payload), OccurredAt: p.node.Now().Add(-age), Source: "api",
		})
		if err != nil {
			p.t.Error(err)
		}
	})
}

// ceremonyAt returns the payload of a ceremony at some hour next month, with further JSON members.
func (p product) ceremonyAt(hour int, more string) string {
	return fmt.Sprintf(`{"ceremonyTime":"%sT%d:00:00Z"%s}`, p.node.Now().AddDate(0, 1, 0).Format(time.DateOnly), hour, more)
}

func TestANoteOutlivesItsOutdatedFacts(t *testing.T) {
	t.Parallel()
	const note = `,"notes":"Nut allergy at table 4"`
	for name, c := range map[string]struct {
		mapping string
		arrives bool
	}{
		"plain":                 {"", true},
		"with a condition":      {`when: 'type != "ping"'`, true},
		"with a further field":  {`fields: {source: '"app"'}`, true},
		"with the note renamed": {`fields: {remark: 'payload.notes', notes: '""'}`, true},
		"with the note hidden":  {`fields: {notes: '"hidden"'}`, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProduct(t)
			hook := p.watchCouples("", c.mapping)
			wantNote := func(what string) {
				t.Helper()
				p.node.Flush()
				if !c.arrives {
					p.wantSilence(what, hook)
					return
				}
				got := hook.take()
				if len(got) != 2 || !strings.Contains(got[0], "Nut allergy") || !strings.Contains(got[1], "T15:00") {
					t.Errorf("%s: the webhook got %q, want the note and then the current time", what, got)
				}
			}

			p.publishAged(0, "late", "timeline.updated", p.ceremonyAt(15, `,"notes":""`))
			hook.take()
			p.publishAged(time.Hour, "late", "timeline.updated", p.ceremonyAt(14, note))
			wantNote("a late event")

			hook.always(http.StatusUnprocessableEntity, "")
			p.publishAged(time.Hour, "refused", "timeline.updated", p.ceremonyAt(14, note))
			p.waitDead(1)
			hook.always(http.StatusOK, "")
			p.publishAged(0, "refused", "timeline.updated", p.ceremonyAt(15, `,"notes":""`))
			hook.take()
			p.do("dead", "replay", "--all")
			wantNote("a replay")
		})
	}
}

func TestOnlyCallsCountTowardTheRateLimit(t *testing.T) {
	t.Parallel()
	p := newProduct(t)
	hook := p.watchCouples("limits: {perSecond: 1, maxInFlight: 1}", "")
	guests := func(age time.Duration, count int) {
		p.publishAged(age, "c1", "guest_count.changed", fmt.Sprintf(`{"guestCount":%d}`, count))
	}
	guests(0, 200)
	for late := range 20 {
		guests(time.Hour, 100+late)
	}
	guests(0, 201)
	guests(0, 202)
	for _, want := range []string{"200", "201", "202"} {
		got := hook.take()
		if len(got) != 1 || !strings.Contains(got[0], `"guestCount":`+want) {
			t.Fatalf("in the second in which %s was due, the webhook got %q", want, got)
		}
		p.node.AdvanceTo(p.node.Now().Add(time.Second))
	}
}

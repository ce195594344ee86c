package main

import (
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

const chatSettings = `url: "$URL", body: 'trimSuffix(message.text, message.link) + message.link'`

// bookWithItems is like book, and gives the suppliers 42 and 43 some items.
func (p product) bookWithItems() {
	p.t.Helper()
	p.book()
	p.step("PUT c1/participants/43", `{"name":"Ida"}`)
	p.step("PATCH c1", `{"items":{
		"flowers":{"title":"Flowers","time":"09:00","participants":["42"]},
		"arch":{"title":"Arch","time":"10:00","participants":["42"]},
		"sound":{"title":"Sound check","time":"11:00","participants":["43"]}}}`)
}

const archMoves = `{"items":{"arch":{"title":"Arch","time":"10:30","participants":["42"]}},"note":"Use the side door."}`

func (p product) wantSilence(what string, chat *scriptedSystem) {
	p.t.Helper()
	if got := chat.take(); len(got) > 0 {
		p.t.Errorf("%s: the chat got %q", what, got)
	}
}

func TestAChatIsToldWhatAPersonIs(t *testing.T) {
	t.Parallel()
	p, chat := newProduct(t), startScriptedSystem(t)
	p.connectSystem(chat, chatSettings, "")
	p.bookWithItems()
	chat.take()

	p.step("PATCH c1", `{"items":{"sound":{"title":"Sound check","time":"12:00","participants":["43"]}}}`)
	p.wantSilence("a stranger's item", chat)
	p.step("PATCH c1", `{"guestCount":82,"confirm":[]}`)
	p.wantSilence("a minor change", chat)
	p.step("PATCH c1", archMoves)
	p.wantOne("her item", chat.take(), "Arch: 10:30 (was 10:00)", "side door", "Guests: 82", "Please confirm: http", "!Sound check")

	chat.always(http.StatusGatewayTimeout, "") // the chat may have shown it
	p.step("PATCH c1", `{"status":"cancelled"}`)
	p.step("PATCH c1", `{"status":"planned"}`)
	chat.take()
	chat.always(http.StatusOK, "")
	p.node.AdvanceTo(p.node.Now().Add(time.Hour))
	p.wantOne("an undone cancellation", chat.take(), "The wedding is back on")

	p.step("PATCH c2", `{"couple":"Nora & Sam","start":"2024-06-12T14:00:00+02:00"}`)
	p.step("PUT c2/participants/42?notify=true", `{"name":"Lea"}`)
	p.wantOne("a duplicate", chat.take(), "14:00")
	p.step("POST c1/merge", `{"duplicate":"c2"}`)
	p.wantOne("a merge", chat.take(), "15:00 (was 14:00)")

	chat.always(http.StatusServiceUnavailable, "")
	p.step("DELETE c1", "")
	chat.take()
	chat.always(http.StatusOK, "")
	p.node.AdvanceTo(p.node.Now().Add(time.Hour))
	p.wantOne("a deletion", chat.take(), "Nora & Sam", "no longer needed")
}

func TestASystemThatBecomesAChatContinuesWhereItWas(t *testing.T) {
	t.Parallel()
	p, chat := newProduct(t, func(c *node.Config) { c.Reminders.Enabled = true }), startScriptedSystem(t)
	p.connectSystem(chat, `url: "$URL", body: wedding`, "")
	p.bookWithItems()
	chat.take()
	p.connectSystem(chat, `url: "$URL/{weddingId}", body: 'wedding.place + ": " + message.text'`, "")
	p.node.AdvanceTo(p.node.Now().Add(48 * time.Hour))
	p.wantSilence("without a change", chat)

	p.step("PATCH c1", archMoves)
	p.node.AdvanceTo(p.node.Now().Add(48 * time.Hour))
	shown := chat.take()
	if len(shown) < 2 {
		t.Fatalf("the chat got %q, want the change and a reminder", shown)
	}
	p.wantOne("her item", shown[:1], "POST /c1  Old Mill: Nora & Sam, 12 Jun. Arch: 10:30 (was 10:00)", "!(new)")
	p.wantOne("once she has been asked", shown[1:2], "Reminder")
}

func TestASystemsBacklogReachesItsChatAsOneMessage(t *testing.T) {
	t.Parallel()
	p, chat := newProduct(t), startScriptedSystem(t)
	p.connectSystem(chat, `url: "$URL", body: wedding`, "")
	p.bookWithItems()
	p.do("integrations", "pause", "crm")
	for _, change := range []string{`{"place":"Barn"}`, `{"start":"2024-06-12T16:00:00+02:00"}`, `{"place":"Boathouse"}`} {
		p.step("PATCH c1", change)
	}
	chat.take()
	p.connectSystem(chat, chatSettings, "")
	p.do("integrations", "resume", "crm")
	p.node.Flush()
	p.wantOne("the backlog", chat.take(), "Nora & Sam", "16:00 (was 15:00)", "Boathouse (was Old Mill)", "!Barn", "!Sound check")
}

func TestAChatThatUsesTheWeddingHasAFirstWriteAndATranscript(t *testing.T) {
	t.Parallel()
	p, chat := newProduct(t), startScriptedSystem(t)
	p.connectSystem(chat, `url: "$URL", body: '[firstWrite, wedding.place, message.text]'`, "")
	p.book()
	p.wantOne("the introduction", chat.take(), `[true,"Old Mill"`, "!/c/")
	p.step("PATCH c1", `{"place":"Barn"}`)
	p.wantOne("a change", chat.take(), `[false,"Barn"`, "!/c/", "!confirm")

	entries, err := p.node.Journal.Records(t.Context(), 0, 1000, 0)
	if err != nil {
		t.Fatal(err)
	}
	var transcripts string
	for _, e := range entries {
		for _, r := range e.Record.Each() {
			if r.Delivery != nil && r.Delivery.Message != nil {
				transcripts += r.Delivery.Message.Text
			}
		}
	}
	p.wantOne("the transcripts", []string{transcripts}, "Barn (was Old Mill)")
}

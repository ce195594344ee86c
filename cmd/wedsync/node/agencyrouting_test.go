package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// ownedLedger is like ledger, for an integration with an owner.
func (a agency) ownedLedger(id, pattern string, owner map[string]string) *ledger {
	a.t.Helper()
	l := a.ledger(id, "unused:"+id)
	entry, _ := a.Registry.Lookup(id)
	in := entry.Copy()
	in.Owner, in.Everybody = owner, len(owner) == 0
	_, err := a.Registry.Put(a.t.Context(), in)
	a.must(err)
	a.call("PUT /api/mappings/"+id, `{"pattern":%q,"types":["note.added"],"targets":[{"integration":%q}]}`, pattern, id)
	return l
}

// receipts returns the sorted receipts in the accepted payloads.
func (l *ledger) receipts() string {
	all := strings.Fields(strings.ReplaceAll(l.entries(), "<nil>/", ""))
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestAnAgencysIntegrationsGetOnlyItsWeddings(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	rose.call("PATCH /api/weddings/2", `{"couple":"Own of rose"}`)
	lily.call("PATCH /api/weddings/2", `{"couple":"Own of lily"}`)
	product.call("PUT /api/weddings/meyer/agency", `{"agency":"rose"}`)
	product.call("PUT /api/weddings/wedding:88/agency", `{"agency":"rose"}`)
	own := product.ownedLedger("own", "unused:own", event.AgencyOwner("rose"))
	everything := product.ownedLedger("everything", "**", event.AgencyOwner("rose"))
	contact := product.ownedLedger("contact", "couple:**", map[string]string{"supplierId": "agency.rose.5"})
	for _, id := range []string{"r1", "agency.rose.2", "meyer"} {
		product.call("PUT /api/weddings/"+id+"/participants/five?notify=false", `{"owner":{"supplierId":"agency.rose.5"}}`)
	}
	noAgency := product.ownedLedger("models", "couple:updates:l1", event.AgencyOwner("models"))
	for _, l := range []*ledger{own, everything, contact, noAgency} {
		l.setOpen()
	}

	const mapping, owner = `{"pattern":%q,"types":["note.added"],"targets":[{"integration":"own"}]}`, `,"owner":{"agencyId":"rose"}`
	product.withKey("mappings:write", owner).wantError("weddings:read", "POST /api/mappings", mapping, "*:updates:*")
	admin := product.withKey("mappings:write weddings:read deliveries:read", owner)
	for _, pattern := range []string{"**", "supplier:dashboard:*", "couple:updates:{supplierId}", "couple:updates:l1"} {
		admin.wantError("*:updates:*", "POST /api/mappings", mapping, pattern)
	}
	admin.call("POST /api/mappings", mapping, "*:updates:*")
	admin.call("POST /api/mappings", mapping, "couple:updates:{coupleId}")
	if _, vars := product.Registry.Owners.Of("couple:updates:smith"); vars != nil {
		t.Errorf("rose's mapping has given another's channel the variables %v", vars)
	}

	for _, e := range []struct{ receipt, channel, more string }{
		{"a", "couple:updates:r1", ""},
		{"b", "couple:updates:agency.rose.2", ""},
		{"c", "couple:updates:meyer", ""},
		{"d", "wedding:updates:88", ""},
		{"e", "venue:updates:3", `,"coupleId":"r1"`},
		{"f", "newsletter:all", ""},
		{"lily", "couple:updates:l1", ""},
		{"lilys-own", "couple:updates:agency.lily.2", ""},
		{"lilys-supplier", "supplier:dashboard:agency.lily.7", ""},
		{"lily-naming-rose", "couple:updates:agency.lily.2", `,"coupleId":"r1"`},
		{"lily-in-payload", "supplier:dashboard:agency.rose.5", `,"coupleId":"l1"`},
		{"unassigned", "couple:updates:w1", ""},
		{"unknown", "couple:updates:smith", ""},
	} {
		sent := product.emit(e.channel, "note.added", 0, `"receipt":%q%s`, e.receipt, e.more)
		if len(e.receipt) > 1 && strings.Contains(sent.text, `"everything"`) {
			t.Errorf("%s has left a record at rose's integration: %s", e.receipt, sent.text)
		}
	}
	for want, l := range map[string]*ledger{"a b c d": own, "a b c d e f": everything, "a b c": contact, "lily": noAgency} {
		if got := l.receipts(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAMovedWeddingLeavesTheFormerAgencysIntegrations(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	former := product.ownedLedger("former", "couple:updates:r1", event.AgencyOwner("rose"))
	next := product.ownedLedger("next", "couple:updates:r1", event.AgencyOwner("lily"))
	next.setOpen()
	refused := product.emit("couple:updates:r1", "note.added", 0, `"receipt":"refused"`)
	former.setOpen()
	for i, to := range []string{"lily", "rose", "", "rose", "lily"} {
		product.call("PUT /api/weddings/r1/agency", `{"agency":%q}`, to)
		product.emit("couple:updates:r1", "note.added", 0, `"receipt":%d`, i)
	}

	letter := product.get("dead-letters?integration=former").Items[0]
	product.wantError("cannot receive", fmt.Sprintf("POST /api/dead-letters/%d/replay", letter.Seq), "")
	if got := product.call("POST /api/integrations/former/preview", `{"channel":"couple:updates:r1","seq":%d}`, refused.Seq); !strings.Contains(got.text, event.ReasonOther) {
		t.Errorf("the preview is %s", got.text)
	}
	stored, err := product.Journal.EventAt(t.Context(), refused.Seq)
	product.must(err)
	if _, err := product.System.Deliver(t.Context(), "former", stored); err == nil {
		t.Error("a delivery without a mapping was accepted")
	}
	for id, want := range map[string]string{"former": `"sent":0`, "next": `"sent":6`} {
		got := product.call("POST /api/integrations/"+id+"/backfill", `{"since":%q,"dryRun":true}`, product.now().Add(-time.Hour).Format(time.RFC3339))
		if !strings.Contains(got.text, want) {
			t.Errorf("the backfill of %s is %s, want %s", id, got.text, want)
		}
	}
	if former.receipts() != "1 3" || next.receipts() != "0 4" {
		t.Errorf("rose got %q and lily %q", former.receipts(), next.receipts())
	}
}

func TestALateNoteIsSentWithCurrentFactsInTheAgencysName(t *testing.T) {
	t.Parallel()
	const address, fields = "kim@cakes.test", `"coupleId":"r1","ceremonyTime":%q,"venue":%q,"notes":%q`
	product, _, _ := openAgencies(t)
	product.call("PUT /api/weddings/r1/participants/31", `{"name":"Kim","email":%q}`, address)
	product.awaitRowOf("r1", tracking.Delivered)
	product.emit("supplier:dashboard:31", "timeline.updated", 0, fields, product.day(30), "Quarry", "")
	product.flush()
	product.emit("supplier:dashboard:31", "timeline.updated", time.Hour, fields, product.day(30), "Barn", "Use the side door")
	product.flush()
	mails := product.mailsTo(address)
	if len(mails) != 3 {
		t.Fatalf("got %d mails, want the introduction, the change and the note", len(mails))
	}
	if note := mails[2]; !strings.Contains(note, "side door") || !strings.Contains(note, "Quarry") {
		t.Errorf("the last mail lacks the note or the current venue:\n%s", note)
	}
	for i, m := range mails {
		if header, _, _ := strings.Cut(m, "\r\n\r\n"); !strings.Contains(header, "office@rose.test") {
			t.Errorf("mail %d has the header %s", i+1, header)
		}
	}
}

func TestWithAFullStoreOnlyParticipantsGetMailInTheAgencysName(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t, func(c *node.Config) { c.Log.WeddingBytes = 16 << 20 })
	product.call("PUT /api/weddings/r1/participants/31", `{"name":"Kim","email":"kim@cakes.test"}`)
	product.call("PUT /api/weddings/w1/participants/32", `{"name":"Ola","email":"ola@cars.test"}`)
	product.awaitRowOf("r1", tracking.Delivered)
	product.awaitRowOf("w1", tracking.Delivered)
	product.fillWeddingStore()

	const change = `{"type":"timeline.updated","payload":{"coupleId":"r1","ceremonyTime":%q,"venue":"Quarry"}}`
	product.call("POST /api/channels/supplier:dashboard:31/publish", change, product.day(30))
	product.wantTexts("the participant's mail", product.awaitMail("kim@cakes.test", "Quarry"), "office@rose.test", "#aa1144")
	product.reportAs("32", `"coupleId":"r1","ceremonyTime":%q,"venue":"Quarry"`, product.day(30))
	product.wantTexts("the stranger's mail", product.awaitMail("ola@cars.test", "Quarry"), "!office@rose.test", "!#aa1144")
}

package node_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestAnUpdateFindsItsWeddingByPosition(t *testing.T) {
	t.Parallel()
	const update = `{"type":"timeline.updated","payload":{"venue":"Pier"}}`
	a := openAgency(t)
	a.emit("couple:updates:miller", "timeline.updated", 0, `"venue":"Barn"`)
	a.emit("couple:v2:updates:c3", "timeline.updated", 0, `"venue":"Mill"`)
	a.wantPlaces(map[string]string{"miller": "Barn", "c3": "Mill", "v2": ""})

	a.emit("couple:miller:chat", "timeline.updated", 0, `"venue":"Chapel"`)
	a.emit("couple:chat:c3", "timeline.updated", 0, `"venue":"Granary"`)
	a.wantError("may be smith or chat; add the coupleId", "POST /api/channels/couple:smith:chat/publish", update)
	a.wantError("may be miller or c3", "POST /api/channels/couple:miller:c3/publish", update)
	a.wantPlaces(map[string]string{"miller": "Chapel", "c3": "Granary", "smith": "", "chat": ""})

	a.call("PUT /api/mappings/chats", `{"pattern":"couple:{coupleId}:chat","targets":[{"integration":"archive"}]}`)
	a.emit("couple:smith:chat", "timeline.updated", 0, `"venue":"Pier"`)
	a.wantPlaces(map[string]string{"smith": "Pier", "chat": ""})
}

func TestASharedChannelMustBeMappedAsSuch(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	rosas := a.ownedLedger("to-rosa", "supplier:dashboard:all", map[string]string{"supplierId": "rosa"})
	lenas := a.ownedLedger("to-lena", "supplier:dashboard:*", map[string]string{"supplierId": "lena"})
	rosas.setOpen()
	lenas.setOpen()
	a.emit("supplier:dashboard:all", "note.added", 0, `"receipt":"early"`)
	incidents := testkit.Eventually(t, "the incident", func() (string, bool) {
		text := a.get("incidents").text
		return text, strings.Contains(text, "set shared in to-rosa")
	})
	a.wantTexts("the incidents", incidents, "!to-lena")

	a.call("PUT /api/mappings/to-rosa", `{"pattern":"supplier:dashboard:all","shared":true,"targets":[{"integration":"to-rosa"}]}`)
	a.emit("supplier:dashboard:all", "note.added", 0, `"receipt":"news"`)
	a.emit("supplier:dashboard:all", "note.added", 0, `"receipt":"invoice","supplierId":"lena"`)
	a.emit("supplier:dashboard:tom", "note.added", 0, `"receipt":"toms"`)
	if got := rosas.receipts() + ", " + lenas.receipts(); got != "news, invoice news" {
		t.Errorf("Rosa's and Lena's systems have %q", got)
	}
	a.awaitResponse("/api/incidents", `"items":[]`)

	a.call("PUT /api/mappings/couples", `{"pattern":"couple:updates:all","shared":true,"targets":[{"integration":"archive"}]}`)
	a.emit("couple:updates:all", "timeline.updated", 0, `"venue":"Barn"`)
	a.wantPlaces(map[string]string{"all": ""})
}

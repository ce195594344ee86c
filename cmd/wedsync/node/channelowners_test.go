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
	a.emit("couple:v2:updates:c3", "timeline.updated", 0, `"coupleId":"c3","venue":"Loft"`)
	a.emit("couple:v2:updates:c3", "timeline.updated", 0, `"venue":"Mill"`)
	a.emit("couple:miller:updates:timeline", "timeline.updated", 0, `"venue":"Fort"`)
	a.wantError("may be smith or timeline", "POST /api/channels/couple:smith:updates:timeline/publish", update)
	a.wantPlaces(map[string]string{"miller": "Fort", "c3": "Mill", "v2": "", "timeline": ""})

	a.emit("couple:miller:chat", "timeline.updated", 0, `"venue":"Chapel"`)
	a.emit("couple:chat:c3", "timeline.updated", 0, `"venue":"Granary"`)
	a.wantError("may be smith or chat; add the coupleId", "POST /api/channels/couple:smith:chat/publish", update)
	a.wantError("may be miller or c3", "POST /api/channels/couple:miller:c3/publish", update)
	a.wantPlaces(map[string]string{"miller": "Chapel", "c3": "Granary", "smith": "", "chat": ""})

	a.call("PUT /api/mappings/chats", `{"pattern":"couple:{coupleId}:chat","targets":[{"integration":"archive"}]}`)
	a.emit("couple:smith:chat", "timeline.updated", 0, `"venue":"Pier"`)
	a.wantPlaces(map[string]string{"smith": "Pier", "chat": ""})
}

func TestAnUpdateDoesNotLinkACoupleToAStrangersWedding(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.emit("couple:updates:5", "timeline.updated", 0, `"weddingId":20,"venue":"Barn"`)
	a.emit("couple:updates:20", "timeline.updated", 0, `"weddingId":21,"venue":"Loft"`)
	a.wantError("belongs to another couple", "POST /api/channels/couple:updates:20/publish",
		`{"type":"timeline.updated","payload":{"weddingId":20,"venue":"Pier"}}`)
	a.emit("couple:updates:20", "timeline.updated", 0, `"weddingId":22,"venue":"Mill"`) // their second wedding
	a.wantPlaces(map[string]string{"wedding:20": "Barn", "wedding:21": "Loft", "wedding:22": "Mill"})
}

func TestAChannelWithTwoKnownOwnersReachesNeitherByAWildcard(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"supplier", "couple"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := openAgency(t)
			first := a.ownedLedger("first", kind+":**", map[string]string{kind + "Id": "7"})
			second := a.ownedLedger("second", kind+":**", map[string]string{kind + "Id": "42"})
			named := a.ownedLedger("named", kind+":7:*", map[string]string{kind + "Id": "7"})
			for _, l := range []*ledger{first, second, named} {
				l.setOpen()
			}
			a.emit(kind+":7:42", "note.added", 0, `"receipt":"unclear"`)
			a.emit(kind+":7:43", "note.added", 0, `"receipt":"clear"`)
			a.call("PUT /api/mappings/jobs", `{"pattern":"%s:{%[1]sId}:*","targets":[{"integration":"archive"}]}`, kind)
			a.emit(kind+":7:42", "note.added", 0, `"receipt":"captured"`)
			got := first.receipts() + ", " + second.receipts() + ", " + named.receipts()
			if want := "captured clear, , captured clear unclear"; got != want {
				t.Errorf("the systems have %q, want %q", got, want)
			}
		})
	}
}

func TestErasureSparesAChannelThatMayBeAnotherCouples(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	for _, couple := range []string{"9", "42"} {
		a.emit("couple:updates:"+couple, "timeline.updated", 0, `"venue":"Barn"`)
	}
	a.emit("couple:9:42", "note.added", 0, `"text":"Spared"`)
	a.emit("couple:42:updates:timeline", "note.added", 0, `"text":"Doomed"`)
	a.wantTexts("the export", a.get("weddings/couple:42/data").text, "Doomed", "!Spared")
	a.call("POST /api/weddings/couple:42/erase", `{}`)
	a.wantTexts("the log", a.everythingStored(), "Spared", "!Doomed")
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

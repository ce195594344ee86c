package node_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestAnUpdateThatFallsDueDuringAnErasureIsErased(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/tuva", `{"email":"tuva@cakes.test"}`)
	a.awaitRow("tuva", inState(tracking.Delivered))
	a.call("POST /api/channels/supplier:dashboard:dj/publish", `{"type":"timeline.updated","payload":{"coupleId":"w1","venue":"Orangery"}}`)

	_, left, err := a.System.Erase(t.Context(), erasure.Erase{Wedding: "w1", Records: true, Finish: func(context.Context) error {
		a.flush()
		a.wantTexts("the log during the erasure", a.everythingStored(), event.WeddingUpdate)
		return nil
	}})
	if err != nil || left.Sum() > 0 {
		t.Fatalf("%+v are left: %v", left, err)
	}
	a.wantTexts("the log", a.everythingStored(), "!Orangery", "!"+event.RemindersChannel)
}

func TestAnErasureFindsAPersonInWeddingsThatSpellTheAddressDifferentlyOrLackIt(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for i, note := range []string{`Hint:\nZOË@Blüten.test`, `Hint: \"zo\u00eb\"\u0040xn--blten-lva.test`, `Hint: 0049\u00a0171\/392\t0042`} {
		a.call(fmt.Sprint("PATCH /api/weddings/note", i), `{"start":%q,"items":{"cake":{"title":"Cake","time":"16:00","note":"%s"}}}`, a.day(30), note)
		a.emit(fmt.Sprint("couple:updates:list", i), "timeline.updated", 0, `"schedule":[{"title":"%s","time":"16:00"}]`, note)
	}

	// Nothing is sent to these participants, so their weddings have no address.
	a.call("POST /api/contacts", `{"owner":{"supplierId":"contact"},"addresses":[{"address":"+491713920042"}]}`)
	a.account("owned", "sms", "owned", "to", "+491713920042")
	a.account("ownerless", "sms", "", "to", "+491713920042")
	for id, target := range map[string]string{
		"owned":     `{"integration":"owned"}`,
		"ownerless": `{"integration":"ownerless"}`,
		"listed":    `{"integration":"sms","recipients":["+491713920042"]}`,
	} {
		a.call("PUT /api/mappings/"+id, `{"pattern":"supplier:dashboard:%s","targets":[%s]}`, id, target)
	}
	for _, id := range []string{"contact", "owned", "ownerless", "listed", "other"} {
		a.call("PATCH /api/weddings/of-"+id, `{"guestCount":20}`)
		a.call(fmt.Sprintf("PUT /api/weddings/of-%s/participants/%[1]s", id), `{"name":"Okafor %s"}`, id)
	}
	a.flush()
	count := func(text string) (weddings int) {
		a.must(a.Journal.Weddings().Each(t.Context(), func(_ string, data []byte) error {
			if strings.Contains(string(data), text) {
				weddings++
			}
			return nil
		}))
		return weddings
	}
	state := func() [3]int { return [3]int{count("Hint"), count("Okafor"), count("3920042")} }
	if got := state(); got != [3]int{6, 5, 0} {
		t.Fatalf("before the erasure, %v weddings have a note, the name and the plain number", got)
	}
	a.call("POST /api/people/erase", `{"person":"zoë@blüten.test"}`)
	a.call("POST /api/people/erase", `{"person":"+49 171 3920042"}`)
	if got := state(); got != [3]int{0, 1, 0} || count("Okafor other") != 1 {
		t.Errorf("after the erasure, %v weddings have a note, the name and the plain number", got)
	}
}

func TestAnErasureFollowsAnIDThatTheIndexLacks(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for key, data := range map[string]string{ // as after an interrupted merge
		"c7": `{"v":1,"id":"c7","aliasOf":"w1"}`,
		"c8": `{"v":1,"id":"c8","aliasOf":"c7"}`,
	} {
		_, err := a.Journal.Weddings().Save(t.Context(), key, []byte(data), 0)
		a.must(err)
	}
	a.call("POST /api/weddings/w1/erase", `{}`)
	a.must(a.Journal.Weddings().Each(t.Context(), func(key string, _ []byte) error { return fmt.Errorf("%s is left", key) }))
}

package rendering_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording"
)

// net marks an event's summary as written at the time of sending.
func net(ev *event.Event) *event.Event {
	ev.Current.Net = true
	return ev
}

// withItems gives the recipient a rehearsal, a job at a hotel, and some items that are for everybody.
func withItems(shared int) adaptertest.Edit {
	return func(w *event.WeddingSummary) {
		w.Sheet = &event.CallSheet{Listed: true, Lines: []event.SheetLine{
			{ID: "rehearsal", Title: "Rehearsal", Start: "2031-05-09T17:00:00+02:00", Own: true},
			{ID: "hair", Title: "Hair & make-up", Start: "2031-05-10T05:30:00+02:00", Place: "Hotel Post", Own: true},
		}}
		for i := range shared {
			w.Sheet.Lines = append(w.Sheet.Lines, event.SheetLine{ID: fmt.Sprint("s", i), Title: fmt.Sprint("Speech ", i), Start: adaptertest.FourPM, Note: strings.Repeat("word ", 12)})
		}
	}
}

func bodyOf(t *testing.T, conn contract.Connection, ev *event.Event) []byte {
	t.Helper()
	body, err := conn.Encode(ev)
	if err != nil {
		t.Fatal(err)
	}
	return body
}

func wantUnsaid(t *testing.T, body []byte, want ...string) {
	t.Helper()
	if got := protocol.ReadUnsaid(body)["w8"]; !slices.Equal(got, want) {
		t.Errorf("unsaid: %q, want %q; in %.900s", got, want, body)
	}
}

func withTemplate(t *testing.T, eventType string, parameters ...string) contract.Connection {
	t.Helper()
	return adaptertest.ConnectWith(t, "whatsapp", map[string]any{"templates": map[string]any{eventType: map[string]any{"name": "own", "parameters": parameters}}})
}

func TestOrdinaryMessagesSayEverything(t *testing.T) {
	t.Parallel()
	events := []*event.Event{introduction(withItems(0)), cancellation(nil)}
	for _, s := range updateScenes(t) {
		if s.event.Current != nil {
			events = append(events, s.event)
		}
	}
	for _, language := range wording.Languages() {
		for _, vendor := range []string{"email", "sms", "slack", "whatsapp"} {
			conn := adaptertest.ConnectWith(t, vendor, map[string]any{"language": language})
			for _, ev := range events {
				wantUnsaid(t, bodyOf(t, conn, net(ev)))
			}
		}
	}
	adaptertest.Has(t, adaptertest.Sent(t, channels(t)["sms"], events[0]), "Friday 9 May, 17:00 Rehearsal", "Saturday 10 May, 05:30 Hair & make-up, Hotel Post", "!More details")
}

func TestUnsaidIsWhatTheTextLacks(t *testing.T) {
	t.Parallel()
	ev := net(introduction(withItems(110)))
	for name, conn := range channels(t) {
		text, unsaid := adaptertest.Sent(t, conn, ev), protocol.ReadUnsaid(bodyOf(t, conn, ev))["w8"]
		adaptertest.Has(t, text, "Hotel Post", adaptertest.TestLink, "!nsaid")
		text = strings.ReplaceAll(text, "–", "-")
		for _, line := range ev.Current.Sheet.Lines[2:] {
			shown := strings.Contains(text, line.Title+" - "+strings.TrimSpace(line.Note))
			if shown == slices.Contains(unsaid, "item:"+line.ID) {
				t.Errorf("%s: %s is shown: %v; unsaid: %q", name, line.ID, shown, unsaid)
			}
		}
	}
	text := adaptertest.Sent(t, channels(t)["sms"], ev)
	adaptertest.Has(t, text, "More details at the link.")
	if len(text) > 3*153 || !adaptertest.GSM.MatchString(text) {
		t.Errorf("more than three segments: %s", text)
	}
}

func TestUnsaidByTemplatesAndMappings(t *testing.T) {
	t.Parallel()
	ev := net(introduction(func(w *event.WeddingSummary) { w.GuestCount = "64" }))
	wantUnsaid(t, bodyOf(t, withTemplate(t, "*", "$couple", "$link"), ev), "start", "guestCount")
	wantUnsaid(t, bodyOf(t, withTemplate(t, "*", "$title"), ev), "guestCount")
	wantUnsaid(t, bodyOf(t, withTemplate(t, "*", "ceremonyTime", "guestCount"), ev))
	wantUnsaid(t, bodyOf(t, withTemplate(t, "*", "$couple"), net(cancellation(nil))), "status")
	wantUnsaid(t, bodyOf(t, withTemplate(t, "wedding.cancelled", "$couple"), net(cancellation(nil))))
	for _, conn := range channels(t) {
		wantUnsaid(t, bodyOf(t, conn, adaptertest.WithPayload(t, ev, map[string]any{"guestCount": 640})), "guestCount")
	}

	text := channels(t)["text"]
	d := &event.Delivery{Body: bodyOf(t, text, net(introduction(withItems(20))))}
	wantUnsaid(t, d.Body)
	fallback := text.(contract.Reporter).ClassifyLater(d, &event.Failure{Code: "131047"}).Instead
	if !slices.Contains(protocol.ReadUnsaid(fallback)["w8"], "item:s19") {
		t.Errorf("the template has no room for the last item: %s", fallback)
	}
}

func TestTheNextTextCatchesUp(t *testing.T) {
	t.Parallel()
	ev := net(adaptertest.AnHourLater(withItems(0)))
	ev.Current.Sheet.Listed = false
	ev.Current.Unsaid = []string{"end", "item:hair", "item:gone"}
	adaptertest.Has(t, adaptertest.Sent(t, channels(t)["sms"], ev), "23:00", "Hotel Post", "!Rehearsal")
	wantUnsaid(t, bodyOf(t, channels(t)["sms"], ev), "item:gone")
}

func TestOneWeddingsWordsDoNotCountForAnother(t *testing.T) {
	t.Parallel()
	crowded, other := net(introduction(withItems(9))), net(introduction(withItems(9)))
	other.Current.ID = "w9"
	other.Current.Sheet.Lines = other.Current.Sheet.Lines[10:]
	body, err := channels(t)["sms"].(contract.Digester).EncodeDigest([]*event.Event{crowded, other})
	if unsaid := protocol.ReadUnsaid(body); err != nil || len(unsaid) != 1 || !slices.Contains(unsaid["w8"], "item:s8") {
		t.Errorf("%s: %v", body, err)
	}
}

func TestADigestSaysTheNetChangeOnce(t *testing.T) {
	t.Parallel()
	var events []*event.Event
	for _, note := range []string{"Gate 2", "No confetti"} {
		events = append(events, adaptertest.WithPayload(t, net(adaptertest.AnHourLater(nil)), map[string]any{"notes": note}))
	}
	text := adaptertest.Sent(t, channels(t)["sms"], events...)
	adaptertest.Has(t, text, "Gate 2", "No confetti")
	if strings.Count(text, "Ceremony: 16:00") != 1 {
		t.Errorf("the digest is %s", text)
	}
}

func TestMessagesFollowTheNetChange(t *testing.T) {
	t.Parallel()
	cancelled := func(w *event.WeddingSummary) { withItems(0)(w); w.Cancelled = true }
	removed := func(w *event.WeddingSummary) { w.Occasion, w.Withdrawn = event.Removal, true }
	confirmed := func(w *event.WeddingSummary) { w.Confirmed = true }
	changed, change := adaptertest.Changed, adaptertest.Change
	backOn := []event.FactChange{
		change("status", "cancelled", "planned"), change("start", adaptertest.ThreePM, adaptertest.FourPM), change("place", "Barn", "Old Mill"),
	}
	notes := strings.Repeat(`Park at the gate.\n`, 25) + "Bring a ladder."
	for name, c := range map[string]struct {
		event *event.Event
		want  []string
	}{
		"an edit after a cancellation":   {changed("timeline.updated", `{}`, cancelled), []string{"Wedding cancelled", "!Hotel Post", "!timeline"}},
		"a rewritten edit after it":      {changed("timeline.updated", `{"venue":"Gate 2"}`, cancelled), []string{"Wedding cancelled", "!imeline"}},
		"another event after it":         {changed("menu.chosen", `{"dish":"Trout"}`, cancelled), []string{"Wedding cancelled", "Menu chosen", "Trout"}},
		"a cancellation that was undone": {changed("wedding.cancelled", `{"reason":"Flood","notes":"Sorry"}`, nil), []string{"16:00", "Sorry", "!ancelled", "!Flood"}},
		"a new date that was undone":     {changed("wedding.date_changed", `{}`, nil), []string{"Ceremony: 16:00", "!date_changed", "!postponed"}},
		"guests after a new time":        {changed("guest_count.changed", `{}`, nil, change("start", adaptertest.ThreePM, adaptertest.FourPM)), []string{"Ceremony: 16:00", "!guest_count"}},
		"a note after a removal":         {changed("setup.changed", `{"notes":"Return the key","layout":"Rows"}`, removed), []string{"no longer needed", "Return the key", "!Rows"}},
		"many notes":                     {changed("timeline.updated", `{"notes":"`+notes+`"}`, nil, change("guestCount", "70", "64")), []string{"64", "Bring a ladder."}},
		"a note with a time in UTC":      {changed("timeline.updated", `{"notes":"Cake","ceremonyTime":"2031-05-10T14:00:00Z"}`, nil), []string{"Cake", "16:00", "!14:00"}},
		"a minor change":                 {update(event.Difference, confirmed, change("guestCount", "70", "64")), []string{"View details", adaptertest.TestLink, "!Please confirm", "!confirm:"}},
		"only the calendar":              {update(event.CalendarOnly, confirmed), []string{". Calendar update. ", "!Please confirm"}},
		"the calendar before her answer": {update(event.CalendarOnly, nil), []string{"View details", "!Please confirm", "!confirm again"}},
		"a venue that is only counted":   {changed("timeline.updated", `{}`, nil, backOn...), []string{"More changes: ", "Barn"}},
		"the link again":                 {update(event.Incomplete, nil), []string{"Not confirmed yet", adaptertest.TestLink}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, conn := range channels(t) {
				adaptertest.Has(t, adaptertest.Sent(t, conn, net(c.event)), c.want...)
			}
		})
	}
	edit := net(changed("timeline.updated", `{"venue":"Old Mill"}`, cancelled))
	adaptertest.Has(t, adaptertest.Sent(t, withTemplate(t, "*", "venue"), edit), `"name":"wedding_cancelled"`)
	adaptertest.Has(t, adaptertest.Sent(t, withTemplate(t, "wedding.cancelled", "reason"), edit), "Wedding cancelled")
}

func TestAnotherTextIsAnotherMail(t *testing.T) {
	t.Parallel()
	conn := channels(t)["email"]
	first := adaptertest.MailOf(t, conn, net(adaptertest.AnHourLater(nil)))
	same := adaptertest.MailOf(t, conn, net(adaptertest.AnHourLater(func(w *event.WeddingSummary) { w.At = w.At.Add(time.Hour) })))
	if same.MessageID != first.MessageID || !same.Date.Equal(first.Date) {
		t.Errorf("the same text is %s of %s, and then %s of %s", first.MessageID, first.Date, same.MessageID, same.Date)
	}
	const in2031 = 1_400_000_000
	other := adaptertest.MailOf(t, conn, net(adaptertest.AnHourLater(func(w *event.WeddingSummary) { w.Cancelled, w.Sequence = true, in2031 })))
	if other.MessageID == first.MessageID || !other.Date.After(first.Date) {
		t.Errorf("another text is %s of %s", other.MessageID, other.Date)
	}
	if !strings.HasPrefix(other.MessageID, "dlv_1@") || other.References != first.References || !strings.Contains(other.Header["References"], other.MessageID) {
		t.Errorf("reports and replies would not find %s by %v and %s", other.MessageID, other.Header, other.References)
	}
}

package node_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestAPatchWinsOverAnEventThatIsNotRoutedYet(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/7", `{"name":"Ivy","email":"ivy@crew.test"}`)
	start := a.day(40)
	for _, others := range []string{"", `,"guestCount":70`, `,"guestCount":70`, `,"guestCount":75`} {
		a.publishBehindOthers(fmt.Sprintf(`"ceremonyTime":%q`, strings.Replace(start, "T14", "T11", 1)))
		if status, text := a.tryUnsettled("PATCH /api/weddings/w1", `{"start":%q%s}`, start, others); status >= 300 {
			t.Fatalf("patching: %d %s", status, text)
		}
		a.flush()
		if got := a.wedding().Facts.Start().Text; got != start {
			t.Fatalf("the wedding starts at %s, although the last change was to %s", got, start)
		}
	}
	_, text := a.try("PATCH /api/weddings/w1", `{"start":%q}`, start)
	a.wantTexts("a patch that changes nothing", text, `"events":[]`)
}

func TestARestatedItemWinsOverAListThatIsNotRoutedYet(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	const cake = `"cake":{"title":"Cake","time":"20:00"}`
	a.call("PATCH /api/weddings/w1/schedule", `{"items":{%s}}`, cake)
	for hour := 16; hour < 20; hour++ {
		a.publishBehindOthers(`"schedule":[{"id":"cake","time":"21:00","title":"Cake"}]`)
		toasts := fmt.Sprintf(`"toasts":{"title":"Toasts","time":"%d:00"}`, hour)
		if status, text := a.tryUnsettled("PATCH /api/weddings/w1/schedule", `{"items":{%s,%s}}`, cake, toasts); status >= 300 {
			t.Fatalf("patching: %d %s", status, text)
		}
		a.flush()
		if item, _ := a.wedding().Schedule().Item("cake"); item.Time != "20:00" {
			t.Fatalf("the cake is at %q, although the last change was to 20:00", item.Time)
		}
	}
}

// publishBehindOthers publishes the fields of a change after enough other events to keep routing busy.
func (a agency) publishBehindOthers(fields string) {
	a.t.Helper()
	const published = `{"channels":["couple:updates:w1"],"weddingId":"w1","type":"timeline.updated","payload":{%s}}`
	events := strings.Repeat(fmt.Sprintf(published, `"venue":"Boathouse"`)+",", 60) + fmt.Sprintf(published, fields)
	if status, text := a.tryUnsettled("POST /api/events", `{"events":[%s]}`, events); status >= 300 || strings.Contains(text, "error") {
		a.t.Fatalf("publishing: %d %s", status, text)
	}
}

package rendering_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

const formLink = "https://app.example/forms/f_7?a=1"

var menuMessage = &custom.MessageTemplate{
	Subject: `couple + " chose " + payload.menu.main`, Text: `"Wishes: " + payload.wishes`, Link: `payload.url`,
	Languages: map[string]custom.MessageTranslation{"de": {Subject: `"Menü von " + couple`}},
}

// eachReader runs a test with a connection of each kind that reaches people. menu.chosen has the message, which may be nil.
func eachReader(t *testing.T, language string, message *custom.MessageTemplate, test func(t *testing.T, vendor string, conn contract.Connection)) {
	t.Helper()
	template, err := message.Compile()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"email", "slack", "sms", "whatsapp", "whatsapp text"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			vendor, mode, _ := strings.Cut(name, " ")
			settings := map[string]any{"language": language}
			if mode != "" {
				settings["mode"] = mode
			}
			conn := adaptertest.ConnectWith(t, vendor, settings)
			conn.(interface{ UseEventTypes(custom.Types) }).UseEventTypes(func(name string) custom.Type {
				return map[string]custom.Type{"menu.chosen": {Title: "The menu is chosen", Message: template}}[name]
			})
			test(t, name, conn)
		})
	}
}

func menuForm(fields string, args ...any) *event.Event {
	return &event.Event{ID: "e1", Type: "menu.chosen", AcceptedAt: time.Unix(1, 0), Payload: fmt.Appendf(nil, `{"coupleName":"Noor",`+fields+`}`, args...)}
}

func chosenMenu(main, wishes, link string) *event.Event {
	quoted, _ := json.Marshal([]string{main, wishes, link})
	var values []json.RawMessage
	_ = json.Unmarshal(quoted, &values)
	return menuForm(`"menu":{"main":%s},"wishes":%s,"url":%s,"extra":"unlisted"`, values[0], values[1], values[2])
}

func TestADeclaredMessageReachesEveryReader(t *testing.T) {
	t.Parallel()
	ev := chosenMenu("Risotto", "no nuts", formLink)
	eachReader(t, "en", menuMessage, func(t *testing.T, _ string, conn contract.Connection) {
		t.Helper()
		adaptertest.Has(t, adaptertest.Sent(t, conn, ev), "Noor chose Risotto", "Wishes: no nuts", formLink, "!unlisted", "!shortened", "!unsubscribe")
	})
	eachReader(t, "de", menuMessage, func(t *testing.T, _ string, conn contract.Connection) {
		t.Helper()
		adaptertest.Has(t, adaptertest.Sent(t, conn, ev), "Menü von Noor", "Wishes: no nuts", formLink, "!chose Risotto")
	})
}

func TestAFailedExpressionLosesOnlyItsOwnPart(t *testing.T) {
	t.Parallel()
	eachReader(t, "en", menuMessage, func(t *testing.T, _ string, conn contract.Connection) {
		t.Helper()
		adaptertest.Has(t, adaptertest.Sent(t, conn, menuForm(`"wishes":["vegan",2],"url":%q`, formLink)), "The menu is chosen", "vegan, 2", formLink)
		for _, link := range []string{"javascript:alert(1)", "//app.example/f", "https://app.example@other.example/", "https://app.example/" + strings.Repeat("x", 600)} {
			adaptertest.Has(t, adaptertest.Sent(t, conn, chosenMenu("Risotto", "no nuts", link)), "Noor chose Risotto", "no nuts", "!"+link)
		}
	})
}

func TestEveryValueIsListedInThePayloadsOrder(t *testing.T) {
	t.Parallel()
	ev := menuForm(`"Q2":"b","Q10":"a","taxId":"DE1","sequence":3,"school":"New","previousSchool":"Old","VAT":true,"none":null,"Is it OK?":"no",
		"menu":{"main":"Fish","sides":["rice","peas"]},"guests":[{"name":"Ana","seat":{"row":1}},{},["x",["y"]]],"notes":{"to":"chef"}`)
	lines := []string{
		"Q2: b", "Q10: a", "Tax id: DE1", "Sequence: 3", "School: New", "Previous school: Old", "VAT: yes", "Is it OK?: no", "Menu / Main: Fish",
		"Menu / Sides: rice, peas", "Guests 1: Name: Ana; Seat: (Row: 1)", "Guests 3: x, (y)", "Notes / To: chef",
	}
	eachReader(t, "en", nil, func(t *testing.T, _ string, conn contract.Connection) {
		t.Helper()
		sent := adaptertest.Sent(t, conn, ev)
		adaptertest.Has(t, sent, "The menu is chosen", "!None", "!(was", "!shortened")
		rest := sent
		for _, line := range lines {
			_, after, found := strings.Cut(rest, line)
			if !found {
				t.Fatalf("%q is missing or out of order in %s", line, sent)
			}
			rest = after
		}
	})
}

func TestALongMessageSaysThatItIsShortened(t *testing.T) {
	t.Parallel()
	answers := func(count int) *event.Event {
		var fields []string
		for i := range count {
			fields = append(fields, fmt.Sprintf(`"q%d":"answer %d!"`, i+1, i+1))
		}
		return menuForm("%s", strings.Join(fields, ","))
	}
	eachReader(t, "de", nil, func(t *testing.T, vendor string, conn contract.Connection) {
		t.Helper()
		switch sent := adaptertest.Sent(t, conn, answers(60)); vendor {
		case "sms", "whatsapp":
			adaptertest.Has(t, sent, "answer 1!", "(gekürzt)")
		default:
			adaptertest.Has(t, sent, "answer 60!", "!gekürzt", "!weitere")
		}
		if vendor == "email" || vendor == "slack" {
			adaptertest.Has(t, adaptertest.Sent(t, conn, answers(220)), "answer 200!", "!answer 201!", "Nicht angezeigt", "20 weitere")
		}
		adaptertest.Has(t, adaptertest.Sent(t, conn, menuForm(`"wishes":%q`, strings.Repeat("Wört… ", 5000))), "Wört", "(gekürzt)")
		adaptertest.Has(t, adaptertest.Sent(t, conn, menuForm(`"notes":%q`, strings.Repeat("Wört ", 5000))), "Wört", "(gekürzt)")
	})
	eachReader(t, "en", menuMessage, func(t *testing.T, vendor string, conn contract.Connection) {
		t.Helper()
		link := formLink + strings.Repeat("x", 550)
		sent := adaptertest.Sent(t, conn, chosenMenu(strings.Repeat("Fish ", 100), strings.Repeat("word ", 5000), link))
		adaptertest.Has(t, sent, "Noor chose Fish", "(shortened)", link)
		if vendor == "sms" && len(sent) > 1600 {
			t.Errorf("the SMS has %d bytes", len(sent))
		}
	})
}

func TestCustomValuesStayText(t *testing.T) {
	t.Parallel()
	const markup = "<b>x</b> *y* <!channel>\r\nBcc: z@example.com"
	for _, message := range []*custom.MessageTemplate{nil, menuMessage} {
		ev := chosenMenu(markup, markup, `https://app.example/a b"><i>`)
		noted := menuForm(`"notes":%q,%q:1`, markup, markup)
		eachReader(t, "en", message, func(t *testing.T, vendor string, conn contract.Connection) {
			t.Helper()
			switch vendor {
			case "email":
				m := adaptertest.MailOf(t, conn, ev)
				adaptertest.Has(t, m.Subject, "!\r", "!\n")
				adaptertest.Has(t, m.HTML+adaptertest.MailOf(t, conn, noted).HTML, "&lt;b&gt;x", "!<b>x", "!<i>")
				if message != nil {
					adaptertest.Has(t, m.HTML, `href="https://app.example/a%20b%22%3E%3Ci%3E"`)
				}
			case "slack":
				for _, events := range [][]*event.Event{{ev}, {noted}, {ev, noted, noted}} {
					var m struct{ Blocks []json.RawMessage }
					if err := json.Unmarshal([]byte(adaptertest.Sent(t, conn, events...)), &m); err != nil {
						t.Fatal(err)
					}
					adaptertest.Has(t, fmt.Sprintf("%s", m.Blocks[:len(m.Blocks)-1]), "*y*", "!mrkdwn") // the last block is wedsync's own
				}
			}
		})
	}
}

func TestADigestUsesTheDeclaredMessages(t *testing.T) {
	t.Parallel()
	var events []*event.Event
	for i := range 12 {
		events = append(events, chosenMenu(fmt.Sprintf("dish %d!", i), fmt.Sprintf("wish %d!", i), fmt.Sprintf("%s%d0", formLink, i)))
	}
	eachReader(t, "en", menuMessage, func(t *testing.T, vendor string, conn contract.Connection) {
		t.Helper()
		adaptertest.Has(t, adaptertest.Sent(t, conn, events[:2]...), "dish 0!", "wish 0!", formLink+"00", "dish 1!", "wish 1!", formLink+"10")
		sent := adaptertest.Sent(t, conn, events...)
		if vendor == "sms" || vendor == "whatsapp" {
			adaptertest.Has(t, sent, "dish 0!", "(shortened)")
			return
		}
		for i := range events {
			adaptertest.Has(t, sent, fmt.Sprintf("dish %d!", i), fmt.Sprintf("wish %d!", i), fmt.Sprintf("%s%d0", formLink, i))
		}
	})
}

func TestADeclaredMessageFollowsTheWeddingsNews(t *testing.T) {
	t.Parallel()
	form := string(chosenMenu("Risotto", "no nuts", formLink).Payload)
	moved := adaptertest.Change("start", adaptertest.ThreePM, adaptertest.FourPM)
	eachReader(t, "en", menuMessage, func(t *testing.T, _ string, conn contract.Connection) {
		t.Helper()
		ev := adaptertest.Changed("menu.chosen", form, func(w *event.WeddingSummary) { w.Net = true }, moved)
		adaptertest.Has(t, adaptertest.Sent(t, conn, ev), "16:00 (was 15:00)", "Noor chose Risotto", "no nuts", formLink, adaptertest.TestLink)
		ev = adaptertest.Changed("menu.chosen", form, func(w *event.WeddingSummary) { w.Net, w.Withdrawn, w.Occasion = true, true, event.Removal })
		adaptertest.Has(t, adaptertest.Sent(t, conn, ev), "no longer needed", "!no nuts", "!Risotto", "!"+formLink)
	})
}

package email_test

import (
	"fmt"
	"html"
	"math/rand/v2"
	"mime"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
)

// asked returns a mail from Bloom that asks to confirm a new time, with a schedule of some items.
func asked(t *testing.T, language string, items int) *event.Mail {
	t.Helper()
	schedule := make([]string, items)
	for i := range schedule {
		schedule[i] = fmt.Sprintf(`{"time":"%02d:%02d","title":"Toast no. %d by Zoë & Léo"}`, 10+i/6, i%6*10, i)
	}
	payload := `{"ceremonyTime":"` + adaptertest.FourPM + `","guestCount":80,"notes":"Park at gate B.\nMap: https://maps.test/mill","schedule":[` + strings.Join(schedule, ",") + `]}`
	conn := adaptertest.Connect(t, "email", `{"host":"mail.test","from":"Bloom <a@planner.test>","to":"rosa@florist.test","language":"`+language+`"}`, nil)
	return adaptertest.MailOf(t, conn, adaptertest.Changed("timeline.updated", payload, nil, adaptertest.Change("start", adaptertest.ThreePM, adaptertest.FourPM)))
}

// answer returns the signal of a reply to a mail. The fields in header take precedence.
func answer(t *testing.T, m *event.Mail, header, body string) contract.Signal {
	t.Helper()
	return signalOf(t, strings.ReplaceAll(fromRosa+header+"To: Bloom <a@planner.test>\nSubject: RE: "+mime.QEncoding.Encode("utf-8", m.Subject)+
		"\nIn-Reply-To: <"+m.MessageID+">\nReferences: "+m.Header["References"]+"\n <"+m.MessageID+">\n\n"+body, "\n", "\r\n"))
}

// rewrap wraps each line, and puts a prefix before the resulting ones.
func rewrap(text, prefix string, width int) string {
	var all strings.Builder
	for line := range strings.Lines(text) {
		wrapped := ""
		for word := range strings.FieldsSeq(line) {
			if wrapped != "" && len(wrapped)+len(word) >= width {
				all.WriteString(prefix + wrapped + "\n")
				wrapped = ""
			}
			wrapped += word + " "
		}
		all.WriteString(prefix + wrapped + "\n")
	}
	return all.String()
}

// converted returns the text that mail programs make of the HTML, with their marks for links and bold type.
func converted(source string) string {
	for _, step := range [][2]string{
		{`(?s)<head>.*</head>|<!--.*?-->`, ""},
		{`<a href="([^"]*)"[^>]*>([^<]*)</a>`, "$2&lt;https://safe.test/?url=$1&gt;"},
		{`</?b>`, "*"},
		{`</t[dh]>`, "\t"},
		{`<br>|</(p|tr|div|h1|h2)>`, "\n"},
		{`<[^>]*>`, ""},
	} {
		source = regexp.MustCompile(step[0]).ReplaceAllString(source, step[1])
	}
	return html.UnescapeString(source)
}

// A mailProgram writes the header and the body of a reply with some text above the quotation.
type mailProgram func(m *event.Mail, text string) (header, body string)

const gmailAttribution = "On Mon, May 5, 2031 at 9:12\u202fAM Bloom <\na@planner.test> wrote:\n\n"

var mailPrograms = map[string]mailProgram{
	"plain text": func(m *event.Mail, text string) (string, string) {
		return "", text + "\n\n" + gmailAttribution + rewrap(m.Text, "> ", 1000)
	},
	"narrow, without the signature, below the quotation": func(m *event.Mail, text string) (string, string) {
		quoted, _, _ := strings.Cut(m.Text, "\n-- \n")
		return "", "Am 05.05.31 um 09:12 schrieb Bloom:\n" + rewrap(quoted, "> ", 24) + "\n" + text
	},
	"reflowed": func(m *event.Mail, text string) (string, string) {
		return "", text + "\n\n" + gmailAttribution + rewrap(strings.ReplaceAll(m.Text, "\n", " "), ">> ", 72)
	},
	"Gmail's text": func(m *event.Mail, text string) (string, string) {
		return "", text + "\n\n" + gmailAttribution + "> [image: Bloom]\n" + rewrap(converted(m.HTML), "> ", 72)
	},
	"Gmail's HTML": func(m *event.Mail, text string) (string, string) {
		return asHTML, `<div dir="ltr">` + text + `</div><br><div class="gmail_quote"><div class="gmail_attr">Le lun. 5 mai 2031 à 09:12, Bloom &lt;` +
			`<a href="mailto:a@planner.test">a@planner.test</a>&gt; a écrit&nbsp;:<br></div><blockquote class="gmail_quote">` + m.HTML + "</blockquote></div>"
	},
	"Outlook's text": func(m *event.Mail, text string) (string, string) {
		return "", text + "\n\nGet Outlook for iOS<https://aka.ms/o0ukef>\n________________________________\nFrom: Bloom <a@planner.test<mailto:a@planner.test>>\n" +
			"Sent: Monday, May 5, 2031 9:12:04 AM\nTo: Rosa <rosa@florist.test>\n" + rewrap("Subject: "+m.Subject, "", 40) + "\n[https://planner.test/logo.png]\n" + converted(m.HTML)
	},
	"Outlook's HTML, without the preview": func(m *event.Mail, text string) (string, string) {
		visible := regexp.MustCompile(`<div style="display:none.*`).ReplaceAllString(m.HTML, "")
		return asHTML, "<p>" + text + "<o:p>&nbsp;</o:p></p><hr><div><b>Von:</b> Bloom &lt;a@planner.test&gt;<br><b>Gesendet:</b> Montag, 5. Mai 2031 09:12<br>" +
			"<b>An:</b> rosa@florist.test<br><b>Betreff:</b> " + html.EscapeString(m.Subject) + "</div>" + visible
	},
	"Apple's text": func(m *event.Mail, text string) (string, string) {
		return "", text + "\nInviato da iPhone\n\n> Il giorno 5 mag 2031, alle ore 09:12, Bloom ha scritto:\n> \n> \ufeff\n" + rewrap(converted(m.HTML), "> ", 1000) + "> <invite.ics>\n"
	},
	"Apple's HTML": func(m *event.Mail, text string) (string, string) {
		return asHTML, text + `<div>Sent from my iPhone</div><div><br><blockquote type="cite">On 5 May 2031, at 09:12, Bloom wrote:<br></blockquote></div>` +
			`<blockquote type="cite">` + m.HTML + "<div>&lt;invite.ics&gt;</div></blockquote>"
	},
}

func TestAnUntouchedQuotationIsLeftOut(t *testing.T) {
	t.Parallel()
	for i, language := range []string{"en", "de", "fr", "es", "it"} {
		m := asked(t, language, i*i*3)
		if len(m.MessageID) > 255-len("0123456789abcdef0123456789abcdef") {
			t.Errorf("the Message-ID has %d characters", len(m.MessageID))
		}
		for name, program := range mailPrograms {
			header, body := program(m, "Yes")
			if s := answer(t, m, header, body); s.Text != "Yes" || !s.Direct || s.Proof != origin.Proof(adaptertest.TestToken) {
				t.Errorf("%s, %s: direct %v, proof %q, text:\n%s", language, name, s.Direct, s.Proof, s.Text)
			}
		}
	}
}

// Wherever she types in a reply, the planner can read it.
func TestWhatSheTypesAnywhereIsShown(t *testing.T) {
	t.Parallel()
	m := asked(t, "en", 7)
	gaps := regexp.MustCompile(`[ \n]`)
	visible := regexp.MustCompile(`>[^<>]*\pL[^<>]*<`)
	for name, program := range mailPrograms {
		dice := rand.New(rand.NewPCG(1, uint64(len(name))))
		header, body := program(m, "Yes")
		places := gaps.FindAllStringIndex(body, -1)
		if header == asHTML {
			head, rest, _ := strings.Cut(body, "<head>")
			_, rest, _ = strings.Cut(rest, "</head>")
			body = head + rest
			places = visible.FindAllStringIndex(body, -1)
		}
		for range 40 {
			at := places[dice.IntN(len(places))][0] + 1
			typed := []string{"no", "not before five", "👎", "??", "zu spät"}[dice.IntN(5)]
			if s := answer(t, m, header, body[:at]+typed+" "+body[at:]); !strings.Contains(s.Text, typed) {
				t.Errorf("%s: %q after %q is lost in %q", name, typed, body[max(at-40, 0):at], s.Text)
			}
		}
	}
}

func TestOwnWordsOfAReplyToOurMail(t *testing.T) {
	t.Parallel()
	m := asked(t, "en", 0)
	quoted := rewrap(m.Text, "> ", 1000)
	for _, c := range []struct{ header, body, want string }{
		{"", "Ok\n" + strings.Replace(quoted, "gate B.", "gate C.", 1), "Ok\n> Notes: Park at gate C."},
		{"", "Ok\n" + quoted + "\nhttps://florist.test/terms", "Ok\n\n[link]"},
		{"", "Ok\n\n-- \nWe are closed in May.\nRosa\n\n" + gmailAttribution + quoted, "Ok\n\nWe are closed in May.\nRosa"},
		{"", "Ok\n> Please confirm: " + adaptertest.TestLink, "Ok"},
		{"", "On Saturday at 14:00\n" + gmailAttribution + quoted, "On Saturday at 14:00"},
		{"", "Am 7.6.2031 um 14:00\nBloom <a@planner.test> schrieb am 5. Mai 2031, 09:12:\n" + quoted, "Am 7.6.2031 um 14:00"},
		{"", "Sí\n\nEl lun, 5 may 2031 a las 9:12, Bloom (<a@planner.test>) escribió:\n" + quoted, "Sí"},
		{"", "Oui\n-----Message d'origine-----\nDe\u00a0: Bloom\nEnvoyé\u00a0: lundi\nÀ\u00a0: Rosa\nObjet\u00a0: " + m.Subject + "\n\n" + m.Text, "Oui"},
		{"To: replies@agency.test\n", "Yes\n\n" + gmailAttribution + quoted, "Yes"},
		{"", ":(\n" + quoted, ":("},
		{"", gmailAttribution + quoted, "[no text of its own]"},
		{"", "Sent from my iPhone, sorry: I am ill", ""},
		{"", "Yes\n>100 guests costs extra", ""},
		{"", "On Monday at 14:00 the bride wrote:\nno roses", ""},
		{"", "Da: 14:00\nData: 7 giugno\nVa bene?", ""},
		{"Subject: AW: [EXTERNAL] Re: " + mime.QEncoding.Encode("utf-8", m.Subject) + "\n", "Yes", "Yes"},
		{"Subject: Re: Sick\n", "Yes", "Re: Sick\nYes"},
		{"Subject: [sick] Re: " + mime.QEncoding.Encode("utf-8", m.Subject) + "\n", "Yes", "[sick] Re: " + m.Subject + "\nYes"},
		{"", "Yes" + strings.Repeat("\n", 300_000) + "No", "Yes\n\n[the rest is only in the original message]"},
	} {
		if c.want == "" {
			c.want = c.body
		}
		if s := answer(t, m, c.header, c.body); s.Text != c.want {
			t.Errorf("got %q, want %q", s.Text, c.want)
		}
	}
}

func TestOnlyAReplyToOurOwnMailIsDirect(t *testing.T) {
	t.Parallel()
	m := asked(t, "en", 0)
	id, thread := "<"+m.MessageID+">", m.Header["References"]
	for name, c := range map[string]struct {
		parent, references string
		sealed, direct     bool
	}{
		"no references":               {id, "", true, true},
		"only references":             {"", thread + " " + id, true, true},
		"the provider's own ID":       {"<1@ses.test>", thread + " <1@ses.test>", true, true},
		"the planner's answer":        {"<3@planner.test>", thread + id + "<2@florist.test><3@planner.test>", true, false},
		"the planner's forward":       {"<3@planner.test>", thread + id, true, false},
		"after the provider's own ID": {"<3@planner.test>", thread + "<1@ses.test> <3@planner.test>", true, false},
		"another thread":              {"<3@planner.test>", "<3@planner.test>", false, false},
		"no thread":                   {"", "", false, false},
		"an earlier release":          {"<dlv_1@0123456789ab.planner.test>", "<wedding-k8@planner.test>", false, false},
	} {
		s := answer(t, m, "In-Reply-To: "+c.parent+"\nReferences: "+c.references+"\n", "Yes\n"+rewrap(m.Text, "> ", 72))
		if s.Direct != c.direct || (s.Proof != "") != c.sealed || (s.Text == "Yes") != c.sealed {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

func TestOnlyMailsAboutWeddingsAreSealed(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	code := adaptertest.MailOf(t, conn, &event.Event{ID: "e1", Type: event.TypeAddressCode, AcceptedAt: time.Unix(1, 0), Payload: []byte(`{"code":"482913"}`)})
	if strings.Contains(code.MessageID, "q-") {
		t.Errorf("a verification code has the Message-ID %s", code.MessageID)
	}
}

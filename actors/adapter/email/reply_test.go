package email_test

import (
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
)

const (
	passesDMARC = "dmarc=pass (p=none) header.from=florist.test"
	fromRosa    = "Authentication-Results: mail.sim.test; " + passesDMARC + "\nFrom: Rosa <rosa@florist.test>\n"
	rosasToken  = "dzE.AQ1hYmNkZWZnaGlqaw"
	rosasLink   = "https://sync.planner.test/c/" + rosasToken
	asHTML      = "Content-Type: text/html\n"
)

// signalAt returns the one signal of a webhook.
func signalAt(t *testing.T, server, contentType, body string) contract.Signal {
	t.Helper()
	got, err := decodeMailHookAt(t, server, contentType, body)
	if err != nil || len(got.Signals) != 1 || len(got.Messages) > 0 {
		t.Fatalf("%+v, %v for:\n%s", got, err, body)
	}
	return got.Signals[0]
}

func signalOf(t *testing.T, raw string) contract.Signal {
	t.Helper()
	return signalAt(t, "mail.sim.test", "message/rfc822", raw)
}

// replyTexts has the rest of a mail's header, its body, and what the planner should read. An empty want means the body.
var replyTexts = []struct{ header, body, want string }{
	{"", "Yes\n\nOn 5/5/31, 9:12 AM, Bloom wrote:\n> Was it paid? " + rosasLink, "Yes\n\nOn 5/5/31, 9:12 AM, Bloom wrote:\n> Was it paid? [link]"},
	{"", "Ja\nVon meinem iPhone gesendet", "Ja"},
	{"", "See https://florist.test/menu?x=1.\n\n\n\nRosa", "See [link].\n\nRosa"},
	{"Content-Type: text/plain; charset=windows-1252\nContent-Transfer-Encoding: quoted-printable\n", "Gr=FC=DFe, 50 =80", "Grüße, 50 €"},
	{"Content-Type: text/plain; charset=unknown-8bit\n", "D\xe9sol\xe9e", "Désolée"},
	{"Content-Type: text/plain; charset=koi8-r\n", "\xe4\xc1", "Да"},
	{asHTML, `<div>Two<br>lines &amp; <b>more</b></div><blockquote style="margin:0">mine</blockquote>` +
		`<blockquote class="gmail_quote"><blockquote>a</blockquote>b</blockquote>end`, "Two\nlines & more\nmine\n> a\n> b\nend"},
	{asHTML, "<head><style>p{margin:0}</style></head><p>I am\nill</p><hr>", "I am ill"},
	{"Content-Type: image/jpeg\n", "\xff\xd8", "[attachment]"},
	{"Content-Type: multipart/mixed; boundary=b\n", "--b\n\nYes\n--b\nContent-Disposition: attachment\n\nterms\n--b\n\nif you sign\n--b--", "Yes\nif you sign\n[attachment]"},
	{"Content-Type: multipart/related; boundary=b\n", "--b\n" + asHTML + "\nYes\n--b\nContent-Type: image/png\n\npicture\n--b--", "Yes\n[attachment]"},
	{"Subject: AW: New date\n", "", "AW: New date\n[no text of its own]"},
	{"Subject: =?iso-8859-15?Q?Annul=E9?=\n", "ok", "Annulé\nok"},
}

func TestAMailThatAnswersNoneOfOursIsShownWhole(t *testing.T) {
	t.Parallel()
	for _, c := range replyTexts {
		if c.want == "" {
			c.want = c.body
		}
		s := signalOf(t, strings.ReplaceAll(fromRosa+c.header+"\n"+c.body, "\n", "\r\n"))
		if s.Text != c.want || s.Kind != contract.SignalReply || s.Address != "rosa@florist.test" || s.Unverified || s.Automatic {
			t.Errorf("want %q, got %+v", c.want, s)
		}
	}
}

func TestReplyNamesItsWedding(t *testing.T) {
	t.Parallel()
	const thread = "References: <wedding-w1@planner.test>\n <dlv_1@planner.test>\n"
	for _, c := range []struct{ rest, token, uid string }{
		{"\nNo", "", ""},
		{thread + "\nNo", "", "wedding-w1@planner.test"},
		{thread + "\nNo\n> " + rosasLink + "\n> " + rosasLink + "/unsubscribe\n>> https://sync.planner.test/c/dzE.AAolderolder", rosasToken, "wedding-w1@planner.test"},
		{asHTML + "\nNo<a href=\"https://safe.test/?url=" + url.QueryEscape(rosasLink) + "&amp;data=1\">Confirm</a>", rosasToken, ""},
		{thread + "\nNo\n> " + rosasLink + "\n> https://sync.planner.test/c/dzI.AQanotherwedding", "", ""},
	} {
		if s := signalOf(t, fromRosa+c.rest); s.Token != c.token || s.UID != c.uid {
			t.Errorf("%q: %+v", c.rest, s)
		}
	}
}

func TestAutomaticReplies(t *testing.T) {
	t.Parallel()
	for field, want := range map[string]bool{
		"Auto-Submitted: Auto-Replied; owner=x": true, "X-Autoreply: yes": true, "Precedence: auto_reply": true, "Subject: Réponse automatique : Date": true,
		"Auto-Submitted: no": false, "Subject: Out of office on the wedding day": false, "Subject: Re: Automatic reply: Date": false, "X-Auto-Response-Suppress: All": false,
	} {
		if s := signalOf(t, fromRosa+field+"\n\nBack in June"); s.Automatic != want || !strings.HasSuffix(s.Text, "Back in June") {
			t.Errorf("%s: %+v", field, s)
		}
	}
	if got, err := decodeMailHook(t, "message/rfc822", "From: a@planner.test\nAuto-Submitted: auto-generated\n\n"+rosasLink); err != nil || len(got.Signals) > 0 {
		t.Errorf("a mail from wedsync: %+v, %v", got, err)
	}
}

func TestOnlyARepeatedReplyHasTheSameID(t *testing.T) {
	t.Parallel()
	const raw = fromRosa + "Message-ID: <1@florist.test>\n\nNo"
	id := signalOf(t, raw).ID
	for from, to := range map[string]string{"Rosa <": "<", "<1@": "<2@", "\nNo": "\nYes", "=pass": "=fail"} {
		if same := signalOf(t, strings.Replace(raw, from, to, 1)).ID == id; same != (to == "<") {
			t.Errorf("with %q, the same ID: %v", to, same)
		}
	}
}

func TestSenderIsVerifiedOnlyByTheReceivingServer(t *testing.T) {
	t.Parallel()
	const (
		own       = "mail.sim.test"
		further   = "\r\nAuthentication-Results: " + own + "; "
		google    = "dkim=pass header.i=@florist-test.20230601.gappssmtp.com"
		microsoft = "spf=pass (sender IP is 192.0.2.9) smtp.mailfrom=florist.test; dkim=none header.d=none;"
	)
	for name, c := range map[string]struct {
		server, from, to string
		want             bool
	}{
		"DMARC":                    {own, "", "", true},
		"DKIM":                     {own, passesDMARC, "spf=none; dkim=pass header.d=Florist.test header.s=x", true},
		"Google's key and SPF":     {own, passesDMARC, google + "; spf=pass smtp.mailfrom=rosa@florist.test", true},
		"Microsoft 365":            {"microsoft365", own + "; ", microsoft, true},
		"an encoded name":          {own, "From: ", "From: =?Windows-1252?Q?Zo=EB_=8Aimek?= ", true},
		"a name in eight bits":     {own, "From: ", "From: Zo\xeb ", true},
		"Google's key alone":       {own, passesDMARC, google + "; spf=pass smtp.mailfrom=florist.test@other.test", false},
		"SPF alone":                {own, passesDMARC, "spf=pass smtp.mailfrom=rosa@florist.test", false},
		"no name of a server":      {own, own + "; ", microsoft, false},
		"not Microsoft 365":        {"microsoft365", "", "", false},
		"no server is set":         {"", own + ";", ";", false},
		"failed":                   {own, "dmarc=pass", "dmarc=fail", false},
		"another domain":           {own, passesDMARC, "dkim=pass header.d=other.test", false},
		"another server":           {own, own + ";", "other.test;", false},
		"SendGrid writes none":     {"mx.sendgrid.net", own + ";", "mx.sendgrid.net;", false},
		"no results":               {own, "Authentication-Results", "X-Results", false},
		"below the true results":   {own, "Authentication-Results", "Authentication-Results: mail.sim.test; dmarc=fail\r\nAuthentication-Results", false},
		"in a later field":         {own, passesDMARC, "x-ptr=pass" + further + "dmarc=none" + further + "dkim=pass header.d=florist.test", true},
		"a method's second field":  {own, passesDMARC, "dmarc=none" + further + passesDMARC, false},
		"after DMARC has failed":   {own, passesDMARC, "dmarc=fail" + further + "dkim=pass header.d=florist.test", false},
		"below Received":           {own, passesDMARC, "spf=pass\r\nReceived: by mail.sim.test" + further + passesDMARC, false},
		"below another server's":   {own, passesDMARC, "spf=pass\r\nAuthentication-Results: other.test; none" + further + passesDMARC, false},
		"below Google's":           {"mx.google.com", own + "; ", "mx.google.com; spf=pass\r\nAuthentication-Results: mx.google.com; ", false},
		"in a comment":             {own, passesDMARC, "spf=fail (x; " + passesDMARC + " )", false},
		"in a quoted string":       {own, passesDMARC, `spf=fail smtp.mailfrom="x; dmarc=pass header.from=florist.test "@other.test`, false},
		"two senders":              {own, "\r\nTo:", "\r\nFrom: x@other.test\r\nTo:", false},
		"a malformed sender":       {own, "From: ", "From: x@other.test ", false},
		"on the attendee's behalf": {own, "From: <rosa@", "From: <max@", false},
	} {
		s := signalAt(t, c.server, "message/rfc822", strings.Replace(acceptance(), c.from, c.to, 1))
		if s.Unverified == c.want || s.Kind != contract.SignalCalendar || s.Address != "rosa@florist.test" {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

func TestSendGridVouchesOnlyInItsOwnFields(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		server, field, dkim string
		want                bool
	}{
		{"mx.sendgrid.net", "email", "{@other.test : fail, @Florist.test : pass}", true},
		{"mx.sendgrid.net", "email", "{@florist-test.20230601.gappssmtp.com : pass}", true},
		{"mx.sendgrid.net", "email", "{@florist.test : fail, @other.test : pass}", false},
		{"mx.sendgrid.net", "email", "none", false},
		{"mail.sim.test", "email", "none", false},
		{"mx.sendgrid.net", "body-mime", "{@florist.test : pass}", false}, // Mailgun copies the sender's header into the form
	} {
		raw := strings.Replace(acceptance(), "mail.sim.test;", c.server+";", 1)
		form := url.Values{c.field: {raw}, "dkim": {c.dkim}, "SPF": {"pass"}, "envelope": {`{"to":["a@planner.test"],"from":"rosa@florist.test"}`}}
		if s := signalAt(t, c.server, "application/x-www-form-urlencoded", form.Encode()); s.Unverified == c.want {
			t.Errorf("%+v: %+v", c, s)
		}
	}
}

func TestKindsOfCalendarReplies(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		method, product, lines string
		want                   contract.Signal
	}{
		{"REPLY", "Apple", "ATTENDEE;PARTSTAT=ACCEPTED", contract.Signal{Kind: contract.SignalCalendar}},
		{"REPLY", "Google", "ATTENDEE;PARTSTAT=TENTATIVE", contract.Signal{Kind: contract.SignalCalendar, Tentative: true}},
		{"REPLY", "Google", `ATTENDEE;PARTSTAT=DECLINED;X-RESPONSE-COMMENT="Away, sorry"`, contract.Signal{Kind: contract.SignalCalendar, Declined: true, Text: "Away, sorry"}},
		{"REPLY", "Microsoft", "COMMENT:Call Zo\xc3\n \xab\\, she can\\n\nATTENDEE;PARTSTAT=DECLINED", contract.Signal{Kind: contract.SignalCalendar, Declined: true, Text: "Call Zoë, she can"}},
		{"REPLY", "Microsoft", "ATTENDEE;PARTSTAT=ACCEPTED", contract.Signal{Kind: contract.SignalCalendar, Text: "Body"}},
		{"REPLY", "Google", "ATTENDEE;PARTSTAT=DELEGATED", contract.Signal{Kind: contract.SignalReply, Text: "[passed the calendar invitation on to someone else]"}},
		{"COUNTER", "Google", "DTSTART:20310607T140000Z\nATTENDEE;PARTSTAT=ACCEPTED", contract.Signal{Kind: contract.SignalCalendar, Tentative: true, Text: "[proposed another time: 2031-06-07 14:00 UTC]"}},
		{"COUNTER", "Microsoft", "ATTENDEE;PARTSTAT=DECLINED", contract.Signal{Kind: contract.SignalCalendar, Declined: true, Text: "[proposed another time]\nBody"}},
		{"REQUEST", "Google", "ATTENDEE;PARTSTAT=ACCEPTED", contract.Signal{Kind: contract.SignalReply, Text: "Body\n[attachment]"}},
	} {
		s := signalOf(t, fromRosa+"Content-Type: multipart/alternative; boundary=b\n\n--b\n\nBody\n--b\nContent-Type: text/calendar\n\nBEGIN:VCALENDAR\nMETHOD:"+c.method+
			"\nPRODID:"+c.product+"\nBEGIN:VEVENT\nUID:u\n"+c.lines+":MAILTO:Rosa@florist.test\nEND:VEVENT\nEND:VCALENDAR\n--b--")
		if s.Kind != c.want.Kind || s.Declined != c.want.Declined || s.Tentative != c.want.Tentative || s.Text != c.want.Text || s.Unverified {
			t.Errorf("%s %q: %+v", c.method, c.lines, s)
		}
	}
}

func FuzzReply(f *testing.F) {
	for _, c := range replyTexts {
		f.Add(c.header + "\n" + c.body)
	}
	f.Add(acceptance())
	f.Add("In-Reply-To: <dlv_1@k-0a.q-aaaaaaaaaaqaaaaa.planner.test>\n\nOk\nFrom: Rosa\nSent: Monday\nSubject: a\n\n" + gmailAttribution + "> b")
	f.Fuzz(func(t *testing.T, rest string) {
		got, _ := decodeMailHook(t, "message/rfc822", "Authentication-Results: mail.sim.test; none\nFrom: rosa@florist.test\n"+rest)
		for _, s := range got.Signals {
			if s.Kind != contract.SignalIgnored && (!s.Unverified || !utf8.ValidString(s.Text) || protocol.TokenIn(s.Text) != "" || s.Kind == contract.SignalReply && s.Text == "") {
				t.Fatalf("%+v", s)
			}
		}
	})
}

package email_test

import (
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestMailServerBlamesTheAccountOrTheMail(t *testing.T) {
	t.Parallel()
	const unverified = "Message rejected: Email address is not verified. The following identities failed the check in region EU-WEST-1: "
	conn := adaptertest.Connected(t, "email")
	for _, test := range []struct {
		status int
		text   string
		kind   contract.Kind
	}{
		{550, "5.4.5 Daily SMTP relay limit exceeded for user.", contract.KindPause},
		{554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException; Failed to process message", contract.KindPause},
		{554, "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", contract.KindPause},
		{550, "5.7.60 SMTP; Client does not have permissions to send as this sender", contract.KindPause},
		{454, "Throttling failure: Daily message quota exceeded.", contract.KindPause},
		{554, unverified + "a@example.com, Weddings <W@example.com>", contract.KindPause},
		{550, "The from address does not match a verified Sender Identity.", contract.KindPause},
		{553, "<a@example.com>: 553 5.1.1 <w@example.com>: Sender address rejected: not owned by user", contract.KindPause},
		{554, "<a@example.com>: 554 5.7.1 <a@example.com>: Relay access denied", contract.KindPause},

		{554, unverified + "a@example.com", contract.KindDead},
		{552, "<a@example.com>: 552 5.2.2 The email account that you tried to reach is over quota", contract.KindDead},
		{452, "<a@example.com>: 452 4.2.2 Mailbox quota exceeded", contract.KindRetry},
		{550, "<a@example.com>: 550 5.1.1 Recipient address rejected: User unknown at 10.5.4.5", contract.KindDead},
		{550, "5.7.1 The sender is not allowed to send to this group", contract.KindDead},
		{552, "5.3.4 Message size exceeds fixed limit", contract.KindDead},
	} {
		v := conn.Classify(nil, &event.Answer{Status: test.status, Body: []byte(test.text)})
		if v.Kind != test.kind {
			t.Errorf("%d %s: %+v, want %s", test.status, test.text, v, test.kind)
		}
		if v.Kind == contract.KindPause {
			adaptertest.Has(t, v.Detail, "!a@example.com", test.text[len(test.text)-10:])
		}
	}
}

func TestSMTPReplies(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	for _, test := range []struct {
		status int
		body   string
		kind   contract.Kind
	}{
		{250, "queued", contract.KindDelivered},
		{251, "will forward", contract.KindDelivered},
		{454, "TLS not available", contract.KindRetry},
		{538, "Encryption required", contract.KindPause},
		{571, "blocked", contract.KindDead},
	} {
		if v := conn.Classify(nil, &event.Answer{Status: test.status, Body: []byte(test.body)}); v.Kind != test.kind {
			t.Errorf("%d %s: %+v, want %s", test.status, test.body, v, test.kind)
		}
	}
	// A rejection that comes before the server knows the recipient applies to every mail.
	for status, kind := range map[int]contract.Kind{451: contract.KindRetry, 502: contract.KindPause, 550: contract.KindPause, 554: contract.KindPause} {
		if v := conn.Classify(nil, &event.Answer{Status: status, General: true}); v.Kind != kind || v.Fault != (kind == contract.KindRetry) {
			t.Errorf("%d to every mail: %+v, want %s", status, v, kind)
		}
	}
	// A full mailbox is retried for days, with exponential backoff.
	full := conn.Classify(nil, &event.Answer{Status: 452, Body: []byte("mailbox full")})
	if full.Kind != contract.KindRetry || full.Fault || full.After(3) != 4*time.Second || full.After(13) < time.Hour {
		t.Errorf("a full mailbox: %+v", full)
	}
}

func TestEmailInvitation(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	first := adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated)
	m := adaptertest.MailOf(t, conn, first)
	for name, want := range map[string]string{
		"METHOD": "REQUEST", "UID": "wedding-cpl_7Qm2x@wedsync", "SEQUENCE": "782574452", "STATUS": "CONFIRMED",
		"DTSTAMP": "20260314T092653Z", "DTSTART": "20260620T140000Z", "DTEND": "20260620T150000Z",
		"SUMMARY": "Wedding: Amélie & Jonas", "LOCATION": `Château de Vaux\, Orangerie`,
		"ORGANIZER;CN=Weddings": "mailto:w@example.com",
	} {
		if got := adaptertest.Property(m, name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if m.CalMethod != "REQUEST" || m.MessageID != "dlv_1@example.com" || m.References != "wedding-cpl_7Qm2x@example.com" || m.Port != 587 || m.TLS != "starttls" {
		t.Errorf("mail %+v", m)
	}
	later := *first
	later.Seq, later.AcceptedAt = 1, later.AcceptedAt.Add(time.Second) // on a node whose log is new
	if got := adaptertest.Property(adaptertest.MailOf(t, conn, &later), "SEQUENCE"); got != "782574456" {
		t.Errorf("a second later the SEQUENCE is %s", got)
	}
	if got := adaptertest.Property(adaptertest.MailOf(t, conn, adaptertest.WithPayload(t, first, map[string]any{"sequence": 3})), "SEQUENCE"); got != "3" {
		t.Errorf("SEQUENCE %s, want the payload's", got)
	}
	ends := adaptertest.MailOf(t, conn, adaptertest.WithPayload(t, first, map[string]any{"endTime": "2026-06-21T02:00:00+02:00"}))
	if got := adaptertest.Property(ends, "DTEND"); got != "20260621T000000Z" {
		t.Errorf("DTEND %s", got)
	}
}

// UIDs are globally unique, except for integrations and stored deliveries from an earlier release.
func TestEmailInvitationUID(t *testing.T) {
	t.Parallel()
	a, err := contract.Lookup("email")
	if err != nil {
		t.Fatal(err)
	}
	settings, secrets := adaptertest.ValidConfig("email")
	ev := adaptertest.SampleOf(t, "email", event.TypeWeddingDateChanged)
	for _, c := range []struct {
		id      string
		created time.Time
		want    string
	}{
		{"florist", time.Unix(1, 0), "wedding-cpl_7Qm2x.florist@example.com"},
		{"band", time.Unix(1, 0), "wedding-cpl_7Qm2x.band@example.com"},
		{"band", time.Time{}, "wedding-cpl_7Qm2x@wedsync"},
	} {
		conn, err := a.Connect(event.Integration{ID: c.id, Vendor: "email", Settings: json.RawMessage(settings), Created: c.created}, secrets)
		if err != nil {
			t.Fatal(err)
		}
		if got := adaptertest.Property(adaptertest.MailOf(t, conn, ev), "UID"); got != c.want {
			t.Errorf("%s, made %v, sends UID %s, want %s", c.id, c.created, got, c.want)
		}
		call, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: []byte(
			`{"subject":"s","text":"t","html":"h","calendar":{"method":"REQUEST","uid":"wedding-7@wedsync","sequence":9,"stamp":"2026-03-14T09:26:53Z","start":"2026-06-20T14:00:00Z","end":"2026-06-20T15:00:00Z","summary":"Wedding"}}`)}, time.Now())
		if err != nil || adaptertest.Property(call.Mail, "UID") != "wedding-7@wedsync" {
			t.Errorf("a stored delivery: %v, %+v", err, call)
		}
	}
}

func TestEmailAllDay(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	ev := adaptertest.SampleOf(t, "email", event.TypeBookingConfirmed)
	for _, c := range []struct{ start, end, from, to string }{
		{"2026-08-31", "", "20260831", "20260901"},
		{"2026-08-28", "2026-08-30", "20260828", "20260831"},
		{"2026-08-28", "2026-08-28T23:00:00+02:00", "20260828", "20260829"},
	} {
		m := adaptertest.MailOf(t, conn, adaptertest.WithPayload(t, ev, map[string]any{"ceremonyTime": c.start, "endTime": c.end}))
		if from, to := adaptertest.Property(m, "DTSTART;VALUE=DATE"), adaptertest.Property(m, "DTEND;VALUE=DATE"); from != c.from || to != c.to {
			t.Errorf("%s to %q is entered from %q to %q: %s", c.start, c.end, from, to, m.Calendar)
		}
	}
}

func TestEmailCancel(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	ev := adaptertest.SampleOf(t, "email", event.TypeWeddingCancelled)
	m := adaptertest.MailOf(t, conn, ev)
	if m.CalMethod != "CANCEL" || adaptertest.Property(m, "METHOD") != "CANCEL" || adaptertest.Property(m, "STATUS") != "CANCELLED" || adaptertest.Property(m, "UID") != "wedding-cpl_7Qm2x@wedsync" {
		t.Errorf("calendar %s", m.Calendar)
	}
	booking := adaptertest.SampleOf(t, "email", event.TypeBookingConfirmed)
	entered := adaptertest.Property(adaptertest.MailOf(t, conn, booking), "UID")
	booking.Type = event.TypeBookingCancelled
	if gone := adaptertest.MailOf(t, conn, booking); gone.CalMethod != "CANCEL" || adaptertest.Property(gone, "UID") != entered {
		t.Errorf("a cancelled booking does not withdraw what its confirmation entered: %s", gone.Calendar)
	}
	m = adaptertest.MailOf(t, conn, adaptertest.WithPayload(t, ev, map[string]any{"ceremonyTime": nil, "venue": nil}))
	if m.CalMethod != "CANCEL" || adaptertest.Property(m, "DTSTART") != "" {
		t.Errorf("calendar %s", m.Calendar)
	}
}

func TestEmailWithoutInvitation(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	guests := adaptertest.SampleOf(t, "email", event.TypeGuestCountChanged)
	if m := adaptertest.MailOf(t, conn, guests); m.Calendar != "" || m.CalMethod != "" {
		t.Errorf("a guest count carries %s", m.Calendar)
	}
	timeline := adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated)
	if m := adaptertest.MailOf(t, conn, adaptertest.WithPayload(t, timeline, map[string]any{"ceremonyTime": nil})); m.Calendar != "" {
		t.Errorf("a timeline without a time carries %s", m.Calendar)
	}
	nobody := *adaptertest.WithPayload(t, guests, map[string]any{"coupleId": nil})
	nobody.WeddingID = ""
	if m := adaptertest.MailOf(t, conn, &nobody); m.References != "" {
		t.Errorf("references %q", m.References)
	}
}

func TestEmailEncodeErrors(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	timeline := adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated)
	moved := adaptertest.SampleOf(t, "email", event.TypeWeddingDateChanged)
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, moved, map[string]any{"ceremonyTime": "in May"}), "ceremonyTime")
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, timeline, map[string]any{"ceremonyTime": "at four"}), "ceremonyTime")
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, timeline, map[string]any{"endTime": "late"}), "endTime")
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, timeline, map[string]any{"endTime": "2026-06-20T15:00:00+02:00"}), "endTime")
	adaptertest.EncodeError(t, conn, adaptertest.WithPayload(t, timeline, map[string]any{"sequence": "x"}), "sequence")
	nobody := *adaptertest.WithPayload(t, timeline, map[string]any{"coupleId": nil})
	nobody.WeddingID = ""
	adaptertest.EncodeError(t, conn, &nobody, "coupleId")
}

// TestEmailPreventsInjection fills every field with text that could break out of a header, HTML or a calendar.
func TestEmailPreventsInjection(t *testing.T) {
	t.Parallel()
	evil := "x\r\nBcc: all@example.com\r\n<script>alert(1)</script>;END:VEVENT,\u2028"
	in := event.Integration{Settings: json.RawMessage(`{"host":"h","from":"\"W;X:Y, \\\"Z\\\"\" <w@example.com>","to":"a@example.com"}`)}
	conn := adaptertest.Connect(t, "email", string(in.Settings), nil)
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated), map[string]any{
		"coupleName": evil, "venue": evil, "notes": evil, "schedule": []string{evil}, "reason": evil,
	})
	m := adaptertest.MailOf(t, conn, ev)
	if strings.ContainsAny(m.Subject, "\r\n") {
		t.Errorf("subject %q", m.Subject)
	}
	if strings.Contains(m.HTML, "<script>") {
		t.Errorf("HTML %s", m.HTML)
	}
	if n := strings.Count(m.Calendar, "\r\nEND:VEVENT\r\n"); n != 1 {
		t.Errorf("%d events end in %s", n, m.Calendar)
	}
	if got := adaptertest.Property(m, "ORGANIZER;CN=W X Y Z"); got != "mailto:w@example.com" {
		t.Errorf("organizer %q in %s", got, m.Calendar)
	}
	for line := range strings.SplitSeq(m.Calendar, "\r\n") {
		if len(line) > 75 {
			t.Errorf("a line of %d bytes: %s", len(line), line)
		}
	}
	odd := *ev
	odd.WeddingID = "<a b>"
	if m := adaptertest.MailOf(t, conn, &odd); strings.ContainsAny(m.References, "<> ") || !strings.HasPrefix(adaptertest.Property(m, "UID"), "wedding-") {
		t.Errorf("references %q, calendar %s", m.References, m.Calendar)
	}
}

// TestEmailAddresses checks addresses as people type them, and the resulting errors and warnings.
func TestEmailAddresses(t *testing.T) {
	t.Parallel()
	for to, want := range map[string]struct {
		address string
		warned  bool
	}{
		"zoe@bücher.example":           {"zoe@xn--bcher-kva.example", false},
		"zoë@Bücher.example":           {"zoë@xn--bcher-kva.example", false},
		"Office <Info@Studio.example>": {"Info@Studio.example", true},
		"info_2@studio_2.example":      {"info_2@studio_2.example", false},
	} {
		conn := adaptertest.Connect(t, "email", fmt.Sprintf(`{"host":"h","from":"info@studio.example","to":%q}`, to), nil)
		if got := conn.(contract.Multicaster).Recipients(); len(got) != 1 || got[0] != want.address {
			t.Errorf("%s is sent to %v, want %s", to, got, want.address)
		}
		if got := conn.(contract.Warner).Warnings(); len(got) == 1 != want.warned {
			t.Errorf("%s: warnings %v", to, got)
		}
	}
}

// OAuth sign-in requires an application and its credentials instead of a password.
func TestEmailSignIn(t *testing.T) {
	t.Parallel()
	a, err := contract.Lookup("email")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		settings string
		secrets  []string
		wrong    string
	}{
		{`"sign_in":"microsoft365","client_id":"c","tenant":"studio.example"`, []string{"client_secret"}, ""},
		{`"sign_in":"microsoft365","client_id":"c"`, []string{"refresh_token"}, ""},
		{`"sign_in":"microsoft365","client_id":"c"`, []string{"client_secret", "refresh_token"}, ""},
		{`"sign_in":"microsoft365","client_id":"c"`, []string{"client_secret"}, "settings.tenant"},
		{`"sign_in":"microsoft365"`, nil, "settings.client_id secrets.client_secret"},
		{`"sign_in":"google","client_id":"c"`, []string{"client_secret"}, "secrets.refresh_token"},
		{`"sign_in":"google","client_id":"c"`, []string{"client_secret", "refresh_token"}, ""},
		{`"sign_in":"facebook"`, nil, "settings.sign_in"},
	} {
		secrets := event.Secrets{}
		for _, name := range c.secrets {
			secrets[name] = []event.Secret{event.SecretOf("s")}
		}
		in := event.Integration{Settings: json.RawMessage(`{"host":"h","from":"a@b.example","to":"c@d.example",` + c.settings + `}`)}
		var wrong []string
		if _, err := a.Connect(in, secrets); err != nil {
			var settings *contract.SettingsError
			if !errors.As(err, &settings) {
				t.Fatal(err)
			}
			for _, p := range settings.Problems {
				wrong = append(wrong, p.Field)
			}
		}
		if got := strings.Join(wrong, " "); got != c.wrong {
			t.Errorf("%s with %v: wrong are %q, want %q", c.settings, c.secrets, got, c.wrong)
		}
	}
}

func TestEmailDate(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connected(t, "email")
	body, err := conn.Encode(adaptertest.SampleOf(t, "email", event.TypeGuestCountChanged))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Unix(1773480413, 0)
	call, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: body}, now)
	if err != nil || !call.Mail.Date.Equal(now) {
		t.Errorf("without the time of acceptance the date is %v, %v", call, err)
	}
}

// The password and the mail are sent only over TLS, and only to a trusted server.
func TestEmailOverSTARTTLS(t *testing.T) {
	t.Parallel()
	web := httptest.NewTLSServer(nil) // only for its certificate for 127.0.0.1
	defer web.Close()
	roots := x509.NewCertPool()
	roots.AddCert(web.Certificate())
	sim, err := vendors.StartEmail(t.Context(), vendors.Config{Certificate: &web.TLS.Certificates[0]})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = sim.Close() }()
	in, secrets := sim.Integration("int_1")
	send := func(in event.Integration, roots *x509.CertPool) (contract.Verdict, *event.Answer) {
		conn := adaptertest.Connect(t, "email", string(in.Settings), secrets)
		ev := adaptertest.SampleOf(t, "email", "timeline.updated")
		body, err := conn.Encode(ev)
		if err != nil {
			t.Fatal(err)
		}
		d := &event.Delivery{ID: event.DeliveryID(ev.Channel, ev.ID, in.ID), EventID: ev.ID, AcceptedAt: ev.AcceptedAt, Body: body}
		call, err := conn.Call(d, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		sender := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}), RootCAs: roots})
		defer sender.Close()
		answer := sender.Do(t.Context(), call)
		return conn.Classify(d, answer), answer
	}
	if v, answer := send(in, nil); v.Kind == contract.KindDelivered || delivery.Reason(answer.Err) != delivery.ReasonTLS {
		t.Errorf("to a server that is not trusted: %+v, %v", v, answer.Err)
	}
	if v, answer := send(adaptertest.WithSetting(in, "tls", "none"), roots); v.Kind == contract.KindDelivered {
		t.Errorf("in the clear: %+v, %v", v, answer.Err)
	}
	if got := len(sim.Received()); got != 0 {
		t.Fatalf("the server took %d mails before TLS", got)
	}
	if v, answer := send(in, roots); v.Kind != contract.KindDelivered {
		t.Errorf("over TLS: %+v, %v", v, answer.Err)
	}
	if got := len(sim.Received()); got != 1 {
		t.Errorf("the server took %d mails, want 1", got)
	}
}

func TestEmailCredentials(t *testing.T) {
	t.Parallel()
	settings, _ := adaptertest.ValidConfig("email")
	in := adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, "username", "me")
	if got, _ := adaptertest.Problems(t, "email", string(in.Settings), nil); !slices.Equal(got, []string{"secrets.password"}) {
		t.Errorf("a user name alone: problems %v", got)
	}
	for _, port := range []any{25, "465"} {
		in := adaptertest.WithSetting(event.Integration{Settings: json.RawMessage(settings)}, "port", port)
		if got, text := adaptertest.Problems(t, "email", string(in.Settings), nil); got != nil {
			t.Errorf("port %v: %s", port, text)
		}
	}
}

package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/export/sheet"
	"github.com/wedsync/wedsync/loadtest/imaptest"
)

func TestPreflightAndConfirmations(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.expect("", "preflight", exitOK, "no upcoming weddings")
	day := o.node.Now().UTC().AddDate(0, 0, 3)
	_, err1 := o.PatchWedding(t.Context(), "w1", api.WeddingChanges{Couple: "Ida & Ben", Start: day.Format(time.DateOnly) + "T15:00:00Z"}, api.PatchOptions{})
	_, err2 := o.SetParticipant(t.Context(), "w1", api.Participant{ID: "42", Name: "=Rosa", Phone: "+49 171 555"})
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	o.expect("", "preflight", exitFailed, day.Format("Monday 2 January")+": 1 wedding, 0 of 1 person confirmed 15:00 Ida & Ben (w1): 0 of 1 confirmed",
		"unreachable =Rosa (42): Has no contact method. Add an address, or call +49 171 555", "found 1 problem")
	o.expect("", "preflight --csv", exitFailed, "planned,unreachable,'=Rosa,42,,'+49 171 555,")
	o.expect("", "preflight --json --publish", exitFailed, `"eventId": "preflight_`, "no mapping sends")
	o.expect("", "preflight --days 1", exitOK, "no upcoming weddings")
	o.expect("", "preflight --days 91", exitUsage, "between 0 and 90")

	o.expect("", "weddings ask w1 42", exitFailed, "no working contact method")
	o.expect("", "weddings ask w1 42 --to rosa@flowers.example", exitFailed, "portal.accounts")
	o.expect("", "weddings confirm w1 42 --if-version 0", exitFailed, "has changed")
	o.expect("", "weddings confirm w1 42 --declined --comment flu", exitOK, "=Rosa: declined by phone")
	o.expect("", "weddings show w1", exitOK, "42 participant =Rosa declined - - by phone: flu")
	o.expect("", "weddings confirm w1 42", exitOK, "confirmed by phone")
	o.expect("", "preflight", exitOK, "1 of 1 person confirmed")

	p, err1 := o.Preflight(t.Context(), 7)
	published, err2 := o.PublishPreflight(t.Context(), 7)
	history, err := o.WeddingHistory(t.Context(), "w1")
	if err := errors.Join(err, err1, err2); err != nil || p.Dates[0].Confirmed != 1 || published.EventID == "" || len(history) == 0 {
		t.Errorf("%+v %+v %+v: %v", p, published, history, err)
	}
	if got := wedsyncWith(t.Context(), nil, strings.NewReader(""), "preflight", "--addr", o.node.URL()+"/nothing", "--data", o.node.Config().Data); got.code != exitUnchecked {
		t.Errorf("with a wrong address: %+v", got)
	}
}

func TestPreflightSaysThatRepliesMayBeMissing(t *testing.T) {
	t.Parallel()
	server := imaptest.Start(t, "pia@planner.test", "right")
	o := newWeddingOffice(t, func(c *node.Config) { c.Portal.Accounts = []string{"mail"} })
	connect := func(imapHost string) {
		const format = `{"host":%q,"port":%d,"from":%[3]q,"to":%[3]q,"imap_host":%[4]q,"imap_port":%[2]d,"imap_tls":"none"}`
		in := event.Integration{ID: "mail", Vendor: "email", Settings: fmt.Appendf(nil, format, server.Host, server.Port, server.User, imapHost)}
		_, err := o.node.Registry.Put(t.Context(), in)
		if err := errors.Join(err, o.node.Registry.SetSecrets(t.Context(), in.ID, map[string]event.Secret{"imap_password": event.SecretOf("wrong")})); err != nil {
			t.Fatal(err)
		}
	}
	connect("")
	o.expect("", "preflight", exitOK, "Your mailbox is not connected")
	connect(server.Host)
	if trip, err := o.node.System.TestMailbox(t.Context(), "mail"); err != nil || trip.Result != "refused" {
		t.Fatal(trip, err)
	}
	o.expect("", "preflight", exitFailed, "does not let wedsync sign in", "the mailbox of mail is not being read")
}

func TestSpreadsheetText(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"=1+1": "'=1+1", "\t@SUM(A1)": "' @SUM(A1)", "-2": "'-2", "a;=1": "a;'=1", "a\n=1": "a =1", "Anne-Marie; 2+2": "Anne-Marie; 2+2", "": "",
	} {
		if got := sheet.Text(cli.Plain(text)); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

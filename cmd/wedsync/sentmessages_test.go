package main

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestADeliveryShowsItsMessageToThoseWhoMayReadTheWedding(t *testing.T) {
	t.Parallel()
	dsn := newDatabase(t)
	o := newWeddingOffice(t, clickHouseTime, func(c *node.Config) { c.ClickHouse.DSN = dsn })
	waitComponent(t, o.node.URL(), "clickhouse", "")
	rows := rowsIn(t, dsn)
	mails := o.withMail()
	o.has(o.send("", "PATCH", "/api/settings", `{"url":"https://sync.example.com/"}`))
	o.has(o.send("", "PATCH", "/api/weddings/w1", `{"couple":"Ida & Bo","start":"YEAR-06-19T15:00:00+02:00","place":"Old Mill"}`))
	o.has(o.send("", "PUT", "/api/weddings/w1/participants/rosa", `{"email":"rosa@example.com"}`))
	o.has(o.send("", "PUT", "/api/weddings/w1/participants/max", `{"email":"max@example.com"}`))
	wantRecipients := func(want string) {
		t.Helper()
		testkit.EventuallyEqual(t, "the recipients of the stored messages", want, func() string { return rows("SELECT DISTINCT recipient FROM messages") })
	}
	wantRecipients("('max@example.com') ('rosa@example.com')")
	id := regexp.MustCompile(`dlv_\w+`).FindString(rows("SELECT delivery_id FROM messages WHERE recipient = 'rosa@example.com'"))
	var delivery deliveries.Traced
	testkit.Eventually(t, "the delivery's outcome and its attempt", func() (string, bool) {
		got := o.send("", "GET", "/api/deliveries/"+id, "")
		return got, json.Unmarshal([]byte(got), &delivery) == nil && len(delivery.Ends) > 0 && len(delivery.Messages) > 0
	})
	sent := delivery.Messages[0]
	if mail := <-mails; !sent.Accepted || !strings.Contains(strings.ReplaceAll(mail, "\r\n ", " "), "Subject: "+sent.Subject+"\r\n") {
		t.Errorf("the delivery has %+v, but this arrived:\n%s", sent, mail)
	}
	o.has(sent.Text, "Old Mill", "Please confirm: [link]")

	for key, want := range map[string]bool{
		`"scopes":["deliveries:read","weddings:read"]`:                                        true,
		`"scopes":["deliveries:read"]`:                                                        false,
		`"scopes":["deliveries:read","weddings:read"],"owner":{"supplierId":"rosa"}`:          true,
		`"scopes":["deliveries:read","weddings:read"],"owner":{"supplierId":"max"}`:           false,
		`"scopes":["deliveries:read","weddings:read"],"channels":["supplier:dashboard:rosa"]`: false,
	} {
		made := regexp.MustCompile(`wsk_[\w-]+`).FindString(o.send("", "POST", "/api/keys", `{"name":"reader",`+key+`}`))
		if got := o.send(made, "GET", "/api/deliveries/"+id, ""); strings.Contains(got, "Old Mill") != want {
			t.Errorf("a key with %s gets %s", key, got)
		}
	}

	o.expect("", "deliveries show "+id, 0, sent.Subject, "Old Mill")
	o.expect("", "export-data --person rosa@example.com", 0, "Please confirm: [link]")
	o.expect("", "erase --yes --person rosa@example.com", 0)
	wantRecipients("('max@example.com')")
	o.expect("", "erase --yes w1", 0)
	wantRecipients("")
}

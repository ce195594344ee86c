package main

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

const notificationRules = `integrations:
  - id: agency-whatsapp
    vendor: whatsapp
    settings: {phone_number_id: "106540352242922", to: "+33612345678"}
    secrets: {access_token: EAAG-the-token}
  - id: agency-slack
    vendor: slack
    settings: {channel: C024BE91L}
    secrets: {bot_token: xoxb-the-token}
  - id: agency-mail
    vendor: email
    settings: {host: smtp.example.com, from: Weddings <weddings@example.com>, to: office@example.com}
mappings:
  - id: couples
    pattern: couple:updates:{coupleId}
    types: [timeline.updated, guest_count.changed, wedding.date_changed, wedding.cancelled]
    targets:
      - integration: agency-whatsapp
        recipients: ["+33612345678", "+33687654321"]
        types: [timeline.updated, wedding.date_changed, wedding.cancelled]
        quietHours: {from: "22:00", to: "07:00", timeZone: Europe/Paris}
        critical: [wedding.cancelled]
      - category: email-service
        recipients: [amelie@example.com, Jonas <jonas@example.com>]
        digest: {window: 15m}
        critical: [wedding.cancelled, wedding.date_changed]
      - integration: agency-slack
`

// A target's rules appear when its mapping is shown, listed and exported.
func TestNotificationRulesAreShownAndExported(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(notificationRules))
	if out := d.do("integrations", "preview", "agency-whatsapp", "couple:updates:7", "timeline.updated", `{"coupleId":"7"}`); out == "" {
		t.Error("the preview is empty")
	}
	var m event.Mapping
	d.read(&m, "mappings", "show", "couples")
	wa, mail := m.Targets[0], m.Targets[1]
	if len(wa.Recipients) != 2 || wa.QuietHours.From != "22:00" || wa.Critical[0] != "wedding.cancelled" || len(wa.Types) != 3 || mail.Digest == nil || len(mail.Critical) != 2 {
		t.Errorf("the node has %+v", m)
	}
	if out := d.do("mappings"); !strings.Contains(out, "agency-whatsapp (2 recipients, quiet hours) email-service (2 recipients, digest) agency-slack") {
		t.Errorf("listed as\n%s", out)
	}
	if again := d.plan(d.manifest(d.do("export")), "--prune")["mapping couples"]; again.Action != actionUnchanged {
		t.Errorf("exported and applied again: %+v", again)
	}
	bare := d.manifest(strings.ReplaceAll(notificationRules, `"+33687654321"`, "+33687654321"))
	if again := d.plan(bare)["mapping couples"]; again.Action != actionUnchanged {
		t.Errorf("a number without quotes: %+v", again)
	}
}

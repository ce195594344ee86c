package node_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/gcal"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
)

func TestThirdPartiesCannotPublishSystemTypes(t *testing.T) {
	t.Parallel()
	const channel = "supplier:dashboard:cake"
	product := openAgency(t)
	keys := []agency{product.asSupplier("cake"), product.withKey("channels:publish", `,"channels":["`+channel+`"]`)}
	for _, name := range []string{
		event.ParticipantChanged, event.WeddingDeclined, event.WeddingReminder, event.WeddingChanged, event.WeddingErased, event.OutageEnded,
		event.IncidentEnded, event.TypeAddressCode, event.TypeTeamInvitation, event.TypeWeddingLinks, gcal.TypeErased,
	} {
		wantRefused := func(status int, text string) {
			t.Helper()
			if status < 400 || !strings.Contains(text, name+" is reserved") {
				t.Errorf("%s: %d %s", name, status, text)
			}
		}
		for _, key := range keys {
			wantRefused(key.try("POST /api/channels/"+channel+"/publish", `{"type":%q,"payload":{}}`, name))
			wantRefused(key.try("POST /api/events", `{"channels":[%q],"type":%q,"payload":{}}`, channel, name))
		}
		wantRefused(product.try("POST /api/integrations", `{"vendor":"supplier-dashboards","everybody":true,"settings":{"channel":%q,"type":%q}}`, channel, name))
		for _, source := range []string{"client:kim", event.WebhookSource + "crm"} {
			_, err := product.Ingest.Publish(t.Context(), ingest.Draft{Channel: channel, Type: name, Payload: []byte(`{}`), Source: source})
			if err == nil || !strings.Contains(err.Error(), "is reserved") {
				t.Errorf("%s from %s: %v", name, source, err)
			}
		}
	}
	keys[0].emit(channel, "wedding.tasted", 0, "")
	product.emit(channel, event.WeddingConfirmed, 0, "")
	if n := len(product.events(channel)); n != 2 {
		t.Errorf("the channel has %d events, want the supplier's own type and the product's event", n)
	}
}

func TestAnOwnerForwardsSystemEventsOnlyUnchanged(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	rose := product.withKey("weddings:read weddings:write integrations:write mappings:write", `,"owner":{"agencyId":"rose"},"channels":["board:rose:*"]`)
	cases := []struct {
		channel, newType, fields string
		want                     int
	}{
		{"board:rose:copy", "", "", 1},
		{"board:rose:forged", "", `"weddingId":"'l1'"`, 0},
		{"board:rose:renamed", "board.summary", `"title":"'Today'"`, 1},
	}
	for _, c := range cases {
		id := rose.call("POST /api/integrations", `{"vendor":"project-management","settings":{"channel":%q,"type":%q}}`, c.channel, c.newType).ID
		rose.call("POST /api/mappings", `{"pattern":"wedsync:planner:agency:rose:*","fields":{%s},"targets":[{"integration":%q}]}`, c.fields, id)
	}
	rose.wantStatus(http.StatusOK, "", "POST /api/preflight", `{}`)
	product.flush()
	for _, c := range cases {
		if n := len(product.events(c.channel)); n != c.want {
			t.Errorf("%s has %d events, want %d", c.channel, n, c.want)
		}
	}
}

package upgrade_test

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// connectSupplier sends the events on a supplier's channel to a simulator. The integration and the mapping have the supplier's ID.
func (s *fixture) connectSupplier(ctx context.Context, id string, v vendors.Vendor, changes map[string]any) {
	s.t.Helper()
	in, secrets := v.Integration(id)
	in.Owner, in.Limits.ParkLimit = map[string]string{"supplierId": id}, event.Duration(parkLimit)
	var settings map[string]any
	err := json.Unmarshal(in.Settings, &settings)
	if err == nil {
		maps.Copy(settings, changes)
		in.Settings, _ = json.Marshal(settings) // cannot fail: the values are JSON's own
		err = s.API.Connect(ctx, in, secrets)
	}
	if err == nil {
		err = s.API.Map(ctx, event.Mapping{ID: id, Pattern: "supplier:dashboard:" + id, Targets: []event.Target{{Integration: id}}})
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *fixture) connectMailbox(ctx context.Context, id string) {
	s.t.Helper()
	s.connectSupplier(ctx, id, s.sims.Email, map[string]any{"to": id + "@suppliers.test"})
}

// chatType tells a chat's messages from the other requests to the simulator of any system.
const chatType = "chat.posted"

func (s *fixture) connectChat(ctx context.Context, id string) {
	s.t.Helper()
	s.connectSupplier(ctx, id, s.sims.AnySystem, map[string]any{
		"body": `{"type": "` + chatType + `", "timestamp": "2091-01-01T00:00:00Z", "id": id, "channel": "general", "data": {"text": message.text}}`,
	})
}

// takenWith counts the requests that a simulator has accepted and that contain a text: either the chats' messages, or the others.
func takenWith(v vendors.Vendor, chats bool, text string) (n int) {
	for _, r := range v.Received() {
		body := string(r.Body)
		if r.Taken && strings.Contains(body, chatType) == chats && strings.Contains(body, text) {
			n++
		}
	}
	return n
}

func (s *fixture) chatsWith(text string) int { return takenWith(s.sims.AnySystem, true, text) }

func (s *fixture) awaitChat(text string) {
	s.t.Helper()
	testkit.Eventually(s.t, "a message in the chat with "+text, func() (int, bool) { return s.chatsWith(""), s.chatsWith(text) > 0 })
}

// chatWedding has a participant who reads a chat.
const chatWedding = "fjell"

// storeChat introduces a wedding in a supplier's chat, and routes the product's own type with a message to the participants.
func (s *fixture) storeChat(ctx context.Context) {
	s.t.Helper()
	s.connectChat(ctx, "caller")
	s.send(ctx,
		request{http.MethodPut, "/api/event-types/menu.chosen", `{"message":{"subject":"'Menu'","text":"'Main course: ' + payload.main"}}`},
		request{http.MethodPut, "/api/mappings/menus", `{"pattern":"menu:*","targets":[{"participants":true}]}`},
		request{http.MethodPatch, "/api/weddings/" + chatWedding, `{"couple":"Eir & Odd","start":"2091-08-18T14:00:00Z","place":"Seter"}`},
		request{http.MethodPut, "/api/weddings/" + chatWedding + "/participants/caller?notify=true", `{}`})
	s.awaitChat("Seter")
	s.row(ctx, chatWedding, "caller", func(r messaging.Row) bool { return r.State == tracking.Delivered })
}

// checkChat checks that the chat continues from what the release has sent, and gets nothing else.
func (s *fixture) checkChat(ctx context.Context) {
	s.t.Helper()
	s.call(ctx, http.MethodPatch, "/api/weddings/"+chatWedding, `{"place":"Stabbur"}`)
	s.awaitChat("Stabbur (was Seter)")
	s.call(ctx, http.MethodPost, "/api/channels/menu:1/publish", `{"type":"menu.chosen","payload":{"coupleId":"`+chatWedding+`","main":"Risotto"}}`)
	s.awaitChat("Main course: Risotto")
	if n := s.chatsWith(""); n != 2 {
		s.t.Errorf("the chat got %d messages, want 2", n)
	}
}

package upgrade_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// This file stores what only the default settings of release 1.7 allow.

const (
	strayWedding     = "c71" // an RSVP has set its guest count, and a guest its room
	outdatedWedding  = "c72" // has moved without the knowledge of outdatedSupplier
	outdatedSupplier = "florist72"
)

// storeStrictReport changes a wedding with an undeclared type of event, and with a token that has no weddingViewer.
func (s *fixture) storeStrictReport(ctx context.Context) {
	s.t.Helper()
	const channel = "couple:updates:" + strayWedding
	s.call(ctx, http.MethodPatch, "/api/weddings/"+strayWedding, `{"couple":"Ada & Bo","start":"2091-08-04T14:00:00Z","place":"Granary","guestCount":120}`)
	s.call(ctx, http.MethodPost, "/api/channels/"+channel+"/publish", `{"type":"rsvp.received","payload":{"guestCount":2}}`)

	key, err := os.ReadFile(filepath.Join(s.cfg.Dir, "ws.key"))
	if err != nil {
		s.t.Fatal(err)
	}
	claims := jwt.MapClaims{"sub": "guest", "exp": time.Now().Add(time.Hour).Unix(), "channels": []string{channel}, "publish": []string{"chat:lobby"}}
	token, _ := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(strings.TrimSpace(string(key)))) // any key signs
	guest, err := wsclient.Dial(ctx, s.WebSocketURL(), token)
	if err != nil {
		s.t.Fatal(err)
	}
	defer guest.Close()
	update := wsclient.Event{Type: "timeline.updated", Payload: []byte(`{"coupleId":"` + strayWedding + `","room":"Hayloft"}`)}
	if err := guest.Publish(ctx, "chat:lobby", update); err != nil {
		s.t.Fatal(err)
	}
	s.await(ctx, "/api/weddings/"+strayWedding, `"guestCount":2`, "Hayloft")
	s.await(ctx, "/api/strict-report", `"reason":"type"`, `"reason":"token"`)
}

// storeOutdatedSupplier books a supplier who has a contact, and moves the wedding on the couple's channel.
func (s *fixture) storeOutdatedSupplier(ctx context.Context) {
	s.t.Helper()
	account, secrets := s.sims.Email.Integration("post")
	if err := s.api.Connect(ctx, account, secrets); err != nil {
		s.t.Fatal(err)
	}
	s.send(ctx,
		request{http.MethodPatch, "/api/settings", `{"accounts":["post"]}`},
		request{http.MethodPost, "/api/contacts", `{"owner":{"supplierId":"` + outdatedSupplier + `"},"name":"Rosa","addresses":[{"address":"` + outdatedSupplier + `@suppliers.test"}]}`},
		request{http.MethodPatch, "/api/weddings/" + outdatedWedding, `{"couple":"Cem & Dia","start":"2091-08-11T14:00:00Z","place":"Old Mill"}`},
		request{http.MethodPost, "/api/channels/supplier:dashboard:" + outdatedSupplier + "/publish", `{"type":"booking.confirmed",
			"payload":{"coupleId":"` + outdatedWedding + `","ceremonyTime":"2091-08-11T14:00:00Z","venue":"Old Mill"}}`})
	s.awaitMail(outdatedSupplier, "Old Mill")
	s.row(ctx, outdatedWedding, outdatedSupplier, func(r messaging.Row) bool { return r.State == tracking.Delivered })
	s.call(ctx, http.MethodPost, "/api/channels/couple:updates:"+outdatedWedding+"/publish", `{"type":"timeline.updated","payload":{"venue":"Lighthouse"}}`)
	s.row(ctx, outdatedWedding, outdatedSupplier, func(r messaging.Row) bool { return r.State == tracking.NotNotified })
}

// checkOutdatedSupplier checks that the upgrade has neither sent nor queued a message for the supplier.
func (s *fixture) checkOutdatedSupplier(ctx context.Context) {
	s.t.Helper()
	s.routed(ctx)
	s.row(ctx, outdatedWedding, outdatedSupplier, func(r messaging.Row) bool {
		return r.State == tracking.NotNotified && r.Delivered["place"] == "Old Mill"
	})
	if n := s.mailsWith(outdatedSupplier, ""); n > 0 {
		s.t.Errorf("the upgrade has sent %d mails to %s", n, outdatedSupplier)
	}
}

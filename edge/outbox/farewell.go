package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"time"
)

const (
	removeContact = "remove_contact"
	// maxFarewellWait limits the time that a mirrored contact's removal waits for the supplier's last messages; if exceeded: it is removed.
	maxFarewellWait = 24 * time.Hour
)

// farewell is the postponed removal of a contact. It would take the addresses at which the supplier has yet to hear that a booking has ended.
type farewell struct {
	began   time.Time // the wait
	checkAt time.Time
	// sent is the result of the last check. Two in a row must find no message, because one that is being enqueued shows nowhere.
	sent bool
}

// awaitsFarewell reports whether a change removes a contact that is still needed, and postpones it if so.
func (s *session) awaitsFarewell(ctx context.Context, c change) (bool, error) {
	rows := c.pending()
	if c.tables == "" || len(rows) == 0 {
		return false, nil
	}
	last := rows[len(rows)-1]
	before := s.farewells[*last.Change]
	if time.Now().Before(before.checkAt) {
		return true, nil
	}
	for _, r := range rows {
		delete(s.farewells, *r.Change)
	}
	w, _ := last.write() // an invalid row removes nothing
	began := cmp.Or(before.began, last.pendingSince())
	waited := time.Since(began)
	removesContact := w.Operation == removeContact || c.lacksContact()
	timedOut := waited > maxFarewellWait && !before.checkAt.IsZero()
	if !removesContact || timedOut {
		return false, nil
	}
	needed, err := s.needsContact(ctx, string(w.ID))
	if err != nil || !needed && before.sent {
		return false, err
	}
	pause := time.Second / 2
	if needed {
		pause = min(max(waited/10, pause), time.Minute)
	}
	for _, r := range rows {
		s.farewells[*r.Change] = farewell{began: began, checkAt: time.Now().Add(pause), sent: !needed}
	}
	return true, nil
}

// lacksContact reports whether a change is about a contact that the product's tables no longer have.
func (c change) lacksContact() bool {
	var tables []struct {
		Rows     []json.RawMessage
		Obstacle string
	}
	if !strings.HasPrefix(c.subject, contactPrefix) || json.Unmarshal([]byte(c.tables), &tables) != nil {
		return false
	}
	for _, t := range tables {
		if len(t.Rows) > 0 || t.Obstacle != "" {
			return false
		}
	}
	return true
}

// AwaitMessages waits until two checks in a row find no pending message to a supplier. Later rows wait too, so it gives up after five seconds.
func (r *Reader) AwaitMessages(ctx context.Context, supplier string) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	ticker := time.NewTicker(200 * time.Millisecond)
	defer ticker.Stop()
	for idleChecks := 0; idleChecks < 2; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		idleChecks++
		if pending, err := r.cfg.HasMessages(ctx, supplier); pending || err != nil {
			idleChecks = 0
		}
	}
}

// needsContact reports whether a supplier has unsent messages, or whether a pending row may cause one.
func (s *session) needsContact(ctx context.Context, supplier string) (bool, error) {
	removals, err := s.table.oldest(ctx, 1,
		`event ->> 'operation' = 'remove_wedding' OR event ->> 'operation' = 'remove_participant' AND event ->> 'id' = $4
		OR (event ->> 'operation' = 'check' OR event -> 'waiting' IS NOT NULL) AND event ->> 'wedding' IS NOT NULL`, supplier)
	if err != nil || len(removals) > 0 {
		return true, err
	}
	return s.cfg.HasMessages(ctx, supplier)
}

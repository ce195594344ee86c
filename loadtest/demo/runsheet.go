package demo

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/mail"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// The wedding that has a run sheet, and its photographer. It is not Amélie's, because the items would follow each of her date
// changes, and add messages to the scenes that count them.
const (
	itemizedWedding = "/api/weddings/cpl_4Kd9n"
	photographer    = "photographer"
	herDashboard    = "supplier:dashboard:" + photographer
)

// ownTime moves a ceremony, and checks that the photographer's mail and invitation have her own time.
func (s *stage) ownTime(ctx context.Context) error {
	in, secrets, err := s.mailbox(supplier{photographer, "Pia"})
	if err != nil {
		return err
	}
	in.Limits.Unpaced = true
	mails := event.Mapping{ID: photographer, Pattern: "supplier:dashboard:{supplierId}", Types: []string{"timeline.updated"}, Targets: []event.Target{{Integration: in.ID}}}
	if err := errors.Join(s.cfg.Node.Connect(ctx, in, secrets), s.cfg.Node.Map(ctx, mails)); err != nil {
		return err
	}
	year := time.Now().Year() + 1 // nobody is notified about a wedding that is over
	booked := wsclient.Event{ID: "demo-items-1", Type: "timeline.updated", Payload: json.RawMessage(fmt.Sprintf(
		`{"coupleId":"cpl_4Kd9n","coupleName":"Noor & Ivo","venue":"Old Mill","ceremonyTime":"%d-06-26T15:00:00+02:00"}`, year))}
	changes := []struct{ story, method, path, items string }{
		{"", http.MethodPost, "/api/channels/" + herDashboard + "/publish", ""},
		{
			"At Noor & Ivo's wedding, Pia the photographer starts 90 minutes before the ceremony", http.MethodPatch, itemizedWedding + "/schedule",
			`{"first-look":{"title":"First look","after":"ceremony","offset":-90,"duration":45,"participants":["` + photographer + `"]}}`,
		},
		{"The planner moves that ceremony from 15:00 to 16:00 too", http.MethodPatch, itemizedWedding + "/schedule", `{"ceremony":{"title":"Ceremony","time":"16:00"}}`},
	}
	var got []vendors.Receipt
	for i, c := range changes {
		var body any = booked
		if c.items != "" {
			s.story.begin("%s", c.story)
			body = map[string]json.RawMessage{"items": json.RawMessage(c.items)}
		}
		if err := s.cfg.Node.Call(ctx, c.method, c.path, body, nil); err != nil {
			return err
		}
		events, err := s.events.await(ctx, "the change is published", i+1, func(e event.Event) bool { return e.Channel == herDashboard })
		if err != nil {
			return err
		}
		if got, err = s.delivered(ctx, "email", in.ID, events[i].ID); err != nil {
			return err
		}
		if err := s.awaitRecorded(ctx); err != nil {
			return err
		}
	}
	if err := s.checkOwnTime(got[0], time.Date(year, time.June, 26, 12, 30, 0, 0, time.UTC)); err != nil {
		return err
	}
	return s.answer(ctx, got[0], "confirm") // or else she would be reminded
}

// awaitRecorded waits until the wedding knows that the photographer has had her mail. The next one compares her times with it.
func (s *stage) awaitRecorded(ctx context.Context) error {
	return poll(ctx, func(ctx context.Context) (bool, error) {
		var rows struct{ Items []row }
		err := s.cfg.Node.Call(ctx, http.MethodGet, itemizedWedding+"/recipients", nil, &rows)
		return len(rows.Items) == 1 && rows.Items[0].State == "delivered", err
	})
}

func (s *stage) checkOwnTime(r vendors.Receipt, start time.Time) error {
	const want = "your first look is now 14:30 (was 13:30)"
	message, err := mail.ReadMessage(bytes.NewReader(r.Body))
	if err != nil {
		return fmt.Errorf("the photographer's mail: %w", err)
	}
	subject, err := new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject"))
	if err != nil || !strings.Contains(subject, want) {
		return fmt.Errorf("the photographer's mail has the subject %q, want %q in it", message.Header.Get("Subject"), want)
	}
	s.story.step("Pia's mail leads with her own time: %q", subject)
	if invitation, _ := vendors.InvitationOf(r); !invitation.Start.Equal(start) {
		return fmt.Errorf("the photographer's invitation starts at %s, want %s", invitation.Start, start)
	}
	s.story.step("Her invitation starts at 14:30, when she does")
	return nil
}

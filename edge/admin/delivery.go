package admin

import (
	"net/url"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// deliveryURL returns the URL of a delivery's page.
func deliveryURL(id string) string { return "/admin/delivery/" + url.PathEscape(id) }

// deliveryView is the view model of a delivery, with its attempts and its rebuilt request.
type deliveryView struct {
	api.Delivered
	first  analytics.AttemptRow // source of the fields that all attempts share
	sent   previewView
	name   string // the integration's name
	couple coupleRef
}

func (a *Admin) delivery(v *visit) (screen, error) {
	found, err := v.Delivery(v.Context(), v.PathValue("id"))
	if err != nil {
		return screen{}, err
	}
	d := deliveryView{Delivered: found}
	switch {
	case len(found.Attempts) > 0:
		d.first = found.Attempts[0]
	case len(found.Ends) > 0:
		end := found.Ends[0]
		d.first = analytics.AttemptRow{
			EventID: end.EventID, EventType: end.EventType, Channel: end.Channel, Integration: end.Integration, Vendor: end.Vendor,
		}
	}
	if len(found.Ends) > 0 {
		d.couple = v.couple(found.Ends[0].WeddingID, found.Ends[0].Integration)
	}
	d.sent, d.name = v.sent(&d.first), nameOrID(v.titles(), d.first.Integration)
	return screen{title: d.first.EventType, body: deliveryBody(v, &d)}, nil
}

// lookBack is how many of a channel's latest events are searched for a delivery's event.
const lookBack = 1000

// sent finds a delivery's event and rebuilds the request with the current settings.
func (v *visit) sent(first *analytics.AttemptRow) previewView {
	if !v.mayPreview() {
		return previewView{why: notPreviewed}
	}
	events, err := v.History(v.Context(), first.Channel, lookBack)
	if err != nil {
		return previewView{why: problem.Of(err).Detail}
	}
	if at := indexOfEvent(events, first.EventID); at >= 0 {
		return v.previewOf(first.Integration, first.Channel, events[at].Seq)
	}
	return previewView{why: "The request cannot be shown, because the event is no longer in the channel's recent history."}
}

package portal

import (
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

// attemptsShown limits the attempts on a page. An outage of some days has hundreds.
const attemptsShown = 20

// trace is an update to one of the guest's systems, with its request and its attempts.
type trace struct {
	update
	system, channel string
	attempts        []event.Attempt // oldest first
	partial         bool            // the recorded attempts cannot be read
	resendable      bool
	request         *routing.PreviewRequest // nil if it cannot be rebuilt
	body            string                  // of its dead letter, in place of request
}

// showAttempts shows one update. The calls to addresses are not the guest's, because they go through the planner's accounts.
func (p *Portal) showAttempts(v *visit) (http.Handler, error) {
	t, err := v.trace(v.PathValue("id"))
	if err != nil {
		return nil, err
	}
	in, err := v.Integrations.Get(v.Context(), integrations.Ref{ID: t.system})
	if err != nil || !isSystem(&in) {
		return nil, problem.New(problem.DeliveryUnknown, "delivery %.80q was not sent to one of the guest's systems", v.PathValue("id"))
	}
	t.to, t.toSystem = v.systemName(&in), true
	t.resendable = t.outcome == event.Delivered && in.IsSystem()
	if rebuilt, err := v.Integrations.Rebuild(v.Context(), t.system, t.channel, t.event, t.id); err == nil { // the page says if there is none
		t.request = rebuilt.Request
	}
	if t.request == nil && t.letter > 0 {
		if l, err := v.Deliveries.DeadLetter(v.Context(), deliveries.DeadRef{Seq: t.letter}); err == nil {
			t.body = input.Indent(string(l.Letter.Delivery.Body))
		}
	}
	return v.show(http.StatusOK, v.topicName(t.kind), sentPath, attemptsPage(v, &t)), nil
}

// trace finds a delivery. The log has the pending and the failed ones, even before they are recorded or without ClickHouse.
// The result is zero if the guest has no such delivery.
func (v *visit) trace(id string) (t trace, _ error) {
	letters, err := v.failed("")
	if err != nil {
		return t, err
	}
	found, err := v.Deliveries.Get(v.Context(), deliveries.Ref{ID: id})
	if t.partial = err != nil && isMissing(err); t.partial {
		waiting, _ := op.Items(v.Deliveries.FindWaiting(v.Context(), deliveries.WaitingFilter{Limit: sentShown}))
		if at := slices.IndexFunc(waiting, func(w deliveries.WaitingDelivery) bool { return w.ID == id }); at >= 0 {
			found.Waiting = &waiting[at]
		}
	} else if err != nil && problem.Of(err).Code != problem.DeliveryUnknown {
		return t, err
	}
	for _, a := range found.Attempts {
		t.attempts = append(t.attempts, event.Attempt{StartedAt: a.StartedAt, Status: a.Status, Verdict: a.Verdict, Detail: a.Detail, Destination: a.Destination})
	}
	switch at := slices.IndexFunc(letters, func(l deliveries.BuriedLetter) bool { return l.Letter.Delivery.ID == id }); {
	case at >= 0:
		l := &letters[at].Letter
		t.update, t.system, t.channel = failedUpdate(&letters[at]), l.Delivery.Integration, l.Delivery.Channel
		if len(l.Attempts) > len(t.attempts) {
			t.attempts, t.partial = l.Attempts, false
		}
	case found.Waiting != nil:
		t.update, t.system, t.channel = pendingUpdate(found.Waiting), found.Waiting.Integration, found.Waiting.Channel
	case len(found.Ends) > 0:
		t.update, t.system, t.channel = v.finishedUpdate(&found.Ends[0], nil), found.Ends[0].Integration, found.Ends[0].Channel
	}
	return t, nil
}

// requestText returns the headers and the body of a request.
func requestText(r *routing.PreviewRequest) string {
	var b strings.Builder
	_ = http.Header(r.Header).Write(&b) // a Builder cannot fail
	return b.String() + "\n" + input.Indent(r.Body)
}

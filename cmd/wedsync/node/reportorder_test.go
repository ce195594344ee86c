package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// reportFailure sends a vendor's webhook about a failed message to rosa. It does not wait for the node.
func (o *office) reportFailure(message vendors.Receipt, code string) {
	o.t.Helper()
	to, report := o.hook(message.Vendor, message.Vendor), vendors.Webhook{Type: "status"}
	switch message.Vendor {
	case "email":
		report = vendors.MailReport("mail", message, rosaMail, vendors.MailBounced)
	case "sms":
		form, err := url.ParseQuery(string(message.Body))
		o.must(err)
		to = form.Get("StatusCallback")
		report.Data = map[string]any{"MessageStatus": "undelivered", "ErrorCode": code, "To": rosaPhone}
	case "whatsapp":
		const reference = "biz_opaque_callback_data"
		var body map[string]any
		o.must(json.Unmarshal(message.Body, &body))
		errs := []any{map[string]any{"code": json.Number(code), "title": "failed"}}
		report.Data = map[string]any{"status": "failed", "recipient_id": rosaPhone[1:], reference: body[reference], "errors": errs}
		report.Data["timestamp"] = fmt.Sprint(o.now().Unix())
	}
	sent, err := o.sims.Lookup(message.Vendor).(vendors.Sender).Send(o.t.Context(), to, report)
	o.must(err)
	if sent[0].Status != http.StatusOK {
		o.t.Errorf("the report got %d %s", sent[0].Status, sent[0].Body)
	}
}

// failNext reports the failure of the message that send causes. If early is set, the vendor responds only after the wedding has
// handled that report.
func (o *office) failNext(sim vendors.Vendor, code string, early bool, send func()) {
	o.t.Helper()
	next := len(sim.Received()) + 1
	if early {
		arrived := make(chan vendors.Receipt, 1)
		respond := sim.Faults().Add(vendors.Fault{Times: 1, Hang: true, Delay: func(message *vendors.Receipt) time.Duration {
			arrived <- *message
			return 0
		}})
		var reporter sync.WaitGroup
		o.t.Cleanup(reporter.Wait)
		reporter.Go(func() { // the test itself waits for the response
			defer respond()
			select {
			case message := <-arrived:
				o.reportFailure(message, code)
				testkit.EventuallyEqual(o.t, "the attempt to count as lost", true, o.hasLostAttempt)
			case <-o.t.Context().Done():
			}
		})
	}
	send()
	if message := o.received(sim, next); !early {
		o.reportFailure(message, code)
	}
	o.advanceTo(o.now().Add(10 * time.Minute))
}

func (o *office) hasLostAttempt() bool {
	return slices.ContainsFunc(o.wedding().Recipients, func(r *tracking.Recipient) bool {
		return slices.ContainsFunc(r.Pending, func(p *tracking.Pending) bool { return p.Lost })
	})
}

func TestAReportOfFailureMayPrecedeTheResponse(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		vendor, to, code string
		hour, messages   int
		state            tracking.State
	}{
		{"whatsapp", rosaPhone, "131000", 11, 3, tracking.Delivered},
		{"whatsapp", rosaPhone, "131026", 12, 2, tracking.Failed},
		{"sms", rosaPhone, "20503", 11, 3, tracking.Delivered},
		{"sms", rosaPhone, "20503", 12, 3, tracking.Delivered},
		{"sms", rosaPhone, "30005", 11, 2, tracking.Failed},
		{"email", rosaMail, "bounce", 11, 2, tracking.Unreachable},
	} {
		for _, early := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s %s from 11 to %d early=%t", c.vendor, c.code, c.hour, early), func(t *testing.T) {
				t.Parallel()
				o := openOffice(t)
				o.share("rosa", c.vendor, c.to)
				o.move("rosa", 11)
				o.flush()
				sim := o.sims.Lookup(c.vendor)
				o.failNext(sim, c.code, early, func() { o.move("rosa", c.hour) })
				if got := len(sim.Received()); got != c.messages {
					t.Errorf("the vendor got %d messages, want %d", got, c.messages)
				}
				o.wantState("rosa", c.state)
				if o.wedding().Recipients.Calling() || len(o.wedding().Recipients[0].Pending) > 0 {
					t.Errorf("a delivery is still pending: %+v", o.wedding().Recipients[0])
				}
			})
		}
	}
}

func TestAFailedRemovalIsShownInEitherOrder(t *testing.T) {
	t.Parallel()
	for _, early := range []bool{false, true} {
		t.Run(fmt.Sprint("early=", early), func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.call("PUT /api/weddings/w1/participants/rosa", `{"mobile":%q}`, rosaPhone)
			a.flush()
			a.failNext(a.sims.SMS, "30005", early, func() { a.try("DELETE /api/weddings/w1/participants/rosa", "") })
			var table struct {
				Removed []struct{ State tracking.State }
			}
			_, text := a.try("GET /api/weddings/w1/recipients", "")
			a.must(json.Unmarshal([]byte(text), &table))
			if len(table.Removed) != 1 || table.Removed[0].State != tracking.Failed {
				t.Errorf("the removal is not listed as failed: %s", text)
			}
		})
	}
}

package adapter_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// moved is an event that every vendor accepts.
var moved = event.Event{
	ID: "evt-1", Channel: "supplier:dashboard:42", Type: event.TypeTimelineUpdated,
	Payload:    json.RawMessage(`{"coupleId":"c1","coupleName":"Ana & Ben","ceremonyTime":"2027-06-12T16:00:00+02:00","venue":"Old Mill"}`),
	OccurredAt: time.Date(2027, 1, 14, 9, 26, 53, 0, time.UTC),
}

// connection connects to a simulator.
func connection(vendor vendors.Vendor) contract.Connection {
	in, secrets := vendor.Integration("example")
	return must(must(adapter.Lookup(in.Vendor)).Connect(in, secrets))
}

// Encode converts an event to the vendor's request body.
func ExampleConnection_Encode() {
	sims := must(vendors.StartAll(context.Background(), vendors.Config{}))
	defer sims.Close()
	fmt.Printf("%s\n", must(connection(sims.StudioCloud).Encode(&moved)))

	other := moved
	other.Type = "cake.chosen"
	_, err := connection(sims.StudioCloud).Encode(&other)
	fmt.Println(errors.Is(err, contract.ErrUnsupported))
	// Output:
	// {"client_id":"c1","shoot_date":"2027-06-12T16:00:00+02:00","location":"Old Mill","client_name":"Ana & Ben","status":"planned","wedding_id":"c1"}
	// true
}

// This example builds and sends the requests for one event to WhatsApp, Slack and email.
func ExampleConnection_Call() {
	ctx := context.Background()
	sims := must(vendors.StartAll(ctx, vendors.Config{}))
	defer sims.Close()
	sender := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})})
	defer sender.Close()
	for _, vendor := range []vendors.Vendor{sims.WhatsApp, sims.Slack, sims.Email} {
		conn := connection(vendor)
		d := &event.Delivery{ID: event.DeliveryID(moved.Channel, moved.ID, "example"), EventID: moved.ID, Body: must(conn.Encode(&moved))}
		call := must(conn.Call(d, time.Now()))
		fmt.Println(vendor.Name(), conn.Classify(d, sender.Do(ctx, call)).Kind)
	}
	// Output:
	// whatsapp delivered
	// slack delivered
	// email delivered
}

// Classify decides what a response means for the delivery.
func ExampleConnection_Classify() {
	sims := must(vendors.StartAll(context.Background(), vendors.Config{}))
	defer sims.Close()
	conn := connection(sims.VenueMaster)
	for _, status := range []int{http.StatusOK, http.StatusServiceUnavailable, http.StatusUnauthorized, http.StatusUnprocessableEntity} {
		v := conn.Classify(nil, &event.Answer{Status: status})
		fmt.Println(status, v.Kind, v.Fault)
	}
	// Output:
	// 200 delivered false
	// 503 retry true
	// 401 pause false
	// 422 dead false
}

// A Receiver verifies a webhook's signature and then decodes it.
func ExampleReceiver() {
	ctx := context.Background()
	sims := must(vendors.StartAll(ctx, vendors.Config{}))
	defer sims.Close()
	receiver := connection(sims.VenueMaster).(contract.Receiver)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		in := &contract.Inbound{Header: r.Header, Body: must(io.ReadAll(r.Body))}
		if _, err := receiver.Verify(in, time.Now()); err != nil {
			fmt.Println("refused:", err)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		for _, m := range must(receiver.Decode(in)).Messages {
			fmt.Printf("%s %s\n", m.Type, m.Payload)
		}
	}))
	defer server.Close()
	hook := vendors.Webhook{Type: "capacity.changed", Data: map[string]any{"venue_id": "v1", "capacity": 110}}
	must(sims.VenueMaster.Send(ctx, server.URL, hook))
	sims.VenueMaster.Faults().SpoilWebhooks(vendors.WebhookFault{WrongSignature: true})
	must(sims.VenueMaster.Send(ctx, server.URL, hook))
	// Output:
	// capacity.changed {"capacity":110,"venueId":"v1"}
	// refused: no v1 signature matches the body and this integration's secret
}

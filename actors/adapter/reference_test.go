package adapter_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// The reference that WhatsApp returns with a status is enough to rebuild the delivery.
func TestReferenceRoundTrip(t *testing.T) {
	t.Parallel()
	const id = "dlv_089318c064e34e185cf701a2f985e98e"
	conn := connected(t, "whatsapp")
	many := make([]uint64, 100)
	for i := range many {
		many[i] = uint64(1<<40 + i)
	}
	for name, test := range map[string]struct {
		d    event.Delivery
		want adapter.Reference
	}{
		"an event's":          {event.Delivery{EventSeq: 7}, adapter.Reference{DeliveryID: id, Events: []uint64{7}}},
		"one that came back":  {event.Delivery{EventSeq: 7, Replay: 2, Failed: &event.Failure{Times: 1}}, adapter.Reference{DeliveryID: id, Replay: 2, Failed: 1, Events: []uint64{7}}},
		"a digest":            {event.Delivery{EventSeq: 9, Digest: []uint64{7, 9}}, adapter.Reference{DeliveryID: id, Events: []uint64{7, 9}}},
		"a test's":            {event.Delivery{}, adapter.Reference{DeliveryID: id}},
		"more than there fit": {event.Delivery{EventSeq: 9, Digest: many}, adapter.Reference{DeliveryID: id}},
	} {
		test.d.ID, test.d.Body = id, json.RawMessage(`{"template":{"name":"t"}}`)
		call, err := conn.Call(&test.d, test.d.AcceptedAt)
		if err != nil {
			t.Fatal(err)
		}
		var sent struct {
			Data string `json:"biz_opaque_callback_data"`
		}
		if err := json.Unmarshal(call.HTTP.Body, &sent); err != nil || len(sent.Data) > 512 {
			t.Errorf("%s: %v, %d bytes", name, err, len(sent.Data))
		}
		hook := fmt.Sprintf(`{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{"statuses":[
			{"id":"wamid.X","status":"failed","biz_opaque_callback_data":%q}]}}]}]}`, sent.Data)
		got, err := conn.(adapter.Receiver).Decode(&adapter.Inbound{Body: []byte(hook)})
		if err != nil {
			t.Fatal(err)
		}
		r, ref, ok := adapter.ReceiptOf(&event.Event{Type: got.Messages[0].Type, Payload: got.Messages[0].Payload, Source: "webhook:wa"})
		if !ok || r.DeliveryID != id || !reflect.DeepEqual(ref, test.want) {
			t.Errorf("%s: %+v, want %+v", name, ref, test.want)
		}
	}
	for _, bad := range []string{id + ".0", id + ".0.0", id + ".x.0.7", id + ".0.99999999.7", id + ".0.0.-7", id + "..0.0.7"} {
		payload, _ := json.Marshal(map[string]string{"status": "failed", "deliveryId": bad})
		if _, ref, ok := adapter.ReceiptOf(&event.Event{Type: adapter.TypeDeliveryStatus, Payload: payload, Source: "webhook:wa"}); ok {
			t.Errorf("%q is taken as %+v", bad, ref)
		}
	}
}

package eventtypes_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

// The catalog has every field that the adapters put in the events for people's messages.
func TestIncomingMessagesAreInTheCatalog(t *testing.T) {
	t.Parallel()
	catalogue := eventtypes.BuiltIn()
	for _, in := range []event.Integration{
		{Vendor: "slack", Settings: json.RawMessage(`{"channel":"C1"}`)},
		{Vendor: "whatsapp", Settings: json.RawMessage(`{"phone_number_id":"106540352242922","to":"+33639980117"}`)},
	} {
		for _, m := range sampleMessages(t, in) {
			if m.Err != nil || m.Type == event.TypeDeliveryStatus {
				continue
			}
			known, err := catalogue.Get(m.Type)
			if err != nil {
				t.Fatal(err)
			}
			var schema struct{ Properties map[string]any }
			var fields map[string]any
			if json.Unmarshal(known.Schema, &schema) != nil || json.Unmarshal(m.Payload, &fields) != nil {
				t.Fatalf("%s or %s is not an object", known.Schema, m.Payload)
			}
			for name := range fields {
				if schema.Properties[name] == nil {
					t.Errorf("%s lacks the field %s of %s", m.Type, name, in.Vendor)
				}
			}
			if known.Example = m.Payload; known.Validate() != nil {
				t.Errorf("%s: %v", m.Payload, known.Validate())
			}
		}
	}
}

// sampleMessages decodes the webhooks that the vendor's adapter is tested with.
func sampleMessages(t *testing.T, in event.Integration) (all []event.Message) {
	t.Helper()
	vendor, err := adapter.Lookup(in.Vendor)
	if err != nil {
		t.Fatal(err)
	}
	token := map[string]string{"slack": "bot_token", "whatsapp": "access_token"}[in.Vendor]
	conn, err := vendor.Connect(in, event.Secrets{token: {event.SecretOf("xoxb-1")}})
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("../../actors/adapter/testdata/" + in.Vendor + "/inbound/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("%v, %v", files, err)
	}
	for _, file := range files {
		body, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		got, err := conn.(contract.Receiver).Decode(&contract.Inbound{Body: body})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, got.Messages...)
	}
	return all
}

func TestBuiltInExamplesMatchTheirSchemas(t *testing.T) {
	t.Parallel()
	for _, known := range eventtypes.BuiltIn().All() {
		if err := known.Validate(); err != nil {
			t.Errorf("%s: %v", known.Name, err)
		}
	}
}

func TestBuiltInTypesDeclareWhatWeddingsReadAndShow(t *testing.T) {
	t.Parallel()
	for name, fields := range map[string][]string{
		event.TypeTimelineUpdated:    {"timeZone?: string", `cleared?: Array<("coupleName" | `, "      id?: string", "venueAddress?: string"},
		event.TypeWeddingDateChanged: {"weddingDate?: string", "previousCeremonyTime?: string"},
		event.TypeBookingConfirmed:   {"schedule?: string"},
		event.TypeBookingCancelled:   {"bookingId?: string"},
		event.WeddingChanged:         {"version: number", `status: ("planned" | "cancelled")`, "cleared?: Array<string>", "runSheet?: {"},
		event.RecipientsChanged:      {"items: Array<{", "needsAttention?: boolean"},
	} {
		known, err := eventtypes.BuiltIn().Get(name)
		if err != nil {
			t.Fatal(err)
		}
		module := eventtypes.TypeScript([]eventtypes.Type{known})
		for _, field := range fields {
			if !strings.Contains(module, field) {
				t.Errorf("%q is missing in %s", field, module)
			}
		}
	}
}

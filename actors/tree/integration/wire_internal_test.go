package integration

import (
	"encoding/json"
	"errors"
	"reflect"
	"testing"

	"github.com/wedsync/wedsync/cluster/peers"
)

// Nodes of earlier releases send and expect exactly these requests.
func TestWireFormatOfCommands(t *testing.T) {
	t.Parallel()
	for text, command := range map[string]Command{
		`{"integration":"crm","do":"health"}`:                     GetHealth{},
		`{"integration":"crm","do":"awaited","deliveries":["a"]}`: GetPending{Deliveries: []string{"a"}},
		`{"integration":"crm","do":"give-up","delivery":"a"}`:     GiveUp{Delivery: "a"},
		`{"integration":"crm","do":"reset-breaker"}`:              ResetBreaker{},
		`{"integration":"crm","do":"reinstate"}`:                  Reinstate{},
		`{"integration":"crm","do":"queue-ahead"}`:                ReadQueue{},
	} {
		request := command.wire()
		request.Integration = "crm"
		if got, err := json.Marshal(request); err != nil || string(got) != text {
			t.Errorf("%T is sent as %s (%v), want %s", command, got, err, text)
		}
		if got, err := request.command(); err != nil || !reflect.DeepEqual(got, command) {
			t.Errorf("%s is read as %#v (%v), want %#v", text, got, err, command)
		}
	}
}

func TestCommandOfALaterReleaseIsRefused(t *testing.T) {
	t.Parallel()
	_, err := new(Client).Handler()(t.Context(), "n2", []byte(`{"integration":"crm","do":"hibernate"}`))
	if !errors.Is(err, peers.ErrUnsupported) {
		t.Errorf("the error is %v, want ErrUnsupported", err)
	}
}

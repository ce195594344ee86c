package adapter_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

func TestVendorBlamesTheAccountOrTheRecipient(t *testing.T) {
	t.Parallel()
	bodies := map[string]string{"sms": `{"code":%s}`, "whatsapp": `{"error":{"code":%s}}`, "webhook": "%s"}
	for _, test := range []struct {
		vendor string
		status int
		code   string
		kind   contract.Kind
	}{
		{"sms", 400, "21606", contract.KindDead},
		{"sms", 400, "21703", contract.KindDead},
		{"sms", 400, "30034", contract.KindDead},
		{"sms", 400, "21609", contract.KindPause},
		{"sms", 404, "20404", contract.KindPause},
		{"sms", 429, "63038", contract.KindPause},
		{"whatsapp", 403, "130497", contract.KindDead},
		{"whatsapp", 400, "100", contract.KindDead},
		{"whatsapp", 400, `100,"error_subcode":33`, contract.KindPause},
		{"whatsapp", 500, "131045", contract.KindPause},
		{"webhook", 402, "The subscription has ended", contract.KindPause},
	} {
		answer := &event.Answer{Status: test.status, Body: fmt.Appendf(nil, bodies[test.vendor], test.code)}
		if v := adaptertest.Connected(t, test.vendor).Classify(nil, answer); v.Kind != test.kind {
			t.Errorf("%s, %d %s: %+v, want %s", test.vendor, test.status, test.code, v, test.kind)
		}
	}
}

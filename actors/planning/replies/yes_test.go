package replies_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/planning/replies"
)

func TestPlainYes(t *testing.T) {
	t.Parallel()
	names := []string{"Zoë Märki", "Late Night Band", "Vale Rossi", ""}
	for want, texts := range map[bool][]string{
		true: {
			"Yes", "Got it!", "CONFIRMED.", "o.k.", "👍🏽", "✔️ thanks", "Yes\n\nZoë", "Ok - zoe marki", "Dear Anne-Marie,\n\nThat’s fine, thank you.\n\nKind regards,\nLate Night Band",
			"Liebe Frau Öztürk\npasst für uns!\nLG Zoe\u0308", "Bonjour,\nC’est noté, merci\u202f!\nCordialement", "¡Vale, gracias!", "Ciao Anna, va bene 😊",
		},
		false: {
			"", "Thanks", "Hi Anna,\nbest\nZoë", "No", "Ok?", "Not confirmed", "Yes and no", "Ok 👎", "Ok :(", "Yes, at 17:00", "Ok, late", "Ok, LATE", "Yes\nMax",
			"Grazie, Vale", "Hi, No\nok", "Hi CANCELLED,\nok", "Hello Sorry Cannot,\nok", "Yes\nHi Cancelled", "Passt nicht", "Non, d'accord", "Ok\n[attachment]", "> Yes",
		},
	} {
		for _, text := range texts {
			if replies.IsPlainYes(text, names...) != want {
				t.Errorf("%q: want %v", text, want)
			}
		}
	}
}

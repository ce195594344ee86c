package outbox

import "testing"

func TestWaitKeepsItsStoredForm(t *testing.T) {
	t.Parallel()
	for stored, blocked := range map[string]bool{
		``:   false,
		`[]`: true,
		`[{"action":"remove","kind":"item","id":"7","reason":"many"}]`:             false, // the only form of release 1.6
		`[{"action":"remove","kind":"item","id":"7","reason":"many","held":true}]`: true,
	} {
		if w := decodeWait(stored); w.blocked != blocked || w.encode() != stored {
			t.Errorf("%s is read as %+v, and stored as %s", stored, w, w.encode())
		}
	}
}

package loop_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/loop"
)

func TestWhenChangesAreALoop(t *testing.T) {
	t.Parallel()
	const distinct = "abcdefghijklmnopqrstuvwxyz"
	for _, c := range []struct {
		name     string
		payloads string // one letter for each change
		channels string // likewise, in turn
		gap      time.Duration
		message  bool
		want     int // the number of the first change in the loop, or 0
	}{
		{name: "two values", payloads: "abababab", channels: "x", gap: time.Second, want: 6},
		{name: "five values", payloads: "abcdeabcde", channels: "x", gap: time.Second, want: 8},
		{name: "a slow handler", payloads: "abababab", channels: "x", gap: 45 * time.Second, want: 6},
		{name: "one message", payloads: "aaaaaaaa", channels: "x", message: true, want: 6},
		{name: "a drifting value", payloads: distinct, channels: "x", gap: time.Second, want: 20},
		{name: "second thoughts", payloads: "abacdce", channels: "x", gap: time.Second},
		{name: "a periodic sync", payloads: "aaaaaaaaaa", channels: "x", gap: time.Minute},
		{name: "guests who reply", payloads: distinct, channels: "x", gap: 5 * time.Second},
		{name: "a chat", payloads: distinct, channels: "x", message: true},
		{name: "one publish for each supplier", payloads: "aaaaaaaaaa", channels: distinct},
	} {
		var d loop.Detector
		now, got := time.Date(2027, 4, 9, 8, 0, 0, 0, time.UTC), 0
		for i, payload := range c.payloads {
			now = now.Add(c.gap)
			change := loop.Change{
				Seq: uint64(i), At: now, Channel: string(c.channels[i%len(c.channels)]), Facts: []string{"room"},
				Payload: string(payload), Message: c.message,
			}
			d.Add(change)
			d.Add(change) // as after a takeover
			if got == 0 && len(d.Facts(now)) > 0 {
				got = i + 1
			}
		}
		if got != c.want {
			t.Errorf("%s: the loop begins with change %d, want %d", c.name, got, c.want)
		}
		if later := now.Add(5 * time.Minute); len(d.Facts(later)) > 0 || d.End() > later.Unix() {
			t.Errorf("%s: the loop has not ended after five minutes", c.name)
		}
	}
}

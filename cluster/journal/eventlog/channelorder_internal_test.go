package eventlog

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/wedsync/wedsync/actors/event"
)

func TestAppendsThatShareAChannelTakeTurns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var order channelOrder
		writing := make(chan func(), 4)
		call := func(ctx context.Context, channels ...string) {
			var events []encodedEvent
			for _, channel := range channels {
				events = append(events, encodedEvent{Event: &event.Event{Channel: channel}})
			}
			go func() {
				if end, err := order.await(ctx, events); err != nil {
					end()
				} else {
					writing <- end
				}
			}()
			synctest.Wait()
		}
		only := func(what string) (end func()) {
			synctest.Wait()
			if len(writing) != 1 {
				t.Fatalf("%d calls are writing, want only %s", len(writing), what)
			}
			return <-writing
		}

		impatient, giveUp := context.WithCancel(t.Context())
		call(t.Context(), "a", "b", "a")
		call(impatient, "a", "b")
		giveUp()
		call(t.Context(), "a", "b", "c")
		call(t.Context(), "c", "d") // its channels are free, but it must not pass
		endFirst := only("the first")
		call(t.Context(), "x", "y")
		only("the one on other channels")()
		endFirst()
		only("the third")()
		only("the fourth")()
		if len(order.last) > 0 {
			t.Errorf("%d channels are still listed", len(order.last))
		}
	})
}

package webhook_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
)

func TestOnlyARepeatOfTheLatestMessageIsADuplicate(t *testing.T) {
	t.Parallel()
	for name, send := range map[string]func(t *testing.T, n *node, guests int) answer{
		"no ID": func(t *testing.T, n *node, guests int) answer {
			t.Helper()
			n.shop(t, "")
			return n.order(t, "", fmt.Sprintf(`{"guests":%d}`, guests))
		},
		"the ID of a record": func(t *testing.T, n *node, guests int) answer {
			t.Helper()
			n.shop(t, "body.order")
			return n.order(t, "", fmt.Sprintf(`{"order":7,"guests":%d}`, guests))
		},
		"a reused webhook-id": func(t *testing.T, n *node, guests int) answer {
			t.Helper()
			n.venue(t, nil)
			return n.send(t, "msg_1", capacity(fmt.Sprintf(`,"guests":%d`, guests)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := start(t, nil)
			var published []int
			for _, guests := range []int{100, 100, 110, 110, 100, 100, 110, 100} {
				switch a := send(t, n, guests); a.status {
				case http.StatusAccepted:
					published = append(published, guests)
				case http.StatusOK:
				default:
					t.Fatalf("%d guests: %d %s", guests, a.status, a.body)
				}
			}
			if want := []int{100, 110, 100, 110, 100}; !slices.Equal(published, want) || n.appended(t) != 5 {
				t.Errorf("published %v as %d events, want %v", published, n.appended(t), want)
			}
		})
	}
}

func TestALateRetryWithAnIDIsADuplicate(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.shop(t, "body.id")
	n.order(t, "", `{"id":1,"guests":100}`)
	n.order(t, "", `{"id":2,"guests":110}`)
	if a := n.order(t, "", `{"id":1,"guests":100}`); a.status != http.StatusOK || n.appended(t) != 2 {
		t.Errorf("got %d %s and %d events", a.status, a.body, n.appended(t))
	}
}

func TestARetryWithANewTimestampIsADuplicate(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.venue(t, nil)
	n.send(t, "msg_1", capacity(""))
	if a := n.send(t, "msg_1", strings.Replace(capacity(""), "10:00:00Z", "10:00:05Z", 1)); a.status != http.StatusOK || n.appended(t) != 1 {
		t.Errorf("got %d %s and %d events", a.status, a.body, n.appended(t))
	}
}

func TestConcurrentMessagesWithOneIDAreAllPublished(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.shop(t, "body.order")
	var sending sync.WaitGroup
	for guests := range 8 {
		sending.Go(func() { n.order(t, "", fmt.Sprintf(`{"order":7,"guests":%d}`, guests)) })
	}
	sending.Wait()
	if got := n.appended(t); got != 8 {
		t.Errorf("got %d events, want 8", got)
	}
}

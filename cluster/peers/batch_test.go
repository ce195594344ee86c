package peers_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/cluster/peers"
)

// postOffice carries batches in memory.
type postOffice struct {
	network
	boxes   sync.Map // node name to func([]byte)
	lose    atomic.Bool
	batches atomic.Int64
	bytes   atomic.Int64
}

// postLink is one node's connection to a postOffice.
type postLink struct {
	link
	office *postOffice
}

func (l postLink) HandlePosts(handle func([]byte), _ func(string)) error {
	l.office.boxes.Store(l.node, handle)
	return nil
}

func (l postLink) Post(to string, message []byte) error {
	l.office.batches.Add(1)
	l.office.bytes.Add(int64(len(message)))
	node, _, _ := strings.Cut(to, ".")
	found, _ := l.office.boxes.Load(node)
	if handle, ok := found.(func([]byte)); ok && !l.office.lose.Swap(false) {
		handle(message)
	}
	return nil
}

func (o *postOffice) start(t *testing.T, name string) testNode {
	t.Helper()
	return o.add(t, name).use(t, postLink{link{network: &o.network, node: name}, o})
}

func TestMessagesForOneNodeTravelTogetherAndInOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := &postOffice{}
		a, b := o.start(t, "a"), o.start(t, "b")
		var order []byte
		b.Listen("note", func(_ string, body []byte) { order = append(order, body[0]) })
		payload := make([]byte, 4096)
		_, _ = rand.NewChaCha8([32]byte{}).Read(payload)
		var asking sync.WaitGroup
		for i := range byte(5) {
			if err := a.Tell("b", "note", append([]byte{i}, payload...), time.Hour); err != nil {
				t.Fatal(err)
			}
			asking.Go(func() {
				got, err := a.ask(peers.Within(t.Context(), time.Millisecond), "b", "echo", []byte{i})
				if err != nil || !bytes.Equal(got, []byte{'a', ':', i}) {
					t.Errorf("request %d: %q, %v", i, got, err)
				}
			})
		}
		asking.Wait()
		if !bytes.Equal(order, []byte{0, 1, 2, 3, 4}) {
			t.Errorf("the notes arrived as %v", order)
		}
		// A response can miss its batch if the last two handlers finish at the same instant.
		if batches, size := o.batches.Load(), o.bytes.Load(); batches > 3 || size > 2*int64(len(payload)) {
			t.Errorf("%d batches with %d bytes; want one each way, with the payload once", batches, size)
		}
	})
}

func TestNoRequestWaitsLongForASilentNode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fault  func(*postOffice)
		within time.Duration
	}{
		"declared dead":  {func(o *postOffice) { o.addrs.Delete("b") }, 100 * time.Millisecond},
		"still a member": {func(o *postOffice) { o.boxes.Delete("b") }, 2500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := &postOffice{}
			a := o.start(t, "a")
			o.start(t, "b")
			result := a.block(t.Context(), "b")
			select {
			case err := <-result:
				t.Fatalf("a slow request to a healthy node failed: %v", err)
			case <-time.After(10 * time.Second):
			}
			began := time.Now()
			c.fault(o)
			if err := <-result; !errors.Is(err, peers.ErrUnreachable) || time.Since(began) > c.within {
				t.Errorf("%s: %v after %v, want ErrUnreachable within %v", name, err, time.Since(began), c.within)
			}
		})
	}
}

func TestLostRequestIsNoticed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := &postOffice{}
		a := o.start(t, "a")
		o.start(t, "b")
		o.lose.Store(true)
		began := time.Now()
		if _, err := a.ask(t.Context(), "b", "echo", nil); !errors.Is(err, peers.ErrUnreachable) || time.Since(began) > time.Second {
			t.Errorf("got %v after %v, want ErrUnreachable within a second", err, time.Since(began))
		}
		if _, err := a.ask(t.Context(), "b", "taken", nil); !errors.Is(err, errTaken) {
			t.Errorf("the next request: %v, want the handler's error", err)
		}
	})
}

func TestOneWayMessagesArriveBeforeALaterRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &network{}
		a, b := n.start(t, "a"), n.start(t, "b")
		var notes []byte
		b.Listen("note", func(_ string, body []byte) { notes = append(notes, body...) })
		for i := range byte(3) {
			if err := a.Tell("b", "note", []byte{i}, 0); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := a.ask(t.Context(), "b", "echo", nil); err != nil || !bytes.Equal(notes, []byte{0, 1, 2}) {
			t.Errorf("the notes before a request arrived as %v, %v", notes, err)
		}
	})
}

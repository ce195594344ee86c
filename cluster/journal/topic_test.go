package journal_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/bus"
)

// subscriber is a node that has joined a topic.
type subscriber struct {
	topic *bus.Topic
	heard chan string
}

func join(t *testing.T, j *journal.Journal, knows ...string) subscriber {
	t.Helper()
	n := subscriber{heard: make(chan string, 100)}
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	var err error
	n.topic, err = j.Bus.Join(ctx, "test", func(data []byte) { n.heard <- string(data) }, func() (messages [][]byte) {
		for _, k := range knows {
			messages = append(messages, []byte(k))
		}
		return messages
	})
	if err != nil {
		t.Fatal(err)
	}
	must(t, j.FlushSubscriptions(ctx)) // so that the next node's request for a snapshot reaches this one
	return n
}

func (n subscriber) hears(t *testing.T, want ...string) {
	t.Helper()
	for _, w := range want {
		if got := receive(t, n.heard); got != w {
			t.Errorf("received %q, want %q", got, w)
		}
	}
}

func TestTopic(t *testing.T) {
	t.Parallel()
	url := startNATS(t).url()
	open := func() *journal.Journal { return openWith(t, journal.Config{URL: url, Logger: logger(t)}) }
	a := join(t, open(), "1", "2", "3")
	b := join(t, open(), "1", "2", "3")
	b.hears(t, "1", "2", "3") // from a
	c := join(t, open())
	c.hears(t, "1", "2", "3")
	a.topic.Leave()
	d := join(t, open()) // the snapshot comes from b, or is c's empty one
	for i := range 3 {
		for _, n := range []subscriber{b, c, d} {
			if err := n.topic.Tell(fmt.Append(nil, "told ", i)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, n := range []subscriber{b, c, d} {
		heard := map[string]int{}
		for len(heard) < 3 || heard["told 0"] < 2 || heard["told 1"] < 2 || heard["told 2"] < 2 {
			got := receive(t, n.heard)
			if strings.HasPrefix(got, "told ") {
				heard[got]++
			}
		}
		if len(heard) != 3 {
			t.Errorf("received %v", heard)
		}
	}
	if len(a.heard) != 0 {
		t.Error("a node received messages after Leave")
	}
	if err := b.topic.Tell(make([]byte, bus.MaxTold+1)); !errors.Is(err, journal.ErrTooLarge) {
		t.Errorf("too much: %v, want ErrTooLarge", err)
	}
}

// Join succeeds even if the snapshot response is malformed or never arrives.
func TestTopicWithoutAnswer(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	nc := n.Connect(t)
	for name, respond := range map[string]func(*nats.Msg){
		"none":   func(*nats.Msg) {},
		"no end": func(m *nats.Msg) { _ = m.Respond([]byte("x")) },
	} {
		sub, err := nc.Subscribe("node.test.ask", respond)
		if err != nil {
			t.Fatal(err)
		}
		if err := nc.Flush(); err != nil {
			t.Fatal(err)
		}
		j := openWith(t, journal.Config{URL: n.url(), Logger: logger(t).Level(5)})
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		topic, err := j.Bus.Join(ctx, "test", func([]byte) { t.Errorf("%s: received an unexpected message", name) }, func() [][]byte { return nil })
		cancel()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		topic.Leave()
		if err := sub.Unsubscribe(); err != nil {
			t.Fatal(err)
		}
		closeJournal(t, j)
		if _, err := j.Bus.Join(t.Context(), "test", nil, nil); !errors.Is(err, journal.ErrClosed) {
			t.Errorf("a closed log: %v, want ErrClosed", err)
		}
	}
}

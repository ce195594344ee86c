package journal_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
)

// Posts reach their node in order. The sender is notified if a node is not listening.
func TestPost(t *testing.T) {
	t.Parallel()
	url := startNATS(t).url()
	type node struct {
		*journal.Journal
		posts, absent chan string
	}
	open := func(name string) node {
		n := node{openWith(t, journal.Config{URL: url, Node: name, Logger: logger(t)}), make(chan string, 10), make(chan string, 10)}
		err := n.Bus.HandlePosts(func(message []byte) { n.posts <- string(message) }, func(node string) { n.absent <- node })
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	a, b := open("a"), open("b")
	if a.Alone() {
		t.Error("a node whose log others can use is alone")
	}
	for i := range 3 {
		for _, to := range []string{"b", "c", "a"} {
			if err := a.Bus.Post(to, fmt.Append(nil, i, " to ", to)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for i := range 3 {
		for from, want := range map[chan string]string{b.posts: fmt.Sprint(i, " to b"), a.posts: fmt.Sprint(i, " to a"), a.absent: "c"} {
			if got := receive(t, from); got != want {
				t.Errorf("%q came where %q was due", got, want)
			}
		}
	}
}

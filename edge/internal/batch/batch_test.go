package batch_test

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/edge/internal/batch"
)

func TestQueueSendsAfterDelayAndOnClose(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sent := make(chan []int, 3)
		q := batch.Queue[int]{Delay: time.Second, Send: func(items []int) { sent <- items }}
		began := time.Now()
		q.Add(1)
		q.Add(2)
		if got := <-sent; !reflect.DeepEqual(got, []int{1, 2}) || time.Since(began) != time.Second {
			t.Errorf("sent %v after %v", got, time.Since(began))
		}
		q.Add(3)
		q.Close()
		if got := <-sent; !reflect.DeepEqual(got, []int{3}) || time.Since(began) != time.Second {
			t.Errorf("Close sent %v after %v", got, time.Since(began))
		}
		q.Add(4)
		select {
		case got := <-sent:
			t.Errorf("sent %v after Close", got)
		case <-time.After(time.Minute):
		}
	})
}

func TestSplitKeepsEveryItemInOrder(t *testing.T) {
	t.Parallel()
	got := batch.Split([]int{1, 2, 3, 4, 5}, func(int) int { return bus.MaxTold / 4 })
	if want := [][]int{{1, 2}, {3, 4}, {5}}; !reflect.DeepEqual(got, want) {
		t.Errorf("split into %v, want %v", got, want)
	}
}

package node_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

var errInjected = errors.New("injected by the test")

// jobFaults makes the jobs of one node panic. The zero value is ready to use.
type jobFaults struct {
	atStart bool         // the first run of each job panics immediately
	ahead   atomic.Int64 // the time.Duration by which the supervisor's clock is ahead
	paused  sync.Mutex   // while it is locked, no job starts
	started sync.Map     // by name
	running sync.Map     // context.CancelCauseFunc by name
}

func (f *jobFaults) install(c *node.Config) {
	c.SetJobs(job.Config{
		Restart: job.RestartPolicy{Initial: time.Millisecond},
		Now:     func() time.Time { return time.Now().Add(time.Duration(f.ahead.Load())) },
		Wrap:    f.wrap,
	})
}

func (f *jobFaults) wrap(name string, run job.Func) job.Func {
	return func(ctx context.Context) error {
		if _, again := f.started.LoadOrStore(name, true); f.atStart && !again {
			panic(errInjected)
		}
		ctx, interrupt := context.WithCancelCause(ctx)
		f.paused.Lock()
		f.running.Store(name, interrupt)
		f.paused.Unlock()
		err := run(ctx)
		if errors.Is(context.Cause(ctx), errInjected) {
			panic(errInjected)
		}
		return err
	}
}

// breakJob interrupts a running job with a panic, and waits until the API shows its restart.
func (a agency) breakJob(f *jobFaults, nodeName, name string) {
	a.t.Helper()
	since := time.Now()
	query := "kind=job&node=" + nodeName + "&id=" + name
	testkit.Eventually(a.t, "the restart of "+name, func() (observer.ActorList, bool) {
		list := a.actors(query)
		for _, j := range list.Items {
			panicked := j.LastPanic != nil && j.LastPanic.At.After(since)
			if j.ID == name && panicked {
				return list, j.State == "running"
			}
		}
		if interrupt, ok := f.running.LoadAndDelete(name); ok { // again if that run had already ended with its shard
			interrupt.(context.CancelCauseFunc)(errInjected)
		}
		return list, false
	})
}

func (a agency) actors(query string) (list observer.ActorList) {
	a.t.Helper()
	_, text := a.try("GET /api/actors?"+query, "")
	a.must(json.Unmarshal([]byte(text), &list))
	return list
}

// awaitResponse waits until the response to a GET request contains a text.
func (a agency) awaitResponse(path, want string) {
	a.t.Helper()
	testkit.Eventually(a.t, want+" at "+path, func() (string, bool) {
		_, text := a.tryUnsettled("GET "+path, "")
		return text, strings.Contains(text, want)
	})
}

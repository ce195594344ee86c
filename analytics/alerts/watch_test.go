package alerts_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/analytics/alerts"
)

// operator receives the alerts about a world's nodes and log.
type operator struct {
	*world
	facts    alerts.Facts
	unknown  error           // returned by Find
	away     error           // returned by the log
	first    bool            // this node sends direct alerts
	directly []alerts.Notice // notices sent without the log
	refused  error           // returned by Direct
	memory   []byte          // the node's Memory
}

func (o *operator) Load(ctx context.Context) ([]byte, uint64, error) {
	if o.away != nil {
		return nil, 0, o.away
	}
	return o.world.Load(ctx)
}

func (o *operator) Read() ([]byte, error)   { return o.memory, nil }
func (o *operator) Write(data []byte) error { o.memory = data; return nil }
func (o *operator) Remove() error           { o.memory = nil; return nil }

// node returns a new Watch, as if a node had started.
func (o *operator) node() *alerts.Watch {
	o.t.Helper()
	return alerts.NewWatch(alerts.WatchConfig{
		Find: func(context.Context) ([]alerts.Incident, error) {
			o.facts.Now = o.now
			return alerts.Incidents(o.facts), o.unknown
		},
		Ledger: o, Publisher: o, First: func() bool { return o.first }, Memory: o, AdminURL: adminURL,
		Direct: func(_ context.Context, n alerts.Notice, told map[string]bool) error {
			if o.refused == nil && !told["slack"] {
				told["slack"] = true
				o.directly = append(o.directly, n)
			}
			return o.refused
		},
		Now: func() time.Time { return o.now }, Logger: zerolog.Nop(),
	})
}

// after advances the clock, runs the node's checks, and verifies how many notices have been sent.
func (o *operator) after(d time.Duration, w *alerts.Watch, directly, byLog int) {
	o.t.Helper()
	o.now = o.now.Add(d)
	if err := w.LookAtLog(o.t.Context()); !errors.Is(err, o.refused) {
		o.t.Fatal(err)
	}
	if err := w.Look(o.t.Context()); err != nil && o.away == nil && o.unknown == nil {
		o.t.Fatal(err)
	}
	if len(o.directly) != directly || len(o.told) != byLog {
		o.t.Fatalf("at %s people were told %d times directly and %d times by the log, want %d and %d: %+v %s", o.now.Format(time.TimeOnly), len(o.directly), len(o.told), directly, byLog, o.directly, o.last())
	}
}

// A node restart causes no alert. A node that stays down causes one alert and one recovery notice, and so
// does a nearly full part of the log, whichever node checks.
func TestNodeIncidentsAlertOnce(t *testing.T) {
	t.Parallel()
	o := &operator{world: newWorld(t)}
	w := o.node()
	gone := []alerts.Gone{{Name: "n3", Since: o.now}}
	o.facts.Gone = gone
	o.after(30*time.Second, w, 0, 0)
	o.facts.Gone = nil
	o.after(time.Hour, w, 0, 0)

	o.facts.Gone = []alerts.Gone{{Name: "n3", Since: o.now}}
	o.after(time.Second, w, 0, 0)
	o.after(time.Minute, w, 0, 1)
	if got := o.last(); !strings.HasPrefix(got, `wedsync:incidents incident.started {"status":"The node n3 has been down since 15:00 UTC: the other nodes have taken over","incident":"node:n3","kind":"node"`) {
		t.Errorf("it is told as %s", got)
	}
	o.facts.Filling = []alerts.Filling{{ID: "space:dead", What: "the log's part for failed deliveries", How: "83 % full"}}
	o.after(time.Second, w, 0, 1)
	data, _, err := o.Load(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if o.facts.Began, err = alerts.BeganIn(data); err != nil || len(o.facts.Began) != 2 {
		t.Fatalf("they last since %v, %v", o.facts.Began, err)
	}
	w = o.node()
	o.after(time.Minute, w, 0, 2)
	if got := o.last(); !strings.Contains(got, `"The log's part for failed deliveries has been nearly full since 15:01 UTC: 83 % full"`) {
		t.Errorf("it is told as %s", got)
	}
	o.facts.Gone = nil
	o.after(time.Second, w, 0, 2)
	o.unknown = errors.New("the log elects a leader")
	o.after(time.Hour, w, 0, 2)
	o.unknown = nil
	o.facts.Gone = gone
	o.after(time.Second, w, 0, 2) // the node never counted as recovered
	o.facts.Gone = nil
	o.after(time.Minute, w, 0, 2)
	o.after(2*time.Minute, w, 0, 3)
	if got := o.last(); !strings.Contains(got, `incident.ended {"status":"Resolved: the node n3 was down from 15:00 UTC to 16:03 UTC"`) {
		t.Errorf("its end is told as %s", got)
	}
	o.after(time.Hour, w, 0, 3)
}

// During a log outage, the first node sends the alert directly. The recovery notice goes through the log,
// even if that node restarted in between.
func TestLogOutageAlertBypassesTheLog(t *testing.T) {
	t.Parallel()
	for name, restarts := range map[string]bool{"one node": false, "one that is started again": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := &operator{world: newWorld(t), away: errors.New("no leader")}
			w, began := o.node(), o.now
			o.facts.Lost = &began
			o.after(time.Hour, w, 0, 0) // another node is responsible
			o.first, o.refused = true, errors.New("slack is down, too")
			o.after(time.Second, w, 0, 0)
			o.refused = nil
			o.after(time.Second, w, 1, 0)
			if n := o.directly[0]; n.Channel != "wedsync:incidents" || n.Type != "incident.started" || !strings.Contains(string(n.Payload), `"The log has been unable to store events since 14:00 UTC: the log does not respond"`) {
				t.Errorf("it is told as %+v %s", n, n.Payload)
			}
			if restarts {
				w = o.node()
			}
			o.after(time.Hour, w, 1, 0)
			if restarts {
				w = o.node()
			}
			o.away, o.facts.Lost = nil, nil
			o.after(time.Minute, w, 1, 0)
			again := o.now
			o.facts.Lost = &again
			o.after(time.Minute, w, 1, 0) // still the same outage
			o.facts.Lost = nil
			o.after(time.Second, w, 1, 0)
			o.after(2*time.Minute, w, 1, 1)
			if got := o.last(); !strings.Contains(got, `incident.ended {"status":"Resolved: the log was unable to store events from 14:00 UTC to 16:02 UTC"`) {
				t.Errorf("its end is told as %s", got)
			}
			o.after(time.Hour, w, 1, 1)
			if o.memory != nil {
				t.Errorf("the node still remembers %s", o.memory)
			}
			another := o.now
			o.facts.Lost = &another
			o.after(time.Minute, w, 2, 1)
		})
	}
}

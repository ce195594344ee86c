package actors

import (
	"runtime"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/analytics/alerts"
)

// overload has the parts of a System that bound its work in progress.
type overload struct {
	publishers *admission.Publishers
	routing    *admission.Window
	sending    *admission.Window
	backlogs   *admission.BacklogMeter
}

func (s *System) wireOverload() {
	s.routing = admission.NewRouting()
	s.sending = admission.NewSending()
	s.publishers = admission.NewPublishers(admission.PublishersConfig{
		Backlog: func() admission.Backlog { return s.backlogs.Longest() },
		ClassOf: s.ClassOf, Fanout: s.common.Registry.Fanout, Cores: runtime.GOMAXPROCS(0),
	})
	s.backlogs = &admission.BacklogMeter{
		Common: s.common, Unrouted: s.directory.Unrouted, SlotsFull: s.gate.Full,
		Routing: s.routing, Sending: s.sending, Publishers: s.publishers, Waits: admission.Waits{},
	}
	s.cfg.Metrics.MustRegister(s.backlogs)
}

// Busy reports whether the node is using more than half of its room for work in progress. Work that can wait should then be put off.
func (s *System) Busy() bool { return s.routing.State().Loaded }

// ClassOf returns the highest class of some events. It makes no request to the log.
func (s *System) ClassOf(events ...*event.Event) priority.Class { return s.routes.ClassOf(events...) }

// Delays returns the work on all nodes that is late because of wedsync's own limits. It makes no request.
func (s *System) Delays() []alerts.Delay { return s.backlogs.Delays() }

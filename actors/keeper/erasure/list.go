package erasure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// List holds the erasures that this node knows of. The zero value is empty. Its methods may be called concurrently.
type List struct {
	mu       sync.Mutex // serializes updates of erased
	erased   atomic.Pointer[[]erasure]
	finished atomic.Uint64
}

// add makes this node skip the subject's earlier deliveries and record them anonymously.
func (l *List) add(e erasure) {
	l.mu.Lock()
	defer l.mu.Unlock()
	others := collect.Filter(*cmp.Or(l.erased.Load(), new([]erasure)), func(o erasure) bool {
		return o.identity() != e.identity() // a new erasure of the same subject replaces the old one
	})
	l.erased.Store(new(append(others, e)))
}

// Version grows whenever an erasure has cleared the log, so that a caller knows when to check its deliveries in memory.
// Skipping them earlier would remove them from the log before the erasure has counted them.
func (l *List) Version() uint64 { return l.finished.Load() }

// Has reports whether a delivery belongs to a couple or person who was erased after its event was accepted.
func (l *List) Has(d *event.Delivery) bool {
	return l.contains(func(e erasure) bool { return e.matchesDelivery(d) })
}

func (l *List) contains(matches func(erasure) bool) bool {
	all := l.erased.Load()
	return all != nil && slices.ContainsFunc(*all, matches)
}

var identifying = regexp.MustCompile(event.Identifying)

// Anonymize removes the identifying fields from a record if its subject was erased.
func (l *List) Anonymize(r *event.DeliveryRecord) {
	if kept := collect.Filter(r.OtherWeddings, func(id string) bool { return !l.Has(deliveryAbout(r, id)) }); len(kept) < len(r.OtherWeddings) {
		r.OtherWeddings, r.Message = kept, nil
	}
	if !l.contains(func(e erasure) bool { return e.matchesRecord(r) }) && (r.Result == nil || r.Result.Reason != event.ReasonErased) {
		return
	}
	r.WeddingID, r.Channel, r.EventID, r.TraceParent = event.Erased, event.Erased, event.Erased, ""
	r.Message = nil
	if identifying.MatchString(r.Owner) {
		r.Owner = event.Erased
	}
	if identifying.MatchString(r.Publisher) {
		r.Publisher = event.Erased
	}
	if r.News != nil {
		r.News = &event.News{Since: r.News.Since}
	}
	for i := range r.Attempts {
		r.Attempts[i].Detail, r.Attempts[i].Destination = "", ""
	}
}

const (
	// Kind is the kind of the request that announces an erasure to another node.
	Kind = "actors.erase"
	// announceTimeout is the timeout for announcing an erasure to all other nodes.
	announceTimeout = 5 * time.Second
)

type eraseRequest struct {
	Wedding string       `json:"wedding"`
	Kind    event.IDKind `json:"kind,omitempty"`
	Keys    []string     `json:"keys,omitempty"` // of the couple's stored weddings
	Person  string       `json:"person,omitempty"`
	Agency  string       `json:"agency,omitempty"`
	Before  time.Time    `json:"before"`
	Events  []uint64     `json:"events,omitempty"` // sequence numbers of the subject's events

	Finished bool `json:"finished,omitempty"` // the erasure was announced before, and has now cleared the log
}

// noWedding is never a valid ID. Nodes of the first release would match "" to all events without a wedding.
const noWedding = "a person"

func (r eraseRequest) identity() [4]string {
	return [4]string{r.Wedding, string(r.Kind), r.Person, r.Agency}
}

func (r eraseRequest) subject() (*event.DataSubject, error) {
	if r.Wedding == noWedding && r.Person == "" && r.Agency != "" {
		return event.AgencySubject(r.Agency), nil
	}
	who, err := event.NewDataSubject(r.Wedding, r.Kind, r.Person)
	if err != nil {
		return nil, err
	}
	who.Agency = r.Agency
	return who, nil
}

// announce makes the other nodes skip the erased subject's deliveries that they have in memory.
func (s *Service) announce(ctx context.Context, e erasure) error {
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	var errs []error
	for _, node := range s.OtherNodes() {
		if _, err := remote.Ask[any](ctx, s.Peers, node, Kind, e.eraseRequest); err != nil {
			errs = append(errs, fmt.Errorf("node %s may still send deliveries that it has in memory; repeat the erasure: %w", node, err))
		}
	}
	return errors.Join(errs...)
}

// announceFinished makes all nodes skip the erased deliveries in memory now. A node that misses it skips each when its turn comes.
func (s *Service) announceFinished(ctx context.Context, e erasure) {
	s.Erased.finished.Add(1)
	e.Finished = true
	_ = s.announce(ctx, e)
}

// Serve handles another node's announcement of an erasure.
func (s *Service) Serve(_ context.Context, r eraseRequest) (any, error) {
	if r.Finished {
		s.Erased.finished.Add(1)
		return nil, nil
	}
	who, err := r.subject()
	if err == nil {
		s.Erased.add(s.erasureOf(r, who))
	}
	return nil, err
}

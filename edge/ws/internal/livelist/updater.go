package livelist

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// A round's work is limited, so that a change does not wait for all the lists that are being opened.
	queriesPerRound = 32
	readsPerRound   = 256
	readers         = 8

	// rest is the pause after a round that has left no work. The saves that one change causes then share their reads.
	rest = 20 * time.Millisecond

	// Recheck reads each row once in recheckPeriod calls, or less often if that would exceed readsPerRecheck.
	recheckPeriod   = 15
	readsPerRecheck = 200
)

// Source provides the weddings and their index; see weddings.Client.
type Source interface {
	// Get returns the current record for an ID or alias, or facts.ErrNotFound.
	Get(ctx context.Context, id string) (*wedding.Wedding, error)
	Find(ctx context.Context, q wedding.Query) ([]*wedding.Entry, error)
	WatchKey(key string, changed func()) (stop func())
	WatchIndex(changed func(before, after *wedding.Entry)) (stop func())
}

// Updater keeps one node's lists up to date. Its exported methods may be called concurrently.
type Updater struct {
	source  Source
	now     func() time.Time
	timeout time.Duration
	log     zerolog.Logger
	inbox   inbox

	// Only Run uses the remaining fields.
	lists        map[string]*list          // by Query.key
	byParty      map[string]map[*list]bool // see Query.parties
	rows         map[string]*row           // by key
	unwatchIndex func()                    // set while there are lists
	since        string                    // see firstUpcomingDate

	stale   queue[*list] // to be queried
	failed  queue[*list] // to be queried at the next recheck
	touched queue[*list] // to be flushed

	// These queues have the keys of rows that must be read.
	saved    queue[string] // first
	backlog  queue[string] // after those
	doubtful queue[string] // at the next recheck
	rotation queue[string] // at a later recheck
}

// New returns an Updater. timeout limits a round's use of the log, and log gets a line for each round that fails.
func New(source Source, now func() time.Time, timeout time.Duration, log zerolog.Logger) *Updater {
	return &Updater{
		source: source, now: now, timeout: timeout, log: log, inbox: inbox{filled: make(chan struct{}, 1)},
		lists: map[string]*list{}, byParty: map[string]map[*list]bool{}, rows: map[string]*row{},
	}
}

// Subscribe calls send with the whole list, and then with each change. send must neither block nor close the subscription.
func (u *Updater) Subscribe(q Query, send func(*Update)) *Subscription {
	s := &Subscription{updater: u, query: q, send: send}
	u.inbox.add(func(n *notes) { n.subscriptions.add(s) })
	return s
}

// Recheck retries failed work, and reads some or all rows again. Call it every few seconds.
func (u *Updater) Recheck(all bool) {
	u.inbox.add(func(n *notes) {
		n.recheck = true
		n.recheckAll = n.recheckAll || all
	})
}

// Run serves the subscriptions until ctx is done.
func (u *Updater) Run(ctx context.Context) {
	for u.awaitWork(ctx) {
		u.accept(u.inbox.take())
		limited, cancel := context.WithTimeout(ctx, u.timeout)
		err := cmp.Or(u.queryLists(limited), u.readRows(limited))
		cancel()
		if err != nil && ctx.Err() == nil {
			u.log.Warn().Err(err).Msg("cannot update the live lists of weddings; retrying")
		}
		for _, l := range u.touched.takeAll() {
			l.flush()
		}
	}
	for _, l := range u.lists {
		u.closeList(l)
	}
}

// awaitWork returns false when ctx is done.
func (u *Updater) awaitWork(ctx context.Context) bool {
	if len(u.stale.items)+len(u.saved.items)+len(u.backlog.items) > 0 {
		return ctx.Err() == nil
	}
	rested := time.After(rest)
	select {
	case <-u.inbox.filled:
		<-rested
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// accept queues the work that some notes call for.
func (u *Updater) accept(n notes) {
	if since := firstUpcomingDate(u.now()); since != u.since {
		u.since = since
		for _, l := range u.lists {
			u.dropPast(l)
		}
	}
	if n.recheck {
		u.recheck(n.recheckAll)
	}
	for _, s := range n.subscriptions.items {
		if s.closed() {
			u.leave(s)
		} else {
			u.join(s)
		}
	}
	for key, e := range n.entries {
		u.placeEntry(key, e)
	}
	u.saved.add(n.saved.items...)
}

func (u *Updater) recheck(all bool) {
	u.stale.add(u.failed.takeAll()...)
	u.backlog.add(u.doubtful.takeAll()...)
	if all || len(u.rotation.items) == 0 {
		u.rotation.add(slices.Collect(maps.Keys(u.rows))...)
	}
	due := min(len(u.rows)/recheckPeriod+1, readsPerRecheck)
	if all {
		due = len(u.rotation.items)
	}
	u.backlog.add(u.rotation.take(due)...)
}

// queryLists finds the rows of the next stale lists. It returns the first error.
func (u *Updater) queryLists(ctx context.Context) (first error) {
	for _, l := range u.stale.take(queriesPerRound) {
		if len(l.subscribers) == 0 { // it has been closed
			continue
		}
		q := l.query
		entries, err := u.source.Find(ctx, wedding.Query{Owner: q.Owner, From: q.From, To: q.To, Match: q.matches, Limit: maxRows + 1})
		if err != nil {
			first = cmp.Or(first, err)
			u.failed.add(l)
			continue
		}
		u.setRows(l, entries)
		l.queried = true
		u.touched.add(l)
	}
	return first
}

// readRows reads the next rows. It returns the first error.
func (u *Updater) readRows(ctx context.Context) error {
	var keys queue[string]
	keys.add(u.saved.take(readsPerRound / 2)...) // steady changes must not keep a list from opening
	keys.add(u.backlog.take(readsPerRound - len(keys.items))...)
	due := slices.DeleteFunc(keys.items, func(key string) bool { return u.rows[key] == nil })

	results := make([]content, len(due))
	var group errgroup.Group
	group.SetLimit(readers)
	for i, key := range due {
		group.Go(func() (err error) {
			results[i], err = u.rows[key].read(ctx, u.source)
			return err
		})
	}
	err := group.Wait()

	// While the whole log is unavailable, a list would open without its weddings.
	outage := ctx.Err() != nil || errors.Is(err, stream.ErrUnavailable) && !errors.Is(err, logerr.ErrDamaged)
	for i, key := range due {
		if !results[i].loaded {
			u.doubtful.add(key)
		}
		if results[i].loaded || !outage {
			u.updateRow(u.rows[key], results[i])
		}
	}
	return err
}

// updateRow applies the result of a read. After a failure, the row keeps its content.
func (u *Updater) updateRow(r *row, read content) {
	changed := r.pending()
	if read.loaded {
		changed = !read.equal(r.content)
		r.content = read
	} else {
		r.failed++
	}
	if changed {
		u.touched.add(slices.Collect(maps.Keys(r.lists))...)
	}
}

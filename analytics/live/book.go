package live

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// Span is how far back a Book goes, to the minute.
const Span = time.Hour

const minutes = int64(Span / time.Minute)

// DefaultMaxBytes is the default memory limit of a Book.
const DefaultMaxBytes = 64 << 20

// Config configures [NewBook].
type Config struct {
	MaxBytes int              // memory limit for past minutes; default DefaultMaxBytes
	Now      func() time.Time // default time.Now
}

// Book counts a node's deliveries of the last hour. It is safe for concurrent use.
type Book struct {
	maxBytes int
	now      func() time.Time

	mu    sync.Mutex
	since time.Time // the start of the data, which advances if pages are evicted early
	pages []*page   // one per minute, newest last; only the last is open
	bytes int       // total size of the closed pages
}

// NewBook returns a Book that counts from now on.
func NewBook(cfg Config) *Book {
	b := &Book{maxBytes: cfg.MaxBytes, now: cfg.Now}
	if b.maxBytes <= 0 {
		b.maxBytes = DefaultMaxBytes
	}
	if b.now == nil {
		b.now = time.Now
	}
	b.since = b.now().UTC()
	return b
}

// Attempted counts a call to a vendor, and whether it delivered.
func (b *Book) Attempted(vendor, integration string, delivered bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	p := b.page()
	p.vendors.entry(vendor).attempted(delivered)
	p.integrations.entry(integration).attempted(delivered)
}

// Ended counts a finished delivery, or its first late failure. It ignores replays and resends, because a Book cannot
// change past minutes.
func (b *Book) Ended(r *event.DeliveryRecord) {
	excluded := r.Excluded()
	if excluded == event.ExcludedReplay && !r.RevokesSuccess() {
		return
	}
	if excluded == event.ExcludedLoadTest || r.Result.Reason == event.ReasonUnreachable {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	p := b.page()
	vendor, integration := p.vendors.entry(r.Vendor), p.integrations.entry(r.Integration)
	took := r.Result.FinishedAt.Sub(r.CountsFrom())
	for _, e := range []*entry{vendor, integration} {
		switch {
		case r.RevokesSuccess():
			e.lateFailures++
		case excluded != "":
			e.excluded++
		case r.Result.Outcome == event.Dead:
			e.dead++
		default:
			e.delivery(binOf(took), took <= model.LatencyLimit)
		}
	}
}

// page returns the current minute's page. If the clock goes backward, it keeps using the newest page.
func (b *Book) page() *page {
	minute := b.now().Unix() / 60
	if n := len(b.pages); n > 0 {
		last := b.pages[n-1]
		if minute <= last.minute {
			return last
		}
		b.pages[n-1] = &page{last.minute, last.vendors.closed(""), last.integrations.closed("")} // a new page, because readers may still use the old one
		b.bytes += b.pages[n-1].bytes()
	}
	b.pages = append(b.pages, &page{minute: minute})
	for len(b.pages) > 1 && (b.pages[0].minute <= minute-minutes || b.bytes > b.maxBytes) {
		b.bytes -= b.pages[0].bytes()
		if b.pages[0].minute > minute-minutes {
			b.since = time.Unix(60*(b.pages[0].minute+1), 0).UTC()
		}
		b.pages[0] = nil
		b.pages = b.pages[1:]
	}
	return b.pages[len(b.pages)-1]
}

// read returns a cursor on an immutable copy of each minute that the query covers, and the start of their data. It
// blocks counting while it runs, so it copies only the part of the current minute that the query needs.
func (b *Book) read(q Query) (all []cursor, since time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	first := b.now().Unix()/60 - int64(q.Last) + 1
	for _, p := range b.pages {
		switch {
		case p.minute < first:
		case q.By == model.ByIntegration:
			all = append(all, cursor{minute: p.minute, sheet: p.integrations.closed(q.Key)})
		case q.By == model.ByVendor:
			all = append(all, cursor{minute: p.minute, sheet: p.vendors.closed(q.Key)})
		default:
			all = append(all, cursor{minute: p.minute, sheet: p.vendors.closed("")})
		}
	}
	if since = time.Unix(60*first, 0).UTC(); since.Before(b.since) {
		since = b.since
	}
	return all, since
}

package retention

import (
	"context"
	"sync"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// fillsFor is how long the result of Fills is cached.
const fillsFor = 2 * time.Second

// Fill describes how full one part of the log is.
type Fill struct {
	Part     string
	Ratio    float64 // 1 is full
	GivesWay bool    // when full, the part evicts its oldest entries instead of refusing new ones
	Full     bool    // there is no room for another large entry
	// MakesRoom is true for the events while enough of them can be removed. A high Ratio is then normal.
	MakesRoom bool
}

// Setting returns the node's setting that enlarges the part, such as log.eventBytes.
func (f Fill) Setting() string { return layout.SettingOf(f.Part) }

// isFull reports whether a part has too little room for the largest event. For small parts, the threshold is
// 1/64 of their size.
func isFull(taken, size uint64) bool { return size-min(taken, size) < min(512<<10, size/64) }

// fills caches the result of Fills.
type fills struct {
	mu  sync.Mutex
	at  time.Time
	all []Fill
}

// Fills reports how full each part of the log is. The result may be up to two seconds old.
func (en *Enforcer) Fills(ctx context.Context) ([]Fill, error) {
	f := &en.fills
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.at) < fillsFor {
		return f.all, nil
	}
	all, err := en.CurrentFills(ctx)
	if err == nil {
		f.at, f.all = time.Now(), all
	}
	return all, err
}

// CurrentFills is like Fills, but its result reflects every write that has finished.
func (en *Enforcer) CurrentFills(ctx context.Context) ([]Fill, error) {
	streams, err := en.Statuses(ctx)
	if err != nil {
		return nil, err
	}
	all := make([]Fill, 0, len(streams))
	for _, s := range streams {
		if s.MaxBytes == 0 {
			continue
		}
		fill, usable := Fill{Part: layout.PartOf(s.Name), Ratio: float64(s.Bytes) / float64(s.MaxBytes)}, s.MaxBytes
		switch s.Name {
		case layout.StreamOf(layout.BucketConfig), layout.StreamOf(layout.BucketSecrets):
			usable -= usable / layout.ReserveShare
		case layout.Events:
			fill.MakesRoom = en.canMakeRoom(ctx, s)
		}
		_, fill.GivesWay = space.Evictable(s.Name)
		fill.Full = !fill.MakesRoom && isFull(s.Bytes, usable)
		all = append(all, fill)
	}
	return all, nil
}

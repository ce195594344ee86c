package keeper

import (
	"strings"
	"sync"

	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/wedding"
)

// waysCache holds the results of [Directory.Ways] until the configuration or the suppression list changes. Every change of a
// wedding needs its ways, and few changes alter them.
type waysCache struct {
	reconfigured, suppressed <-chan struct{}

	byKey sync.Map // each wedding's cachedWays
}

type cachedWays struct {
	inputs uint64
	hash   string
}

func (s *Service) currentWays() *waysCache {
	cache := s.ways.Load()
	if cache == nil || waits.IsClosed(cache.reconfigured) || waits.IsClosed(cache.suppressed) {
		cache = &waysCache{reconfigured: s.Registry.Changed(), suppressed: s.Suppressions.Changed()}
		s.ways.Store(cache)
	}
	return cache
}

// recentWays returns a wedding's ways, from the cache if possible.
func (d *Directory) recentWays(e *wedding.Entry) string {
	stored, _ := d.currentWays().byKey.Load(e.Key)
	if cached, ok := stored.(cachedWays); ok && cached.inputs == d.WaysInputs(e) {
		return cached.hash
	}
	return d.Ways(e)
}

// WaysInputs hashes what [Directory.Ways] reads from the index. A channel can name another wedding, whose agency decides
// whom the channel reaches.
func (s *Service) WaysInputs(e *wedding.Entry) uint64 {
	texts := []string{e.ID, e.Agency, strings.Join(e.Owners, "\n")}
	for _, channel := range e.Channels {
		texts = append(texts, channel, s.Registry.Agencies.OfWeddingOn(channel))
	}
	return shorthash.Number(texts...)
}

package journal

import (
	"fmt"
	"strings"
)

const (
	mib = 1 << 20
	gib = 1 << 30

	defaultMaxStore = 32 * gib
	minStore        = 64 * mib

	// least is the minimum size of a stream, and leastLeft covers the minimums of all streams except those of the
	// weddings. The minimums matter because a node stops working if there is no room to renew its leases.
	least       = mib / 4
	leastConfig = mib
	leastRouted = mib / 2 // enough for several shards with the maximum number of open events
	leastLeft   = 4 * mib
)

// sizes holds the size limit of each stream, in bytes.
type sizes struct {
	store                         int64 // the total; 0 means whatever the external server allows
	events, work, records, dead   int64
	config, secrets, shards, seen int64
	answers, clients, syncs       int64
	routed, weddings, index       int64
}

// bytesOf returns the size of a stream as set by the configuration, directly or through MaxStore. It returns 0 if the
// size is automatic. An edge node has no store, so its MaxStore has no effect.
func (c Config) bytesOf(name string) int64 {
	s := configuredSizes(c)
	if edge := c.Cluster != nil && c.Dir == ""; c.MaxStore > 0 && !edge {
		s, _ = chooseSizes(c, "", 0) // Open has already reported any error
	}
	return map[string]int64{
		streamEvents: s.events, streamWork: s.work, streamRecords: s.records, streamDead: s.dead,
		streamOf(bucketSeen): s.seen, streamOf(bucketAnswers): s.answers, streamOf(bucketClients): s.clients, streamOf(bucketSyncs): s.syncs,
		streamWeddings: s.weddings, streamIndex: s.index,
	}[name]
}

func configuredSizes(c Config) sizes {
	s := sizes{
		events: c.EventBytes, work: c.WorkBytes, records: c.RecordBytes, dead: c.DeadBytes,
		seen: c.SeenBytes, answers: c.AnswerBytes, weddings: c.WeddingBytes, store: c.MaxStore,
	}
	if s.weddings > 0 {
		s.index = max(s.weddings/indexShare, least)
	}
	return s
}

// partOf returns the name of a stream as shown to operators.
func partOf(name string) string {
	switch name {
	case streamEvents:
		return "events"
	case streamWork:
		return "work"
	case streamRecords:
		return "records"
	case streamDead:
		return "dead"
	case streamWeddings:
		return "weddings"
	case streamIndex:
		return "wedding-index"
	}
	return strings.TrimPrefix(name, "KV_")
}

// chooseSizes keeps the configured sizes and divides the remaining space among the other streams, in proportion to
// their default sizes. No stream gets less than its minimum. Streams exceed their defaults only if MaxStore is set, and
// only if their contents grow with the traffic. room is the disk space available to the store, or 0 if unknown.
func chooseSizes(cfg Config, path string, room int64) (sizes, error) {
	s := configuredSizes(cfg)
	if room > 0 && s.store == 0 {
		s.store = max(min(defaultMaxStore, room/5*4), minStore)
	}
	fixed := s.events + s.work + s.records + s.dead + s.seen + s.answers + s.weddings + s.index
	open := []struct {
		size         *int64
		usual, least int64
		grows        bool
	}{
		{&s.events, 8 * gib, least, true},
		{&s.work, 4 * gib, least, true},
		{&s.records, 10 * gib, least, true},
		{&s.dead, gib, least, true},
		{&s.config, 256 * mib, leastConfig, false},
		{&s.secrets, 64 * mib, least, false},
		{&s.shards, 16 * mib, least, false},
		{&s.routed, 16 * mib, leastRouted, false},
		{&s.seen, 2 * gib, least, true},
		{&s.answers, 512 * mib, least, true},
		{&s.clients, 256 * mib, least, true},
		{&s.syncs, 256 * mib, least, true},
		{&s.weddings, 2 * gib, least, true},
		{&s.index, 2 * gib / indexShare, least, true},
	}
	var usual, sure, growing int64
	for _, o := range open {
		if *o.size == 0 {
			usual += o.usual
			sure += o.least
			if o.grows {
				growing += o.usual
			}
		}
	}
	left := s.store - fixed
	if s.store > 0 && left < leastLeft {
		return s, &StoreError{path, fmt.Errorf("%w: MaxStore is %d bytes and the configured stream sizes use %d of them, but %d must remain for the other streams", ErrFull, s.store, fixed, int64(leastLeft)), "raise MaxStore or lower the sizes"}
	}
	for _, o := range open {
		switch {
		case *o.size > 0:
		case cfg.MaxStore > 0 && usual <= left && o.grows:
			*o.size = o.usual + int64(float64(o.usual)/float64(growing)*float64(left-usual))
		case s.store == 0 || usual <= left:
			*o.size = o.usual
		default:
			*o.size = o.least + int64(float64(o.usual)/float64(usual)*float64(max(left-sure, 0)))
		}
	}
	return s, nil
}

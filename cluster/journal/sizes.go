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

	// least is the minimum size of a stream, and leastLeft covers the minimums of all streams. The minimums
	// matter because a node stops working if there is no room to renew its leases.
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
	routed                        int64
}

// bytesOf returns the configured size of a stream, or 0 if none is configured.
func (c Config) bytesOf(name string) int64 {
	switch name {
	case streamEvents:
		return c.EventBytes
	case streamWork:
		return c.WorkBytes
	case streamRecords:
		return c.RecordBytes
	case streamDead:
		return c.DeadBytes
	case streamOf(bucketSeen):
		return c.SeenBytes
	case streamOf(bucketAnswers):
		return c.AnswerBytes
	}
	return 0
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
	}
	return strings.TrimPrefix(name, "KV_")
}

// chooseSizes keeps the configured sizes and divides the remaining space among the other streams. Each gets its
// minimum plus a share in proportion to its default size. room is the disk space available to the store, or 0 if
// unknown.
func chooseSizes(cfg Config, path string, room int64) (sizes, error) {
	s := sizes{
		events: cfg.EventBytes, work: cfg.WorkBytes, records: cfg.RecordBytes, dead: cfg.DeadBytes,
		seen: cfg.SeenBytes, answers: cfg.AnswerBytes, store: cfg.MaxStore,
	}
	if room > 0 && s.store == 0 {
		s.store = max(min(defaultMaxStore, room/5*4), minStore)
	}
	fixed := s.events + s.work + s.records + s.dead + s.seen + s.answers
	open := []struct {
		size         *int64
		usual, least int64
	}{
		{&s.events, 8 * gib, least},
		{&s.work, 4 * gib, least},
		{&s.records, 10 * gib, least},
		{&s.dead, gib, least},
		{&s.config, 256 * mib, leastConfig},
		{&s.secrets, 64 * mib, least},
		{&s.shards, 16 * mib, least},
		{&s.routed, 16 * mib, leastRouted},
		{&s.seen, 2 * gib, least},
		{&s.answers, 512 * mib, least},
		{&s.clients, 256 * mib, least},
		{&s.syncs, 256 * mib, least},
	}
	var usual, sure int64
	for _, o := range open {
		if *o.size == 0 {
			usual += o.usual
			sure += o.least
		}
	}
	left := s.store - fixed
	if s.store > 0 && left < leastLeft {
		return s, &StoreError{path, fmt.Errorf("%w: MaxStore is %d bytes and the configured stream sizes use %d of them, but %d must remain for the other streams", ErrFull, s.store, fixed, int64(leastLeft)), "raise MaxStore or lower the sizes"}
	}
	for _, o := range open {
		switch {
		case *o.size > 0:
		case s.store == 0 || usual <= left:
			*o.size = o.usual
		default:
			*o.size = o.least + int64(float64(o.usual)/float64(usual)*float64(left-sure))
		}
	}
	return s, nil
}

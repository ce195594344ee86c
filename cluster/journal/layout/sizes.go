package layout

import (
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	mib = 1 << 20
	gib = 1 << 30

	defaultMaxStore = 32 * gib // size of the log (setting log.maxStore); if exceeded: log_full
	minStore        = 64 * mib

	// least is the minimum size of a stream, and leastLeft covers the minimums of all streams except the weddings'
	// streams. The minimums matter because a node stops working if there is no room to renew its leases.
	least       = mib / 4
	leastConfig = mib
	leastRouted = mib / 2 // enough for several shards with the maximum number of open events
	leastLeft   = 4 * mib
)

// sizes holds the size limit of each stream in bytes, by name.
type sizes map[string]int64

// share describes the default size of a stream.
type share struct {
	usual, least int64
	setting      string // the node's setting that enlarges it
}

const (
	// secretsShare is how much smaller the secrets are than the configuration.
	secretsShare = 8
	// storeSetting enlarges every stream whose own size is not set.
	storeSetting = "log.maxStore"
)

var shares = map[string]share{
	Events:                  {8 * gib, least, "log.eventBytes"},
	Work:                    {4 * gib, least, "log.workBytes"},
	Records:                 {10 * gib, least, "log.recordBytes"},
	Dead:                    {gib, least, "log.deadBytes"},
	StreamOf(BucketConfig):  {512 * mib, leastConfig, "log.configBytes"},
	StreamOf(BucketSecrets): {512 * mib / secretsShare, least, "log.configBytes"},
	StreamOf(BucketShards):  {16 * mib, least, storeSetting},
	StreamOf(BucketRouted):  {16 * mib, leastRouted, storeSetting},
	StreamOf(BucketSeen):    {2 * gib, least, "log.seenBytes"},
	StreamOf(BucketAnswers): {512 * mib, least, "log.answerBytes"},
	StreamOf(BucketClients): {256 * mib, least, storeSetting},
	StreamOf(BucketSyncs):   {256 * mib, least, storeSetting},
	Weddings:                {2 * gib, least, "log.weddingBytes"},
	WeddingIndex:            {2 * gib / indexShare, least, "log.weddingBytes"},
}

// Budget has the size limits of journal.Config.
type Budget struct {
	MaxStore                                          int64
	EventBytes, WorkBytes, RecordBytes, DeadBytes     int64
	SeenBytes, AnswerBytes, WeddingBytes, ConfigBytes int64
}

// Fixed returns the sizes that the budget sets directly.
func (b Budget) Fixed() sizes {
	s := sizes{
		Events: b.EventBytes, Work: b.WorkBytes, Records: b.RecordBytes, Dead: b.DeadBytes,
		StreamOf(BucketSeen): b.SeenBytes, StreamOf(BucketAnswers): b.AnswerBytes, Weddings: b.WeddingBytes,
	}
	if b.ConfigBytes > 0 {
		s[StreamOf(BucketConfig)] = b.ConfigBytes
		s[StreamOf(BucketSecrets)] = max(b.ConfigBytes/secretsShare, least)
	}
	if b.WeddingBytes > 0 {
		s[WeddingIndex] = max(b.WeddingBytes/indexShare, least)
	}
	return s
}

// StoreSize returns the limit for all streams together. 0 means whatever the external server allows.
func (b Budget) StoreSize(room int64) int64 {
	if room > 0 && b.MaxStore == 0 {
		return max(min(defaultMaxStore, room/5*4), minStore)
	}
	return b.MaxStore
}

// Divide keeps the configured sizes and divides the remaining space among the other streams, in proportion to
// their default sizes. No stream gets less than its minimum. Streams exceed their defaults only if MaxStore is set.
// room is the disk space available to the store, or 0 if unknown.
func (b Budget) Divide(path string, room int64) (sizes, error) {
	s, store := b.Fixed(), b.StoreSize(room)
	var fixed, usual, sure int64
	for name, o := range shares {
		if fixed += s[name]; s[name] == 0 {
			usual += o.usual
			sure += o.least
		}
	}
	left := store - fixed
	if store > 0 && left < leastLeft {
		return s, logerr.Store(path, fmt.Errorf("%w: MaxStore is %d bytes and the configured stream sizes use %d of them, but %d must remain for the other streams", stream.ErrFull, store, fixed, int64(leastLeft)), "raise MaxStore or lower the sizes")
	}
	for name, o := range shares {
		switch {
		case s[name] > 0:
		case b.MaxStore > 0 && usual <= left:
			s[name] = o.usual + int64(float64(o.usual)/float64(usual)*float64(left-usual))
		case store == 0 || usual <= left:
			s[name] = o.usual
		default:
			s[name] = o.least + int64(float64(o.usual)/float64(usual)*float64(max(left-sure, 0)))
		}
	}
	return s, nil
}

// SettingOf returns the node's setting that enlarges a part of the log, such as log.eventBytes.
func SettingOf(part string) string {
	for name, s := range shares {
		if PartOf(name) == part {
			return s.setting
		}
	}
	return storeSetting
}

// Limits on messages.
const (
	// MaxMessage limits the size of an entry; if exceeded: payload_too_large. A dead letter with the largest event and the largest request fits.
	MaxMessage = 4 << 20
	// EntryOverhead is an upper bound on what JetStream stores with a value, apart from the key.
	EntryOverhead = 128
	// ReserveShare is the size of a bucket divided by the size of its reserve; see package buckets.
	ReserveShare = 16
	// MarkerBytes is the size of the marker bucket.
	MarkerBytes = mib
)

// FullError means that one part of the log has reached its size limit. A full disk or NATS account causes a plain ErrFull.
type FullError struct {
	Part string // as in Fill
}

func (e *FullError) Error() string {
	return fmt.Sprintf("the part %q has no room; raise %s", e.Part, SettingOf(e.Part))
}

// Unwrap returns ErrFull.
func (e *FullError) Unwrap() error { return stream.ErrFull }

// WithFullPart adds a *FullError to the error of a write, if the write has reached the limit of the named stream.
func WithFullPart(name string, err error) error {
	if !IsStreamFull(err) {
		return err
	}
	return fmt.Errorf("%w: %w", err, &FullError{Part: PartOf(name)})
}

// IsStreamFull reports whether a write hit the size limit of its stream. Removing events would not help with the
// other causes of ErrFull, such as the limit of a NATS account.
func IsStreamFull(err error) bool {
	return err != nil && strings.Contains(err.Error(), "maximum bytes exceeded") // the server's ErrMaxBytes
}

// StreamStatus is the state of one stream. Names that start with "KV_" are buckets.
type StreamStatus struct {
	Name     string `json:"name"`
	Messages uint64 `json:"messages"`
	Bytes    uint64 `json:"bytes"`
	MaxBytes uint64 `json:"maxBytes"`
	FirstSeq uint64 `json:"firstSeq"`
	LastSeq  uint64 `json:"lastSeq"`
}

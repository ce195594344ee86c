// Package layout defines what the log stores: the names, definitions and sizes of its streams and buckets, their subjects, and
// the encoding of their messages. It has no state and makes no requests.
package layout

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
)

// The names of the streams and buckets, and how long they keep their entries.
const (
	Events  = "EV"
	Work    = "DL"
	Dead    = "DEAD"
	Records = "REC"

	BucketConfig  = "config"
	BucketSecrets = "secrets"
	BucketShards  = "shards"
	BucketRouted  = "routed"
	BucketSeen    = "seen"
	BucketAnswers = "answers"
	BucketClients = "clients"
	BucketSyncs   = "syncs"
	BucketMarker  = "wedsync" // only in a log that several nodes share

	DedupWindow = 10 * time.Minute
	deadAge     = 30 * 24 * time.Hour
	SeenAge     = 8 * 24 * time.Hour
	answerAge   = 24 * time.Hour
	clientAge   = 400 * 24 * time.Hour // matches the retention of deliveries in analytics
	syncAge     = 7 * 24 * time.Hour
)

// The streams of the weddings.
const (
	Weddings     = weddingstore.Records
	WeddingIndex = weddingstore.Index

	OverlaySubjects = weddingstore.OverlayPrefix + "*"
	// indexShare is the size of the records' stream divided by the size of the index stream.
	indexShare = 16
)

// WeddingStreams returns the names of the streams of the WeddingStore. The logs and backups of earlier releases lack
// them. A backup copies them in this order, so that every indexed wedding has a record.
func WeddingStreams() []string { return []string{WeddingIndex, Weddings} }

// BackedUp returns the streams of a backup, in the order in which they are copied. The snapshots are taken at
// different times, so the order matters:
//
//   - Each stream comes before the streams that its work moves to. Work that moves during the backup then
//     appears in at least one snapshot, so it may be repeated but is never lost.
//   - Deduplication buckets come before the data that they protect.
//   - Integrations come after their deliveries.
//
// Leases are not backed up, because they are meaningless after a restore.
func BackedUp() []string {
	return slices.Concat(
		[]string{StreamOf(BucketSeen), StreamOf(BucketAnswers), StreamOf(BucketRouted), Events, Work, Dead, Records},
		WeddingStreams(),
		[]string{StreamOf(BucketClients), StreamOf(BucketSyncs), StreamOf(BucketConfig), StreamOf(BucketSecrets)},
	)
}

// AllStreams returns the streams of a backup and the stream of the leases.
func AllStreams() []string { return append(BackedUp(), StreamOf(BucketShards)) }

// SyncedStreams returns the streams that a single node syncs on demand. always is journal.Config.SyncAlways.
func SyncedStreams(always bool) []string {
	names := []string{Events, Work, Dead}
	if always {
		names = append(names, Weddings, WeddingIndex)
		for _, bucket := range []string{BucketConfig, BucketSecrets, BucketSeen, BucketAnswers, BucketClients, BucketSyncs} {
			names = append(names, StreamOf(bucket))
		}
	}
	return names
}

// StreamOf returns the name of a bucket's stream.
func StreamOf(bucket string) string { return "KV_" + bucket }

// KeysOf returns the filter for all keys of a bucket.
func KeysOf(bucket string) string { return SubjectOf(bucket, ">") }

// SubjectOf returns the subject of a key.
func SubjectOf(bucket, key string) string { return "$KV." + bucket + "." + key }

var parts = map[string]string{
	Events: "events", Work: "work", Records: "records", Dead: "dead", Weddings: "weddings", WeddingIndex: "wedding-index",
}

// PartOf returns the name of a stream as shown to operators.
func PartOf(name string) string { return cmp.Or(parts[name], strings.TrimPrefix(name, "KV_")) }

// Contents says what each stream stores, in the words of the manual.
var Contents = map[string]string{
	Events: "events", Work: "pending deliveries", Dead: "dead letters", Records: "records for analytics",
	Weddings: "weddings", WeddingIndex: "the list of weddings",
	StreamOf(BucketConfig):  "the configuration (contacts, integrations, mappings and API keys)",
	StreamOf(BucketSecrets): "the secrets of integrations",
	StreamOf(BucketShards):  "the leases of shards",
	StreamOf(BucketRouted):  "the routing progress",
	StreamOf(BucketSeen):    "the IDs of received webhooks",
	StreamOf(BucketAnswers): "the responses to idempotent requests",
	StreamOf(BucketClients): "the state of synced clients",
	StreamOf(BucketSyncs):   "the results of client syncs",
	StreamOf(BucketMarker):  "the cluster's shared keys",
	"":                      "the replication log",
}

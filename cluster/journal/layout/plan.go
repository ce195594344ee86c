package layout

import (
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
)

// The modes of a store. A store cannot be opened in a different mode, because JetStream would lose its data.
const (
	Standalone = "standalone"
	Cluster    = "cluster"
	External   = "external"
)

// The versions of the store's layout, and of a backup. This release reads both.
const (
	FirstFormat = 1
	Format      = 2
)

// AssetsVersion is the version of the stream and bucket definitions. Raise it with every change that existing
// clusters must apply. A node applies its definitions if the cluster's marker has a lower version.
const AssetsVersion = 3

// Plan is what a node wants the streams and buckets to be. It does not change once the node has connected.
type Plan struct {
	Mode        string
	Shared      bool // several nodes use an external log
	Replicas    int
	RetryWindow time.Duration // how long JetStream must remember an id on a single node
	Sizes       sizes         // of new streams
	Configured  sizes         // those that the operator has set; 0 if a size is automatic
}

// Alone reports whether only this process uses the log.
func (p Plan) Alone() bool { return p.Mode == Standalone }

// Distributed reports whether the log has several nodes or several replicas. Its requests can then fail for a while,
// because of other nodes or an election.
func (p Plan) Distributed() bool {
	sharedOrReplicated := p.Shared || p.Replicas > 1
	return p.Mode == Cluster || p.Mode == External && sharedOrReplicated
}

// KeepBytes returns the size limit to apply to an existing stream. The limit never drops below the stored size,
// because JetStream would delete the oldest messages. Nodes that share a log may differ in their disks and settings,
// so the existing limit stays unless the operator has configured one.
func (p Plan) KeepBytes(name string, wanted int64, info *jetstream.StreamInfo) int64 {
	if p.Distributed() && p.Configured[name] == 0 {
		wanted = info.Config.MaxBytes
	}
	return max(wanted, int64(info.State.Bytes))
}

// KeepReplicas returns the number of replicas to apply to an existing stream. In a cluster, that number changes only
// when it is safe (see package cores), and not because a node starts.
func (p Plan) KeepReplicas(info *jetstream.StreamInfo) int {
	if p.Mode == Cluster {
		return info.Config.Replicas
	}
	return p.Replicas
}

// Streams returns the definitions of the streams.
func (p Plan) Streams() []jetstream.StreamConfig {
	s := p.Sizes
	base := jetstream.StreamConfig{
		Storage: jetstream.FileStorage, Discard: jetstream.DiscardNew, AllowDirect: true,
		Duplicates: DedupWindow, MaxMsgs: -1, MaxConsumers: -1, Replicas: p.Replicas,
	}
	events, work, dead, records := base, base, base, base

	events.Name, events.Subjects = Events, []string{"ev.*.>"}
	events.MaxBytes = s[Events] // the journal removes old events itself; see package retention
	if p.Alone() {              // the journal deduplicates older ids itself; see package standalone
		events.Duplicates, records.Duplicates = p.RetryWindow, p.RetryWindow
	} else {
		events.AllowAtomicPublish = true
	}

	work.Name, work.Subjects = Work, []string{"dl.*.*", "park.*.*", "wait.*.*.*.*.*.*"}
	work.MaxBytes, work.AllowAtomicPublish = s[Work], true

	dead.Name, dead.Subjects = Dead, []string{"dead.*"}
	dead.MaxAge, dead.MaxBytes = deadAge, s[Dead]

	records.Name, records.Subjects, records.MaxBytes = Records, []string{RecordSubject}, s[Records]
	records.AllowAtomicPublish = true

	// These buckets are created as plain streams, because JetStream's own buckets do not allow erasing a
	// message.
	clients, syncs := base, base
	clients.Name, clients.Subjects, clients.MaxAge, clients.MaxBytes = StreamOf(BucketClients), []string{KeysOf(BucketClients)}, clientAge, s[StreamOf(BucketClients)]
	syncs.Name, syncs.Subjects, syncs.MaxAge, syncs.MaxBytes = StreamOf(BucketSyncs), []string{KeysOf(BucketSyncs)}, syncAge, s[StreamOf(BucketSyncs)]
	clients.MaxMsgsPerSubject, syncs.MaxMsgsPerSubject = 1, 1

	weddings, index := weddingConfigs(base, s)
	return []jetstream.StreamConfig{events, work, dead, records, clients, syncs, weddings, index}
}

// Buckets returns the definitions of the buckets that are not among the Streams.
func (p Plan) Buckets() (buckets []jetstream.KeyValueConfig) {
	for _, name := range []string{BucketConfig, BucketSecrets, BucketShards, BucketRouted, BucketSeen, BucketAnswers} {
		buckets = append(buckets, jetstream.KeyValueConfig{
			Bucket: name, History: 1, MaxBytes: p.Sizes[StreamOf(name)], Storage: jetstream.FileStorage, Replicas: p.Replicas,
			TTL: map[string]time.Duration{BucketSeen: SeenAge, BucketAnswers: answerAge}[name],
		})
	}
	return buckets
}

// weddingConfigs returns the definitions of the records' stream and the index stream.
func weddingConfigs(base jetstream.StreamConfig, s sizes) (records, index jetstream.StreamConfig) {
	base.MaxMsgsPerSubject = 1 // the messages have no ids, so the deduplication window stays empty
	records, index = base, base
	records.Name, records.Subjects, records.MaxBytes = Weddings, []string{weddingstore.RecordPrefix + "*", OverlaySubjects}, s[Weddings]
	index.Name, index.Subjects, index.MaxBytes = WeddingIndex, []string{weddingstore.IndexPrefix + "*"}, s[WeddingIndex]
	index.AllowMsgTTL = true // for removal markers
	return records, index
}

// ReplacingStreams returns the names of the streams that keep one message per subject.
func ReplacingStreams() (names []string) {
	for _, c := range (Plan{}).Streams() {
		if c.MaxMsgsPerSubject == 1 {
			names = append(names, c.Name)
		}
	}
	for _, c := range (Plan{}).Buckets() {
		names = append(names, StreamOf(c.Bucket))
	}
	return names
}

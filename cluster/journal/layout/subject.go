package layout

import (
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
)

// MaxShards is the maximum number of shards in a log.
const MaxShards = 256

// Shards is the number of shards in a log, on which the subjects of its events and deliveries depend.
type Shards int

// Of returns the shard of a channel name or an integration id.
func (n Shards) Of(id string) int { return int(xxhash.Sum64String(id) % uint64(n)) }

// EventSubject returns the subject of a channel's events.
func (n Shards) EventSubject(channel string) string {
	return evsubject.Of(n.Of(channel), channel)
}

// WorkSubject returns the subject of a delivery that is due.
func (n Shards) WorkSubject(d *event.Delivery) string { return n.WorkSubjectOf(d.Integration) }

// WorkSubjectOf returns the subject of an integration's queue.
func (n Shards) WorkSubjectOf(integration string) string {
	return "dl." + strconv.Itoa(n.Of(integration)) + "." + integration
}

// ParkSubjectOf returns the subject of the deliveries that an earlier release has parked for an integration.
func (n Shards) ParkSubjectOf(integration string) string {
	return "park." + strconv.Itoa(n.Of(integration)) + "." + integration
}

// RecordSubject is the subject of all records.
const RecordSubject = "rec"

// DeadSubject returns the subject of an integration's dead letters.
func DeadSubject(integration string) string { return "dead." + integration }

// UnknownSuffix follows the DeadSubject of incoming webhooks with unknown names, so that they can be left out of counts. No
// integration's ID contains it.
const UnknownSuffix = "~unknown"

// StreamOfSubject returns the stream that stores a subject, or "" for a bucket.
func StreamOfSubject(subject string) string {
	switch kind, _, _ := strings.Cut(subject, "."); kind {
	case "ev":
		return Events
	case "dl", "park", "wait":
		return Work
	case "dead":
		return Dead
	case "wed", "wedover":
		return Weddings
	case "wedix":
		return WeddingIndex
	case RecordSubject:
		return Records
	}
	return ""
}

// WorkOf returns the filter for the queues of a shard.
func WorkOf(shard int) string { return "dl." + strconv.Itoa(shard) + ".*" }

// IntegrationOf returns the integration in the subject of a queued or parked delivery.
func IntegrationOf(subject string) string { return subject[strings.LastIndexByte(subject, '.')+1:] }

// CopyPrefix precedes an event's sequence in the subject of its copy. No shard reads these subjects.
const CopyPrefix = "dl.copy."

// CopySubject returns the subject of an event's copy.
func CopySubject(seq uint64) string { return CopyPrefix + strconv.FormatUint(seq, 10) }

// CopiedEvent returns the sequence of the event whose copy has the subject, or 0 for any other subject.
func CopiedEvent(subject string) uint64 {
	digits, ok := strings.CutPrefix(subject, CopyPrefix)
	if !ok {
		return 0
	}
	seq, _ := strconv.ParseUint(digits, 10, 64) // 0 if invalid
	return seq
}

// ShardsHeader lists the shards of a copy and of the copies that follow it in its atomic batch. Its own shard comes first.
const ShardsHeader = "Wedsync-Shards"

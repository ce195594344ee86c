package journal

import (
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/actors/event"
)

// NATS subjects separate segments with ".", and channels with ":". A "." inside a channel segment is encoded as
// "%", which channel names cannot contain.
var (
	toSubject = strings.NewReplacer(":", ".", ".", "%")
	toChannel = strings.NewReplacer(".", ":", "%", ".")
)

func shardOf(id string, shards int) int { return int(xxhash.Sum64String(id) % uint64(shards)) }

func (j *Journal) eventSubject(channel string) string {
	return "ev." + strconv.Itoa(j.ShardOf(channel)) + "." + toSubject.Replace(channel)
}

// channelOfEvent is the inverse of eventSubject. It returns "" for any other subject.
func channelOfEvent(subject string) string {
	rest, ok := strings.CutPrefix(subject, "ev.")
	if !ok {
		return ""
	}
	_, rest, _ = strings.Cut(rest, ".")
	return toChannel.Replace(rest)
}

// channelOfLive returns the channel of a republished event.
func channelOfLive(subject string) string {
	return toChannel.Replace(strings.TrimPrefix(subject, "live."))
}

// liveSubject returns the subject to subscribe to for a channel name or pattern.
func liveSubject(pattern string) (string, error) { return patternSubject("live", pattern) }

// eventsSubject returns the subject filter for the events of all channels that match the pattern.
func eventsSubject(pattern string) (string, error) { return patternSubject("ev.*", pattern) }

func patternSubject(prefix, pattern string) (string, error) {
	p, err := event.ParsePattern(pattern)
	if err != nil {
		return "", err
	}
	if p.IsChannel() {
		return prefix + "." + toSubject.Replace(pattern), nil
	}
	var b strings.Builder
	b.WriteString(prefix)
	for segment := range strings.SplitSeq(pattern, ":") {
		b.WriteByte('.')
		switch {
		case segment == "**":
			b.WriteByte('>')
		case segment == "*", strings.HasPrefix(segment, "{"):
			b.WriteByte('*')
		default:
			b.WriteString(toSubject.Replace(segment))
		}
	}
	return b.String(), nil
}

func (j *Journal) workSubject(d *event.Delivery) string { return j.workSubjectOf(d.Integration) }
func (j *Journal) parkSubject(d *event.Delivery) string { return j.parkSubjectOf(d.Integration) }

// queueSubject returns the subject for a new delivery: the work queue, or a held subject if it is not due yet.
func (j *Journal) queueSubject(d *event.Delivery) string {
	if d.NotBefore.IsZero() {
		return j.workSubject(d)
	}
	return j.heldSubject(d)
}

func (j *Journal) workSubjectOf(integration string) string {
	return "dl." + strconv.Itoa(j.ShardOf(integration)) + "." + integration
}

func (j *Journal) parkSubjectOf(integration string) string {
	return "park." + strconv.Itoa(j.ShardOf(integration)) + "." + integration
}

const recordSubject = "rec"

func deadSubject(integration string) string { return "dead." + integration }

// streamOfSubject returns the stream that stores a subject, or "" for a bucket.
func streamOfSubject(subject string) string {
	switch kind, _, _ := strings.Cut(subject, "."); kind {
	case "ev":
		return streamEvents
	case "dl", "park", "wait":
		return streamWork
	case "dead":
		return streamDead
	case recordSubject:
		return streamRecords
	}
	return ""
}

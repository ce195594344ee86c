// Package evsubject maps channels and channel patterns to the NATS subjects of their events. An event is stored
// under ev.<shard>.<channel>, and a shared log broadcasts it under cast.<channel>. The package has no state and
// starts no goroutines.
package evsubject

import (
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// NATS subjects separate segments with ".", and channels with ":". A "." inside a channel segment is encoded as
// "%", which channel names cannot contain.
var (
	toSubject = strings.NewReplacer(":", ".", ".", "%")
	toChannel = strings.NewReplacer(".", ":", "%", ".")
)

// All is the filter that matches every event.
const All = "ev.*.>"

// Of returns the subject of a channel's events.
func Of(shard int, channel string) string {
	return "ev." + strconv.Itoa(shard) + "." + toSubject.Replace(channel)
}

// Shard returns the shard in the subject of an event or a pending delivery, or -1 for any other subject.
func Shard(subject string) int {
	_, rest, _ := strings.Cut(subject, ".")
	number, _, _ := strings.Cut(rest, ".")
	shard, err := strconv.Atoi(number)
	if err != nil {
		return -1
	}
	return shard
}

// ShardFilter returns the filter that matches the events of one shard.
func ShardFilter(shard int) string { return "ev." + strconv.Itoa(shard) + ".>" }

// Channel returns the channel of an event's subject. It returns "" for any other subject.
func Channel(subject string) string {
	rest, ok := strings.CutPrefix(subject, "ev.")
	if !ok {
		return ""
	}
	_, rest, _ = strings.Cut(rest, ".")
	return toChannel.Replace(rest)
}

// LivePrefix begins the subject of a broadcast event.
const LivePrefix = livePrefix + "."

const livePrefix = "cast"

// Live returns the subject under which an event with the given stored subject is broadcast.
func Live(subject string) string {
	_, channel, _ := strings.Cut(strings.TrimPrefix(subject, "ev."), ".")
	return LivePrefix + channel
}

// LiveChannel returns the channel of a broadcast event.
func LiveChannel(subject string) string {
	return toChannel.Replace(strings.TrimPrefix(subject, LivePrefix))
}

// LiveFilter returns the subject to subscribe to for a channel name or pattern.
func LiveFilter(pattern string) (string, error) { return patternSubject(livePrefix, pattern) }

// Filter returns the subject filter for the events of all channels that match the pattern.
func Filter(pattern string) (string, error) { return patternSubject("ev.*", pattern) }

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

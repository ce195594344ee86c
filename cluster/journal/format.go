package journal

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A shared log switches to format 2 in two steps. Any node takes a step, once every node that may use the log reads
// that format:
//
//	format 1 ──> format 2, switching ──> format 2
//
// After the first step, no earlier release can open the log. One may have opened it just before, so nodes write the new
// format only after the second step, when gossip has had time to report such a node.

// The versions of the store's layout, and of a backup. This release reads both.
const (
	firstFormat = 1
	format      = 2
)

const (
	formatPoll = 500 * time.Millisecond
	// stepAfter is how long nothing must have been in the way before a step is taken.
	stepAfter = 2 * time.Second
	// absentFor is how long an absent node that is not excused delays the switch. It may be frozen or cut off.
	absentFor = 10 * time.Minute
)

// Upgraded reports whether the log is in format 2, so that this node may write that format. Once true, it stays true. It
// does not block. Readers must accept both formats regardless, because another node may learn of the switch first.
func (j *Journal) Upgraded() bool { return j.isUpgraded.Load() }

// newFormat returns the format of a log that this node creates.
func (j *Journal) newFormat() int {
	if j.cfg.HasOlderNodes != nil && j.cfg.HasOlderNodes() {
		return firstFormat
	}
	return format
}

// openFormat adopts the format of an opened log. A single node switches immediately.
func (j *Journal) openFormat(ctx context.Context) error {
	if j.Alone() || j.marker.dataFormat() == format {
		return j.adoptFormat()
	}
	if j.cfg.Members == nil || j.mode == modeCluster || j.cfg.External.Shared {
		return nil
	}
	if err := j.changeMarker(ctx, func(m *marker) { m.Format, m.Switching = format, false }); err != nil {
		return j.storeError(err)
	}
	return j.adoptFormat()
}

// adoptFormat lets this node write format 2. It first notes the format in the node's directory, so that an earlier
// release stops before it starts its server.
func (j *Journal) adoptFormat() error {
	if m := j.dirMarker; j.dir != nil && m.Format != format {
		m.Format = format
		if err := j.writeMarkerFile(m); err != nil {
			return &StoreError{j.path, err, "check that the disk has free space and that this user can write there"}
		}
	}
	j.isUpgraded.Store(true)
	return nil
}

// storedFormat returns the highest format that any node may have written so far.
func (j *Journal) storedFormat(ctx context.Context) (int, error) {
	switch {
	case j.Upgraded():
		return format, nil
	case j.Alone():
		return j.marker.dataFormat(), nil
	}
	m, _, err := j.sharedMarker(ctx)
	return m.dataFormat(), err
}

// formatSwitch is one node's part in the switch of a shared log.
type formatSwitch struct {
	j        *Journal
	revision uint64    // of the marker at the last check
	since    time.Time // of the last check that failed, or that found a new marker or a node to wait for
	awaited  []string  // the nodes that were last logged
}

// switchFormat returns when the log is in format 2, or ctx is done.
func (j *Journal) switchFormat(ctx context.Context) {
	s := formatSwitch{j: j}
	for logged := false; !j.Upgraded() && signal.Sleep(ctx.Done(), formatPoll); {
		err := stream.Bounded(ctx, useTimeout, s.check)
		if err == nil {
			continue
		}
		s.since = time.Now()
		if !logged && ctx.Err() == nil && !isTransient(j.fail("", err)) {
			logged = true
			j.log.Warn().Err(err).Msg("failed to switch the log to format 2; retrying")
		}
	}
	if j.Upgraded() {
		j.log.Info().Msg("the log has switched to format 2; earlier releases can no longer open it")
	}
}

// check takes the next step if it is due.
func (s *formatSwitch) check(ctx context.Context) error {
	j := s.j
	m, revision, err := j.sharedMarker(ctx)
	if err != nil {
		return err
	}
	if m.dataFormat() >= format {
		return j.adoptFormat()
	}
	if excused := j.excusedNodes(m.Excused); !slices.Equal(excused, m.Excused) { // stored, because this node may restart too
		m.Excused = excused
		_, err = j.buckets[bucketMarker].Update(ctx, markerKey, m.data(), revision)
		return err
	}
	awaited, err := j.awaitedNodes(ctx, m.Excused)
	if err != nil {
		return err
	}
	if len(awaited) > 0 && !slices.Equal(awaited, s.awaited) {
		s.awaited = awaited
		j.log.Info().Strs("nodes", awaited).Msg("the log stays in format 1 until these nodes are up with this release")
	}
	if len(awaited) > 0 || revision != s.revision {
		s.revision, s.since = revision, time.Now()
		return nil
	}
	if time.Since(s.since) < stepAfter {
		return nil
	}
	if err := j.allowOverlays(ctx); err != nil {
		return err
	}
	m.Switching = m.Format == firstFormat
	m.Format = format
	_, err = j.buckets[bucketMarker].Update(ctx, markerKey, m.data(), revision)
	return err
}

// excusedNodes returns the next value of marker.Excused.
func (j *Journal) excusedNodes(stored []string) []string {
	ready, unready, left := j.cfg.Members()
	return sortedWithout(slices.Concat(stored, ready, left), unready)
}

// sortedWithout returns the distinct names that are not among others, in order. It modifies names.
func sortedWithout(names, others []string) []string {
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(others, name) })
	slices.Sort(names)
	return slices.Compact(names)
}

// awaitedNodes returns the sorted names of nodes that may use the log without reading format 2.
func (j *Journal) awaitedNodes(ctx context.Context, excused []string) ([]string, error) {
	ready, unready, _ := j.cfg.Members()
	if len(unready) > 0 {
		return slices.Sorted(slices.Values(unready)), nil
	}
	coreNodes, coresErr := j.CoreNodes(ctx)
	silences, err := j.silences(ctx)
	if err = errors.Join(coresErr, err); err != nil {
		return nil, err
	}
	var users []string
	for _, core := range coreNodes {
		users = append(users, core.Name)
	}
	for name, silence := range silences {
		if silence < stepAfter || silence < absentFor && !slices.Contains(excused, name) {
			users = append(users, name)
		}
	}
	return sortedWithout(users, ready), nil
}

// silences returns for how long each node has not renewed its leases. Every running node renews them, so the result includes
// nodes that gossip does not list. The latest renewal serves as the current time, because the log may have another clock.
func (j *Journal) silences(ctx context.Context) (map[string]time.Duration, error) {
	sessions, err := j.entriesWithPrefix(ctx, bucketShards, lease.SessionPrefix)
	var now time.Time
	for _, m := range sessions {
		if m.Time.After(now) {
			now = m.Time
		}
	}
	silences := map[string]time.Duration{}
	for name, m := range sessions {
		silences[name] = now.Sub(m.Time)
	}
	return silences, err
}

// entriesWithPrefix reads from the leader the entries of a bucket whose keys have a prefix, which must end with a dot. It
// returns them by the rest of their keys.
func (j *Journal) entriesWithPrefix(ctx context.Context, bucket, prefix string) (map[string]jsclient.Message, error) {
	prefix = subjectOf(bucket, prefix)
	entries := map[string]jsclient.Message{}
	for from := uint64(1); ; {
		m, err := j.jet.Find(ctx, streamOf(bucket), jsclient.Next(prefix+">", from))
		if err != nil || m.Seq == 0 {
			return entries, err
		}
		entries[strings.TrimPrefix(m.Subject, prefix)] = m
		from = m.Seq + 1
	}
}

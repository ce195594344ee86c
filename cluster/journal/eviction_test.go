package journal_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/cluster/journal"
)

// Full history streams evict their oldest entries and count them.
func TestFullStreamsEvictOldestEntries(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	const bytes, writers, each = 100_000, 8, 150
	j := open(t, func(c *journal.Config) {
		c.RecordBytes, c.SeenBytes, c.AnswerBytes, c.Metrics = bytes, bytes, bytes, reg
	})
	seen, answers := bucket(t, j, "seen"), bucket(t, j, "answers")
	if _, err := answers.Create(t.Context(), "session.of-somebody", []byte("x")); err != nil {
		t.Fatal(err)
	}
	text := strings.Repeat("x", 300)
	for part, tc := range map[string]struct {
		stream string
		put    func(id string) error
	}{
		"records": {"REC", func(id string) error { return j.Record(t.Context(), id, newRecord(text)) }},
		"seen":    {"KV_seen", func(id string) error { _, err := seen.Create(t.Context(), id, []byte(text)); return err }},
		"answers": {"KV_answers", func(id string) error {
			revision, err := answers.Create(t.Context(), id, nil)
			if err == nil {
				_, err = answers.Update(t.Context(), id, []byte(text), revision)
			}
			if errors.Is(err, journal.ErrConflict) { // already evicted
				return nil
			}
			return err
		}},
	} {
		var all sync.WaitGroup
		for w := range writers {
			all.Go(func() {
				for i := range each {
					if err := tc.put(fmt.Sprintf("id-%d-%d", w, i)); err != nil {
						t.Errorf("%s %d: %v", part, i, err)
						return
					}
				}
			})
		}
		all.Wait()
		s := streamStatus(t, j, tc.stream)
		if s.Bytes > bytes || s.Bytes < bytes/2 {
			t.Errorf("%s: %d bytes are left of %d", part, s.Bytes, bytes)
		}
		removed := partMetric(t, reg, "wedsync_log_removed_total", part)
		kept := s.Messages
		if part == "answers" {
			kept-- // the session
		}
		if removed == 0 || uint64(removed)+kept != writers*each {
			t.Errorf("%s: %v were removed and %d are left of %d", part, removed, kept, writers*each)
		}
	}
	if _, err := answers.Get(t.Context(), "session.of-somebody"); err != nil {
		t.Errorf("a session was evicted: %v", err)
	}
}

// partMetric returns a metric's value for one part of the log.
func partMetric(t *testing.T, from prometheus.Gatherer, metric, part string) float64 {
	t.Helper()
	families, err := from.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == metric && m.GetLabel()[0].GetValue() == part {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	t.Errorf("there is no %s of %s", metric, part)
	return 0
}

package export_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/export"
)

type record = analytics.AuditRow

// lineCounter counts lines, and keeps only the last write.
type lineCounter struct {
	lines int
	last  []byte
}

func (c *lineCounter) Write(p []byte) (int, error) {
	c.lines += bytes.Count(p, []byte("\n"))
	c.last = append(c.last[:0], p...)
	return len(p), nil
}

func TestEachPageIsWrittenBeforeTheNextIsRead(t *testing.T) {
	t.Parallel()
	sizes := []int{export.PageSize, 0, 1, export.PageSize, 7} // a key's restrictions can empty a page
	var out lineCounter
	want := 1
	err := export.Audit().Write(t.Context(), &out, func(_ context.Context, after string) ([]record, string, error) {
		n, _ := strconv.Atoi(after)
		if n > 0 && out.lines != want {
			t.Errorf("%d lines were written before page %d, want %d", out.lines, n, want)
		}
		want += sizes[n]
		if n == len(sizes)-1 {
			return make([]record, sizes[n]), "", nil
		}
		return make([]record, sizes[n]), strconv.Itoa(n + 1), nil
	})
	if err != nil || out.lines != 2009 {
		t.Errorf("%d lines, %v", out.lines, err)
	}
}

func TestFailedExportDoesNotLookComplete(t *testing.T) {
	t.Parallel()
	down := errors.New("the node is down")
	for failsAt, want := range map[string]string{
		"": "",
		"2": "at,actor,action,target,outcome,detail,from,node\n2026-06-06T12:00:00.000Z,,,'=1+1,,,,\n" +
			"the export is incomplete: it stopped after row 1: the node is down\n",
	} {
		var out strings.Builder
		err := export.Audit().Write(t.Context(), &out, func(_ context.Context, after string) ([]record, string, error) {
			if after == failsAt {
				return nil, "", down
			}
			return []record{{At: time.Date(2026, 6, 6, 14, 0, 0, 0, time.FixedZone("", 7200)), Target: "=1+1"}}, "2", nil
		})
		_, begun := errors.AsType[*export.IncompleteError](err)
		if !errors.Is(err, down) || begun != (want != "") || out.String() != want {
			t.Errorf("failing at %q: %v\n%s", failsAt, err, &out)
		}
	}
}

func TestExportStopsAboveMaxRows(t *testing.T) {
	t.Parallel()
	page := make([]record, export.PageSize)
	for total, want := range map[int]error{export.MaxRows: nil, export.MaxRows + 1: export.ErrTooManyRows} {
		var out lineCounter
		left := total
		err := export.Audit()[:1].Write(t.Context(), &out, func(context.Context, string) ([]record, string, error) {
			n := min(left, len(page))
			if left -= n; left == 0 {
				return page[:n], "", nil
			}
			return page, "more", nil
		})
		if !errors.Is(err, want) || bytes.Contains(out.last, []byte("after row 1000000: more than")) != (want != nil) {
			t.Errorf("%d rows: %v after %d lines", total, err, out.lines)
		}
	}
}

func TestExportStopsAfterMaxTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		err := export.Audit().Write(t.Context(), io.Discard, func(ctx context.Context, _ string) ([]record, string, error) {
			select {
			case <-time.After(7 * time.Second):
				return nil, "more", nil
			case <-ctx.Done():
				return nil, "", ctx.Err()
			}
		})
		if !errors.Is(err, export.ErrTooSlow) || time.Since(start) != export.MaxTime {
			t.Errorf("%v after %v", err, time.Since(start))
		}
	})
}

func TestPinConvertsOnlyAges(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 6, 8, 12, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{"2d": "2026-06-06T12:00:00Z", "": "", "-1h": "-1h", "2026-06-01": "2026-06-01"} {
		if got := export.Pin(text, now); got != want {
			t.Errorf("Pin(%q) = %q, want %q", text, got, want)
		}
	}
}

package progress_test

import (
	"slices"
	"testing"

	"github.com/wedsync/wedsync/cluster/progress"
)

func TestBacklogKeepsCausesApart(t *testing.T) {
	t.Parallel()
	const early, missed = progress.Earlier, progress.Missed
	span := func(from, to uint64, cause progress.Cause) progress.Span {
		return progress.Span{From: from, To: to, Cause: cause}
	}
	b := progress.Backlog{}.Add(span(7, 7, missed), span(1, 9, early), span(8, 8, missed), span(5, 20, early), span(11, 11, missed))
	b = b.Remove(span(6, 10, early))
	want := progress.Backlog{span(1, 5, early), span(7, 8, missed), span(11, 20, early), span(11, 11, missed)}
	if !slices.Equal(b, want) || b.Size() != 18 {
		t.Errorf("got %v with %d positions, want %v", b, b.Size(), want)
	}
}

func TestBacklogIsBoundedAndLosesNothing(t *testing.T) {
	t.Parallel()
	var b progress.Backlog
	for i := range uint64(1000) {
		b = b.Add(progress.Span{From: i*i + 1, To: i*i + 1, Cause: progress.Missed})
	}
	if len(b) > 256 {
		t.Errorf("it has %d spans", len(b))
	}
	for i := range uint64(1000) {
		if !slices.ContainsFunc(b, func(s progress.Span) bool { return s.From <= i*i+1 && i*i+1 <= s.To }) {
			t.Fatalf("position %d is lost", i*i+1)
		}
	}
}

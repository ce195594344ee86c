package outbox

import (
	"testing"
	"time"
)

func TestASlowQueryDoesNotMakeARowNewer(t *testing.T) {
	t.Parallel()
	inserted := time.Date(2027, 6, 12, 9, 0, 0, 0, time.UTC)
	asked, answered := inserted.Add(9*time.Second), inserted.Add(15*time.Second)
	for skew, want := range map[time.Duration]time.Time{
		0:          inserted,
		time.Hour:  inserted.Add(-time.Second),
		-time.Hour: inserted.Add(-time.Second),
	} {
		r := row{Created: inserted.Add(skew).UnixMicro(), Age: 10}
		if got := r.insertedAt(asked, answered); !got.Equal(want) {
			t.Errorf("with a database that is %v ahead, the row was inserted at %v, want %v", skew, got, want)
		}
	}
}

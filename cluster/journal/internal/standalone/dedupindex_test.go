package standalone

import (
	"testing"
	"time"
)

func TestDuplicatesAreForgottenAfterTenMinutes(t *testing.T) {
	t.Parallel()
	for after, want := range map[time.Duration]uint64{0: 1, 10 * time.Minute: 1, 11*time.Minute + time.Second: 0, 24 * time.Hour: 0} {
		x, now := dedupIndex{window: 10 * time.Minute}, time.Now()
		x.add("id", 1, now)
		if got := x.find("id", now.Add(after)); got != want {
			t.Errorf("after %v, the id has sequence %d, want %d", after, got, want)
		}
	}
}

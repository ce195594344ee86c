package live

import (
	"testing"
	"time"
)

// A quiet channel is remembered for the retention time, while another channel gets an event every hour.
func TestPrevIsKnownForTheRetentionTime(t *testing.T) {
	t.Parallel()
	at := func(hour int) time.Time { return time.Unix(0, 0).Add(time.Duration(hour) * time.Hour) }
	for hours, want := range map[int]bool{1: true, 72: true, 145: false} {
		for begun := range 72 {
			heads := channelHeads{age: 72 * time.Hour}
			for hour := range begun + hours {
				if heads.swap("busy", 1, at(hour)); hour == begun {
					heads.swap("quiet", 2, at(hour))
				}
			}
			if got := heads.swap("quiet", 3, at(begun+hours)) == 2; got != want {
				t.Errorf("an event from hour %d is known %d hours later: %t, want %t", begun, hours, got, want)
			}
		}
	}
}

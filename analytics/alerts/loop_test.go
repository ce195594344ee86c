package alerts_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/analytics/alerts"
)

func TestLoopsShareOneIncident(t *testing.T) {
	t.Parallel()
	got := alerts.Incidents(alerts.Facts{Looping: strings.Fields("a b c d e f g")})
	if want := "The weddings a, b, c, d, e and 2 more have been changing in a loop"; len(got) != 1 || got[0].What != want {
		t.Errorf("got %+v, want %q", got, want)
	}
}

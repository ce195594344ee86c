package natsserver

import (
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rs/zerolog"
)

func TestOnlyAnUnreviewedVersionWarns(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	WarnIfUnreviewed(zerolog.New(&out), server.VERSION)
	if out.Len() > 0 {
		t.Fatalf("nats-server %s is not reviewed. Run the tests of cluster/journal and `make chaos`, and then set reviewedVersion.", server.VERSION)
	}
	WarnIfUnreviewed(zerolog.New(&out), "3.0.1")
	for _, want := range []string{`"level":"warn"`, "3.0.1", server.VERSION, "go.mod"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the log lacks %s: %s", want, &out)
		}
	}
}

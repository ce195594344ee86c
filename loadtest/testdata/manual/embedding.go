package manual

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/cmd/wedsync/node/nodetest"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/webhook"
)

// The code blocks of docs/build/embedding.md.

func embed(ctx context.Context, dir string) error {
	n, err := node.Start(ctx, node.Config{
		Data:       dir,
		HTTP:       node.HTTPConfig{Addr: "127.0.0.1:0"},
		ClickHouse: node.ClickHouseConfig{DSN: node.ClickHouseOff},
	})
	if err != nil {
		return err
	}
	defer n.Close()
	return nil
}

func TestPhotographerIsTold(t *testing.T) {
	t.Parallel()
	told := make(chan string, 1)
	crm := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		told <- string(body)
	}))
	defer crm.Close()

	n := nodetest.Start(t)
	settings, _ := json.Marshal(map[string]string{"url": crm.URL})
	_, err := n.Registry.Put(t.Context(), event.Integration{ID: "crm", Vendor: "studiocloud", Everybody: true, Settings: settings})
	if err != nil {
		t.Fatal(err)
	}
	secret := event.SecretOf("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
	if err := n.Registry.SetSecrets(t.Context(), "crm", map[string]event.Secret{"signing": secret}); err != nil {
		t.Fatal(err)
	}
	_, err = n.Registry.PutMapping(t.Context(), event.Mapping{
		ID: "timeline", Pattern: "supplier:dashboard:*", Targets: []event.Target{{Integration: "crm"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = n.Ingest.Publish(t.Context(), ingest.Draft{
		Channel: "supplier:dashboard:42", Type: "timeline.updated", Source: "api",
		Payload: []byte(`{"coupleId":"c1","ceremonyTime":"2027-06-12T16:00:00+02:00"}`),
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := <-told; !strings.Contains(got, `"client_id":"c1"`) {
		t.Errorf("the photographer got %s", got)
	}
}

// The names in that page's tables and text.

func useNode(ctx context.Context, n *node.Node) (string, event.Secret, error) {
	embedded.MaybeRunChild()
	cfg, _ := node.ReadConfig("wedsync.yaml", os.Environ(), nil)
	cfg = cfg.WithDefaults()
	cfg.HTTP.Addr = "127.0.0.1:0"
	cfg.Log.SyncAlways = false
	var (
		_ *registry.Registry = n.Registry
		_ *ingest.Ingest     = n.Ingest
		_ *actors.System     = n.System
		_ *journal.Journal   = n.Journal
	)
	return n.URL(), n.APIKey(), n.Ready(ctx)
}

func restart(ctx context.Context, n *node.Node) (*node.Node, error) {
	<-n.Done()
	if err := n.Close(); !errors.Is(err, node.ErrRestart) {
		return nil, err
	}
	return node.Start(ctx, n.Config())
}

func skipAWeek(t *testing.T, monday time.Time) error {
	c := clock.NewManual(monday)
	nodetest.Start(t, func(cfg *node.Config) { cfg.Clock = c })
	if err := c.Settle(t.Context()); err != nil {
		return err
	}
	return c.Advance(t.Context(), 7*24*time.Hour)
}

func catchUp(ctx context.Context, log *journal.Journal, last *event.Event) ([]journal.Entry, error) {
	return log.HistoryFrom(ctx, "supplier:**", last.Seq, 100)
}

var operations = []any{
	(*actors.System).Subscribe,
	adapter.Connection.Encode, adapter.Lookup, adapter.Adapter.Connect,
	(*actors.System).Deliver,
	adapter.Connection.Call, (*delivery.Sender).Do,
	(*registry.Registry).PutMapping,
	(*ingest.Ingest).Publish, (*journal.Journal).Append, (*actors.System).Preview,
	(*actors.System).SyncClientProfiles, (*actors.System).ClientProfileSync,
	adapter.Connection.Classify, (*actors.System).Replay,
	(*actors.System).Health, (*actors.System).Healths,
	(*webhook.Handler).Mount,
	adapter.Receiver.Verify, adapter.Receiver.Decode,
	actors.Config{Direct: true},
}

package nodetest_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node/nodetest"
	"github.com/wedsync/wedsync/edge/ingest"
)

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
		Payload: fmt.Appendf(nil, `{"coupleId":"c1","ceremonyTime":"%d-06-12T16:00:00+02:00"}`, time.Now().Year()+1),
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := <-told; !strings.Contains(got, `"client_id":"c1"`) {
		t.Errorf("the photographer got %s", got)
	}
}

// The test that docs/build/embedding.md shows is the one above.
func TestDocumentShowsATestThatRuns(t *testing.T) {
	t.Parallel()
	here, err := os.ReadFile("nodetest_test.go")
	if err != nil {
		t.Fatal(err)
	}
	doc, err := os.ReadFile("../../../../docs/build/embedding.md")
	if err != nil {
		t.Fatal(err)
	}
	shown := regexp.MustCompile("(?s)```go\n(func Test.*?)```").FindSubmatch(doc)
	if len(shown) < 2 || !bytes.Contains(here, shown[1]) {
		t.Errorf("the document shows another test:\n%s", shown)
	}
}

package api_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A conditional deletion removes the record and then the secrets. This test makes only the first write, as before a crash.
func TestAnInterruptedDeletionPassesNoSecretsOn(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const path, crm = "/api/integrations/crm", `{"vendor":"studiocloud","everybody":true,"settings":{"url":"https://crm.example.com/hook"}}`
	into[any](t, n.do(t, "PUT", path, crm))
	into[any](t, n.do(t, "POST", path+"/secrets/signing/rotate", ""))
	e, _ := n.registry.Lookup("crm")
	config, err := n.journal.KV(t.Context(), "config")
	must(t, err)
	if err := config.DeleteRevision(t.Context(), "integration.crm", nil, e.Revision+1); !errors.Is(err, journal.ErrConflict) {
		t.Fatalf("deleting another revision: %v", err)
	}
	must(t, config.DeleteRevision(t.Context(), "integration.crm", nil, e.Revision))
	testkit.EventuallyEqual(t, "the integration to be gone", http.StatusNotFound, func() int { return n.do(t, "GET", path, "").status })
	if again := n.do(t, "PUT", path, crm); !strings.Contains(again.body, "secrets.signing") {
		t.Errorf("the new integration does not lack its secret: %s", again.body)
	}
}

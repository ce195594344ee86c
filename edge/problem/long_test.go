package problem_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/problem"
)

func TestOversizedInputIsShortened(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("é", 100_000)
	p := problem.New(problem.FieldInvalid, "unknown field %s; remove it", long)
	p.Errors = []problem.Field{{Field: long, Reason: long}}
	w := httptest.NewRecorder()
	problem.Write(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/"+long, nil), p)
	if body := w.Body.String(); len(body) > 20<<10 || !strings.Contains(body, "é; remove it") || strings.Contains(body, `\ufffd`) {
		t.Errorf("the body has %d bytes: %.200s", len(body), body)
	}
}

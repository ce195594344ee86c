package problem_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/edge/problem"
)

func TestRetiredCodeKeepsItsStatusButIsNotListed(t *testing.T) {
	t.Parallel()
	k := problem.Lookup(problem.TooManyOfUser)
	if k.Code != "too_many_connections_of_user" || k.Status != http.StatusTooManyRequests {
		t.Errorf("Lookup returned %+v", k)
	}
	if slices.Contains(problem.Kinds(), k) {
		t.Errorf("Kinds lists %s, which the server never returns", k.Code)
	}
}

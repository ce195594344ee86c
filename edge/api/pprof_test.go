package api_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

const pprofPath = "/api/debug/pprof/"

func TestGoProfiles(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const gzipped = "\x1f\x8b"
	for name, prefix := range map[string]string{"heap": gzipped, "profile?seconds=1": gzipped, "goroutine?debug=1": "goroutine profile"} {
		if got := n.do(t, "GET", pprofPath+name, ""); got.status != 200 || !strings.HasPrefix(got.body, prefix) {
			t.Errorf("%s: %d %.100q", name, got.status, got.body)
		}
	}
	if audited := n.audited(); len(audited) != 3 || audited[0].Action != "node.profile" {
		t.Errorf("three profiles are audited as %+v", audited)
	}
	for _, name := range []string{"cmdline", "profile?seconds=301", "profile?seconds=0", "heap?seconds=1&debug=1"} {
		if got := n.do(t, "GET", pprofPath+name, ""); got.code(t) != problem.FieldInvalid {
			t.Errorf("%s: %d %.200q", name, got.status, got.body)
		}
	}
}

// The tests of owners and agencies cover their keys.
func TestGoProfilesNeedAnAdminKey(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	var allButAdmin []access.Scope
	for _, s := range access.Scopes() {
		if s.Scope != access.Admin {
			allButAdmin = append(allButAdmin, s.Scope)
		}
	}
	operator, _ := n.key(t, access.Key{Name: "operator", Scopes: allButAdmin})
	for key, want := range map[string]string{operator: problem.ScopeMissing, "wrong": problem.KeyInvalid} {
		if got := n.do(t, "GET", pprofPath+"heap", "", as(key)...); got.code(t) != want {
			t.Errorf("got %d %.200q, want %s", got.status, got.body, want)
		}
	}
}

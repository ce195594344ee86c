package access_test

import (
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/edge/access"
)

// A revocation rejects the user's earlier tokens, even after a restart, and does not affect other users.
func TestRevocations(t *testing.T) {
	t.Parallel()
	l, now := openLog(t), time.Now()
	start := func() *access.Revocations {
		r, err := access.OpenRevocations(t.Context(), access.RevocationConfig{Bucket: l, Logger: zerolog.Nop(), Now: func() time.Time { return now }})
		must(t, err)
		t.Cleanup(r.Close)
		return r
	}
	r := start()
	if r.Revoked("eve", time.Time{}) {
		t.Error("a token is revoked, and nobody did that")
	}
	must(t, r.Revoke(t.Context(), "eve"))
	_, err := l.Put(t.Context(), "revoked.damaged", []byte(`{"v":9}`))
	must(t, err)
	for _, r := range []*access.Revocations{r, start()} {
		for name, tt := range map[string]struct {
			user    string
			issued  time.Time
			refused bool
		}{
			"before":       {"eve", now.Add(-time.Second), true},
			"nobody knows": {"eve", time.Time{}, true},
			"after":        {"eve", now.Add(time.Second), false},
			"another user": {"amelie", now.Add(-time.Second), false},
		} {
			if got := r.Revoked(tt.user, tt.issued); got != tt.refused {
				t.Errorf("%s: refused %t, want %t", name, got, tt.refused)
			}
		}
	}
}

package access_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/access"
)

// invitation returns an invitation for a supplier.
func invitation(supplier string) access.Invitation {
	return access.Invitation{
		Owner: map[string]string{"supplierId": supplier}, Channels: []string{"supplier:dashboard:{supplierId}"}, Page: []byte(`{"name":"Planner"}`),
	}
}

func TestPortalLinkWorksOnce(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	keys := open(t, l, nil)
	one, two := openSessions(t, l, keys, nil), openSessions(t, l, open(t, l, nil), nil)
	by, err := keys.Find(adminText)
	must(t, err)
	link, _, err := one.Invite(t.Context(), by, invitation("42"))
	must(t, err)
	if _, _, err := one.Guest(link.Reveal()); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("a link is a session: %v", err)
	}
	var token string
	waitForError(t, "the other node to accept the link", nil, func() error {
		got, err := two.Accept(t.Context(), link.Reveal())
		token = got.Reveal()
		return err
	})
	for _, s := range []*access.Sessions{one, two} {
		if _, err := s.Accept(t.Context(), link.Reveal()); !errors.Is(err, access.ErrUnknown) {
			t.Errorf("a second time: %v", err)
		}
	}
	waitForError(t, "the first node to know the session", nil, func() error { _, _, err := one.Guest(token); return err })
	guest, i, err := one.Guest(token)
	must(t, err)
	if guest.Actor() != "portal:supplierId=42" || string(i.Page) != `{"name":"Planner"}` || !guest.Has(access.DeadReplay) || guest.Has(access.KeysWrite) {
		t.Errorf("%s may %s and has %s", guest.Actor(), guest.Scopes(), i.Page)
	}
	if !guest.Reaches("supplier:dashboard:42") || guest.Reaches("supplier:dashboard:77") || guest.Owns(map[string]string{"supplierId": "77"}) || guest.Owns(nil) {
		t.Error("the guest does not reach what is theirs, or more")
	}
	if _, err := one.Find(token); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("a guest is let in as who has a key: %v", err)
	}
	n, err := two.Dismiss(t.Context(), by, i.Owner)
	if err != nil || n != 1 {
		t.Errorf("dismissed %d, %v", n, err)
	}
	waitForError(t, "the first node to forget the guest", access.ErrUnknown, func() error { _, _, err := one.Guest(token); return err })
}

func TestGuestsEndWithTheKeyThatInvitedThem(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	var ahead atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	keys := open(t, l, now)
	s := openSessions(t, l, keys, now)
	by, k := createKey(t, keys, access.Everybody("x"), access.Key{Name: "planner", Scopes: []access.Scope{access.PortalsWrite}})
	link, until, err := s.Invite(t.Context(), by, invitation("42"))
	must(t, err)
	token, err := s.Accept(t.Context(), link.Reveal())
	must(t, err)
	late, _, err := s.Invite(t.Context(), by, invitation("42"))
	must(t, err)
	ahead.Store(int64(time.Until(until) + time.Minute))
	if _, err := s.Accept(t.Context(), late.Reveal()); err == nil {
		t.Error("a link is good for ever")
	}
	if _, _, err := s.Guest(token.Reveal()); err != nil {
		t.Errorf("the session ends with the link's time: %v", err)
	}
	open, _, err := s.Invite(t.Context(), by, invitation("42"))
	must(t, err)
	_, err = keys.Revoke(t.Context(), access.Everybody("x"), k.ID)
	must(t, err)
	if _, err := s.Accept(t.Context(), open.Reveal()); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("a link of a revoked key: %v", err)
	}
	if _, _, err := s.Guest(token.Reveal()); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("a session of a revoked key: %v", err)
	}
}

func TestInviteRequiresAccessToTheOwner(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	keys := open(t, l, nil)
	s := openSessions(t, l, keys, nil)
	owner := map[string]string{"supplierId": "42"}
	alice, _ := createKey(t, keys, access.Everybody("x"), access.Key{
		Name: "alice", Scopes: []access.Scope{access.PortalsWrite}, Owner: owner, Channels: []string{"supplier:dashboard:{supplierId}"},
	})
	_, _, err := s.Invite(t.Context(), alice, invitation("42"))
	must(t, err)
	var exceeds *access.ExceedsError
	if _, _, err := s.Invite(t.Context(), alice, invitation("77")); !errors.As(err, &exceeds) {
		t.Errorf("for another: %v", err)
	}
	if _, err := s.Dismiss(t.Context(), alice, map[string]string{"supplierId": "77"}); !errors.As(err, &exceeds) {
		t.Errorf("another's are ended: %v", err)
	}
	all := invitation("42")
	all.Channels = []string{"supplier:dashboard:*"}
	var invalid *access.InvalidError
	if _, _, err := s.Invite(t.Context(), alice, all); !errors.As(err, &invalid) {
		t.Errorf("with everybody's channels: %v", err)
	}
	if _, _, err := s.Invite(t.Context(), alice, access.Invitation{}); !errors.As(err, &invalid) {
		t.Errorf("for nobody: %v", err)
	}
	if _, _, err := s.Invite(t.Context(), access.Everybody("x"), invitation("42")); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("without a key: %v", err)
	}
}

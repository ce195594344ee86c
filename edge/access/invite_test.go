package access_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/access"
)

func TestConcurrentInvitationsStoreOnePerson(t *testing.T) {
	t.Parallel()
	one, two := twoPeopleNodes(t)
	admin := access.Everybody("x")
	for round := range 5 {
		email := fmt.Sprint(round, katrin)
		var ids [4]string
		var running sync.WaitGroup
		for i, n := range []peopleNode{one, two, one, two} {
			running.Go(func() {
				spelled := strings.ToUpper(email[:i+1]) + email[i+1:]
				k, _, err := n.Invite(t.Context(), admin, access.Key{Email: spelled, Name: "Katrin", Role: access.RolePlanner})
				if err != nil {
					t.Error(err)
				}
				ids[i] = k.ID
			})
		}
		running.Wait()
		if ids != [4]string{ids[0], ids[0], ids[0], ids[0]} || len(one.keys.Keys(admin)) != round+1 {
			t.Fatalf("the invitations return %q, and the people are %+v", ids, one.keys.Keys(admin))
		}
	}
}

// storeAgain stores Katrin as a concurrent invitation on an earlier release did.
func (n peopleNode) storeAgain(t *testing.T, id, role string) {
	t.Helper()
	record := fmt.Appendf(nil, `{"v":1,"id":%q,"name":"Katrin","email":%q,"role":%q,"hash":%q}`, id, katrin, role, strings.Repeat("5e", 32))
	_, err := n.Codes.Create(t.Context(), "key."+id, record)
	must(t, err)
	waitForError(t, "the second record", nil, func() error {
		_, err := n.keys.Key(access.Everybody("x"), id)
		return err
	})
}

func TestPersonWhoIsStoredTwiceCountsAsOne(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	admin := access.Everybody("x")
	first := one.invite(t, admin, katrin, access.RoleViewer, nil)
	elsewhere := one.invite(t, admin, katrin, access.RoleViewer, map[string]string{"agencyId": "a"})
	one.storeAgain(t, "second", access.RoleAdmin)
	_, token := one.signIn(t, "second")

	planner, _ := one.signIn(t, one.invite(t, admin, "jan@lindenhof.test", access.RolePlanner, nil).ID)
	if _, err := one.keys.Revoke(t.Context(), planner, first.ID); !errors.As(err, new(*access.ExceedsError)) || len(one.keys.Keys(admin)) != 4 {
		t.Errorf("a planner removes a viewer who is also an admin: %v", err)
	}
	_, _, err := one.Assign(t.Context(), admin, access.Key{Email: katrin, Name: "Katrin", Role: access.RoleViewer})
	must(t, err)
	who, err := one.Sessions.Find(token)
	must(t, err)
	if who.Has(access.WeddingsWrite) {
		t.Error("her second record has kept its role")
	}
	_, err = one.keys.Revoke(t.Context(), planner, first.ID)
	must(t, err)
	if _, err := one.Sessions.Find(token); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("the session of her second record: %v", err)
	}
	one.signIn(t, elsewhere.ID)
}

func TestInvitationRenewsAnExpiredPerson(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	admin := access.Everybody("x")
	by, _ := createKey(t, one.keys, admin, access.Key{Name: "k", Scopes: []access.Scope{access.Admin}, ExpiresAt: time.Now().Add(time.Hour)})
	expired := one.invite(t, by, katrin, access.RoleViewer, nil)
	one.ahead.Store(int64(2 * time.Hour))
	if renewed := one.invite(t, admin, katrin, access.RoleViewer, nil); renewed.ID != expired.ID || !one.Any() {
		t.Errorf("%s is renewed as %+v", expired.ID, renewed)
	}
}

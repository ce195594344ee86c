package access_test

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
)

const katrin = "katrin@lindenhof.test"

// peopleNode is one of several nodes on the same log.
type peopleNode struct {
	*access.People
	keys  *access.Keyring
	ahead *atomic.Int64 // how far all nodes' clocks are ahead
}

func twoPeopleNodes(t *testing.T) (one, two peopleNode) {
	t.Helper()
	l, ahead := openLog(t), &atomic.Int64{}
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	node := func() peopleNode {
		keys := open(t, l, now)
		return peopleNode{&access.People{Sessions: openSessions(t, l, keys, now), Codes: l.Bucket}, keys, ahead}
	}
	return node(), node()
}

func (n peopleNode) invite(t *testing.T, by *access.Caller, email, role string, owner map[string]string) access.Key {
	t.Helper()
	k, _, err := n.Invite(t.Context(), by, access.Key{Email: email, Name: "Katrin Berg", Role: role, Owner: owner})
	must(t, err)
	return k
}

// signIn returns a person's caller and the token of her session.
func (n peopleNode) signIn(t *testing.T, id string) (*access.Caller, string) {
	t.Helper()
	all, err := n.Link(t.Context(), access.Everybody("x"), id)
	must(t, err)
	token, err := n.Sessions.Enter(t.Context(), all[0].Token.Reveal())
	must(t, err)
	who, err := n.Sessions.Find(token.Reveal())
	must(t, err)
	return who, token.Reveal()
}

func (n peopleNode) code(t *testing.T, a access.Attempt) string {
	t.Helper()
	code, _, err := n.NewCode(t.Context(), a)
	must(t, err)
	return code
}

func (n peopleNode) refuses(t *testing.T, what string, a access.Attempt, code string) {
	t.Helper()
	if all, err := n.CheckCode(t.Context(), a, code); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("%s: got %v, %v", what, all, err)
	}
}

func TestCodeWorksOnceInItsBrowser(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	k := one.invite(t, access.Everybody("x"), "Katrin@Lindenhof.test", access.RolePlanner, nil)
	own, other := access.Attempt{Email: " KATRIN@lindenhof.test", Browser: "own"}, access.Attempt{Email: katrin, Browser: "other"}
	code, to, err := one.NewCode(t.Context(), own)
	if must(t, err); to != katrin || len(code) != 8 {
		t.Fatalf("the code %q goes to %q", code, to)
	}
	one.code(t, other)
	late := one.code(t, own)
	for range 6 {
		one.refuses(t, "in another browser", other, code)
	}
	all, err := one.CheckCode(t.Context(), own, code[:4]+" "+code[4:])
	if must(t, err); len(all) != 1 || all[0].Person.ID != k.ID {
		t.Errorf("entrances: %+v", all)
	}
	one.refuses(t, "a second time", own, code)
	one.ahead.Store(int64(access.CodeAge))
	one.refuses(t, "after it has expired", own, late)
}

func TestCodeLimitsApplyAcrossNodes(t *testing.T) {
	t.Parallel()
	one, two := twoPeopleNodes(t)
	one.invite(t, access.Everybody("x"), katrin, access.RoleViewer, nil)
	a := access.Attempt{Email: katrin, Browser: "own"}
	guess := func(times int) {
		var all sync.WaitGroup
		for i := range times {
			all.Go(func() { []peopleNode{one, two}[i%2].refuses(t, "a wrong code", a, "wrong") })
		}
		all.Wait()
	}
	code := two.code(t, a)
	guess(4)
	_, err := one.CheckCode(t.Context(), a, code)
	must(t, err)
	code = two.code(t, a)
	guess(5)
	one.refuses(t, "the right code at the sixth try", a, code)

	for email, left := range map[string]int{katrin: 3, "nobody@lindenhof.test": 5} {
		a := access.Attempt{Email: email, Browser: "own"}
		for i := range left {
			[]peopleNode{one, two}[i%2].code(t, a)
		}
		if _, _, err := one.NewCode(t.Context(), a); !errors.Is(err, access.ErrTooManyCodes) {
			t.Errorf("the sixth code for %s: %v", email, err)
		}
	}
	one.ahead.Store(int64(time.Hour))
	one.code(t, a)
}

func TestUnknownAddressGetsNoCode(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	a := access.Attempt{Email: katrin, Browser: "own"}
	code, to, err := one.NewCode(t.Context(), a)
	if must(t, err); to != "" || one.Any() {
		t.Errorf("the code goes to %q", to)
	}
	one.refuses(t, "even the right code", a, code)
}

func TestOnlyACodeTiesASubjectToAnAddress(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	admin := access.Everybody("x")
	one.invite(t, admin, katrin, access.RolePlanner, map[string]string{"agencyId": "a"})
	identified := func(subject string) int {
		all, err := one.Identify(t.Context(), subject)
		if !errors.Is(err, access.ErrUnknown) {
			must(t, err)
		}
		return len(all)
	}
	a := access.Attempt{Email: katrin, Browser: "own", Subject: "https://id.test 7"}
	code := one.code(t, a)
	if identified(a.Subject)+identified("") > 0 {
		t.Error("she is identified before she has entered the code")
	}
	_, err := one.CheckCode(t.Context(), access.Attempt{Email: katrin, Browser: "own"}, code)
	must(t, err)
	one.invite(t, admin, katrin, access.RolePlanner, map[string]string{"agencyId": "a"}) // keeps the subject
	one.invite(t, admin, katrin, access.RoleViewer, map[string]string{"agencyId": "b"})  // needs a new code
	if own, other := identified(a.Subject), identified("https://id.test 8"); own != 1 || other != 0 {
		t.Errorf("her subject has %d entrances, and another has %d", own, other)
	}
}

func TestPeopleFollowTheRulesOfKeys(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	admin, own := access.Everybody("x"), map[string]string{"agencyId": "a"}
	boss := one.invite(t, admin, "boss@lindenhof.test", access.RoleAdmin, own)
	stranger := one.invite(t, admin, "viewer@lindenhof.test", access.RoleViewer, map[string]string{"agencyId": "b"})
	planner, _ := one.signIn(t, one.invite(t, admin, katrin, access.RolePlanner, own).ID)
	if who, _ := one.signIn(t, boss.ID); who.Has(access.Admin) || !who.Has(access.KeysWrite) {
		t.Errorf("an owner's admin has %s", who.Scopes())
	}
	viewer := one.invite(t, planner, stranger.Email, access.RoleViewer, nil)
	if viewer.ID == stranger.ID || viewer.Owner["agencyId"] != "a" || strings.Contains(viewer.CreatedBy, "@") || len(one.keys.Keys(planner)) != 3 {
		t.Errorf("she has invited %+v, and sees %+v", viewer, one.keys.Keys(planner))
	}
	for what, in := range map[string]access.Key{
		"invites an admin":          {Email: "new@lindenhof.test", Role: access.RoleAdmin},
		"promotes herself":          {Email: katrin, Role: access.RoleAdmin},
		"demotes an admin":          {Email: boss.Email, Role: access.RoleViewer},
		"invites to another agency": {Email: stranger.Email, Role: access.RoleViewer, Owner: stranger.Owner},
	} {
		in.Name = "N"
		if _, _, err := one.Assign(t.Context(), planner, in); !errors.As(err, new(*access.ExceedsError)) {
			t.Errorf("a planner %s: %v", what, err)
		}
	}
	if _, err := one.Link(t.Context(), planner, boss.ID); !errors.As(err, new(*access.ExceedsError)) {
		t.Errorf("a planner gets a link for an admin: %v", err)
	}
	_, key := createKey(t, one.keys, admin, access.Key{Name: "k", Scopes: []access.Scope{access.WeddingsRead}, Owner: own, Email: katrin, Role: access.RoleAdmin})
	for _, id := range []string{stranger.ID, key.ID} {
		if _, err := one.Link(t.Context(), planner, id); !errors.Is(err, access.ErrUnknown) {
			t.Errorf("a link for another agency's person, or for a key: %v", err)
		}
	}
	for _, in := range []access.Key{{Email: "katrin", Name: "K"}, {Email: katrin, Name: " "}, {Email: katrin, Name: "a/b"}, {Email: katrin, Name: strings.Repeat("ü", 65)}} {
		in.Role = access.RoleViewer
		if _, _, err := one.Invite(t.Context(), admin, in); !errors.As(err, new(*event.FieldError)) {
			t.Errorf("%+v: %v", in, err)
		}
	}
}

func TestPersonExpiresWithHerInviter(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	by, _ := createKey(t, one.keys, access.Everybody("x"), access.Key{Name: "k", Scopes: []access.Scope{access.Admin}, ExpiresAt: time.Now().Add(time.Hour)})
	_, token := one.signIn(t, one.invite(t, by, katrin, access.RoleAdmin, nil).ID)
	lasting := one.invite(t, access.Everybody("x"), "boss@lindenhof.test", access.RoleAdmin, nil)
	if _, err := one.Link(t.Context(), by, lasting.ID); !errors.As(err, new(*access.ExceedsError)) {
		t.Errorf("a key signs in as a person who outlasts it: %v", err)
	}
	_, err := one.keys.Revoke(t.Context(), by, lasting.ID)
	must(t, err)
	one.ahead.Store(int64(2 * time.Hour))
	if _, err := one.Sessions.Find(token); !errors.Is(err, access.ErrExpired) || one.Any() {
		t.Errorf("after the inviter's expiry: %v", err)
	}
}

func TestEntranceIsNeitherASessionNorAPortalLink(t *testing.T) {
	t.Parallel()
	one, _ := twoPeopleNodes(t)
	admin, err := one.keys.Find(adminText)
	must(t, err)
	id := one.invite(t, admin, katrin, access.RoleViewer, nil).ID
	link := func() string {
		all, err := one.Link(t.Context(), admin, id)
		must(t, err)
		return all[0].Token.Reveal()
	}
	used, late := link(), link()
	guest, _, err := one.Sessions.Invite(t.Context(), admin, access.Invitation{Owner: map[string]string{"supplierId": "42"}})
	must(t, err)
	_, asSession := one.Sessions.Find(used)
	_, inPortal := one.Sessions.Accept(t.Context(), used)
	_, asPerson := one.Sessions.Enter(t.Context(), guest.Reveal())
	_, err = one.Sessions.Enter(t.Context(), used)
	must(t, err)
	_, twice := one.Sessions.Enter(t.Context(), used)
	one.ahead.Store(int64(access.LinkAge))
	_, expired := one.Sessions.Enter(t.Context(), late)
	if asSession == nil || inPortal == nil || asPerson == nil || twice == nil || expired == nil {
		t.Errorf("as a session: %v; in the portal: %v; a portal link: %v; twice: %v; late: %v", asSession, inPortal, asPerson, twice, expired)
	}
}

func TestRoleAndRemovalApplyToOpenSessions(t *testing.T) {
	t.Parallel()
	one, two := twoPeopleNodes(t)
	admin := access.Everybody("x")
	id := one.invite(t, admin, katrin, access.RolePlanner, nil).ID
	_, token := one.signIn(t, id)
	_, _, err := one.Invite(t.Context(), admin, access.Key{Email: strings.ToUpper(katrin), Name: "Katrin Roth", Role: access.RoleViewer})
	if k, _ := one.keys.Key(admin, id); !errors.As(err, new(*access.RoleError)) || k.Role != access.RolePlanner || k.Name != "Katrin Berg" {
		t.Errorf("after an invitation with another role, she is %+v: %v", k, err)
	}
	changed, former, err := one.Assign(t.Context(), admin, access.Key{Email: katrin, Name: "Katrin Roth", Role: access.RoleViewer})
	must(t, err)
	who, err := one.Sessions.Find(token)
	if must(t, err); changed.ID != id || former != access.RolePlanner || who.Has(access.WeddingsWrite) || who.Actor() != "person:Katrin Roth/"+id+" <"+katrin+">" {
		t.Errorf("she was a %s, and is now %s with %s", former, who.Actor(), who.Scopes())
	}
	elsewhere := func() error { _, err := two.Sessions.Find(token); return err }
	waitForError(t, "the other node to know the session", nil, elsewhere)
	_, err = one.keys.Revoke(t.Context(), admin, id)
	must(t, err)
	one.invite(t, admin, katrin, access.RolePlanner, nil) // does not revive it
	waitForError(t, "the other node to end the session", access.ErrUnknown, elsewhere)
}

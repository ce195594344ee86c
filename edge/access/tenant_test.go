package access_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// smallestKeyring returns a keyring with a quota, on a log of the minimum size, and a function that returns the
// log's buckets.
func smallestKeyring(t *testing.T) (*access.Keyring, func(name string) *buckets.Bucket) {
	t.Helper()
	j, err := journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Shards: 1, MaxStore: 4 << 20})
	must(t, err)
	t.Cleanup(func() { must(t, j.Close(context.Background())) })
	bucket := func(name string) *buckets.Bucket {
		b, err := j.KV(t.Context(), name)
		must(t, err)
		return b
	}
	key, err := registry.GenerateKey()
	must(t, err)
	sealer, err := registry.NewSealer(key)
	must(t, err)
	quota, err := registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: bucket("config"), Secrets: bucket("secrets")}, Sealer: sealer})
	must(t, err)
	t.Cleanup(quota.Close)
	keys, err := access.Open(t.Context(), access.Config{Bucket: bucket("config"), Quota: quota.Quota})
	must(t, err)
	t.Cleanup(keys.Close)
	return keys, bucket
}

func venueKey() access.Key {
	return access.Key{Name: "venue", Scopes: all(access.KeysWrite), Owner: map[string]string{"venueId": "3"}}
}

func TestOwnersKeysCountTowardHerBytes(t *testing.T) {
	t.Parallel()
	keys, _ := smallestKeyring(t)
	by, _ := createKey(t, keys, access.Everybody("a"), venueKey())
	var err error
	for i := 0; err == nil && i < 1000; i++ {
		k := venueKey()
		k.Owner["room"] = fmt.Sprint(i)
		_, _, err = keys.Create(t.Context(), by, k)
	}
	if limit, ok := errors.AsType[*event.OwnerLimitError](err); !ok || limit.Tenant != "venueId=3" {
		t.Fatalf("got %v, want the venue's limit", err)
	}
	_, made := createKey(t, keys, access.Everybody("a"), venueKey())
	_, err = keys.Revoke(t.Context(), by, made.ID)
	must(t, err)
}

func TestTenantsLinksAreLimited(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	keys, bucket := smallestKeyring(t)
	by, _ := createKey(t, keys, access.Everybody("a"), venueKey())
	sessions := openSessions(t, bucket("answers"), keys, nil)
	owner := func(i int) map[string]string { return map[string]string{"venueId": "3", "room": fmt.Sprint(i)} }
	for i := range 510 {
		_, _, err := sessions.Invite(t.Context(), by, access.Invitation{Owner: owner(i)})
		must(t, err)
	}
	for i, want := range map[int]int{0: 0, 509: 1} {
		if open, err := sessions.Dismiss(t.Context(), by, owner(i)); open != want || err != nil {
			t.Errorf("guest %d had %d links (%v), want %d", i, open, err, want)
		}
	}
}

func TestGuestOfABoundKeyHasItsTenant(t *testing.T) {
	t.Parallel()
	keys, bucket := smallestKeyring(t)
	by, _ := createKey(t, keys, access.Everybody("a"), venueKey())
	sessions := openSessions(t, bucket("answers"), keys, nil)
	link, _, err := sessions.Invite(t.Context(), by, access.Invitation{Owner: map[string]string{"venueId": "3", "room": "a"}})
	must(t, err)
	token, err := sessions.Accept(t.Context(), link.Reveal())
	must(t, err)
	guest, _, err := sessions.Guest(token.Reveal())
	must(t, err)
	if guest.Tenant() != "venueId=3" {
		t.Errorf("the guest's tenant is %q, want venueId=3", guest.Tenant())
	}
}

func TestRevokingInAFullLog(t *testing.T) {
	t.Parallel()
	keys, bucket := smallestKeyring(t)
	ctx, admin := t.Context(), access.Everybody("a")
	by, key := createKey(t, keys, admin, venueKey())
	sessions := openSessions(t, bucket("answers"), keys, nil)
	_, _, err := sessions.Invite(ctx, by, access.Invitation{Owner: key.Owner})
	must(t, err)
	revocations, err := access.OpenRevocations(ctx, access.RevocationConfig{Bucket: bucket("config").Reserved()})
	must(t, err)
	t.Cleanup(revocations.Close)
	for _, name := range []string{"config", "answers"} {
		for size, n := 50_000, 0; size > 0; n++ {
			if _, err := bucket(name).Put(ctx, fmt.Sprint("filler.", n), make([]byte, size)); errors.Is(err, journal.ErrFull) {
				size /= 4
			} else {
				must(t, err)
			}
		}
	}
	if _, _, err := keys.Create(ctx, admin, venueKey()); !errors.Is(err, journal.ErrFull) {
		t.Fatalf("creating a key: %v, want ErrFull", err)
	}
	for i := range 20 {
		must(t, revocations.Revoke(ctx, fmt.Sprint("user", i)))
	}
	if ended, err := sessions.Dismiss(ctx, admin, key.Owner); ended != 1 || err != nil {
		t.Errorf("revoked %d links (%v), want 1", ended, err)
	}
	_, err = keys.Revoke(ctx, admin, key.ID)
	must(t, err)
}

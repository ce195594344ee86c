package registry_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
)

func mailbox(id, to string) event.Integration {
	return event.Integration{
		ID: id, Vendor: "email", Account: "office", Owner: map[string]string{"supplierId": "7"}, Settings: json.RawMessage(`{"to":"` + to + `"}`),
	}
}

// stalling is a bucket that calls a function between a contact's commit and its first derived write.
type stalling struct {
	*buckets.Bucket
	stall func()
}

func (s stalling) Reserved() *buckets.Bucket {
	s.stall()
	return s.Bucket.Reserved()
}

// A node stores a contact that adds "second" and corrects "first", and stalls. Other nodes write meanwhile.
func TestReconcilingUndoesNoLaterWrite(t *testing.T) {
	t.Parallel()
	owner := map[string]string{"supplierId": "7"}
	id := registry.ContactID(owner)
	for name, c := range map[string]struct {
		meanwhile func(context.Context, *registry.Registry) error
		want      string
	}{
		"another node completes it": {func(ctx context.Context, r *registry.Registry) error {
			return r.Contacts.Reconcile(ctx, id)
		}, "right@a.test added@a.test route"},
		"the new address is removed again": {func(ctx context.Context, r *registry.Registry) error {
			return errors.Join(r.Contacts.Reconcile(ctx, id), r.DeleteMapping(ctx, "route"), r.Delete(ctx, "second"))
		}, "right@a.test"},
		"an admin pauses the address": {func(ctx context.Context, r *registry.Registry) error {
			return r.Pause(ctx, "first", event.Pause{Reason: "holiday", By: "admin:jo"})
		}, "right@a.test paused added@a.test route"},
		"an admin deletes the address": {func(ctx context.Context, r *registry.Registry) error {
			return r.Delete(ctx, "first")
		}, "added@a.test route"},
		"an earlier release corrects the address and drops the pending writes": {func(ctx context.Context, r *registry.Registry) error {
			_, err := r.Put(ctx, mailbox("first", "newer@a.test"))
			return errors.Join(err, r.Contacts.Put(ctx, r.Contacts.Get(id)))
		}, "newer@a.test added@a.test route"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := start(t)
			corrected := mailbox("first", "right@a.test")
			corrected.Revision = put(t, n.Registry, mailbox("first", "wrong@a.test")).Revision
			config, _ := n.store.Config.(*buckets.Bucket)
			stall := sync.OnceFunc(func() {
				if err := c.meanwhile(t.Context(), n.open(t, zerolog.Nop())); err != nil {
					t.Error(err)
				}
			})
			slow := open(t, registry.Store{Config: stalling{config, stall}, Secrets: n.store.Secrets}, n.sealer, zerolog.Nop())
			err := slow.Contacts.Commit(t.Context(), &registry.Contact{V: event.Version, Owner: owner, Pending: registry.ContactWrites{
				Integrations: []event.Integration{corrected, mailbox("second", "added@a.test")},
				Mappings:     []event.Mapping{{ID: "route", Pattern: "supplier:dashboard:7", Targets: []event.Target{{Integration: "second"}}}},
			}}, nil)
			if got := mailboxesIn(n.open(t, zerolog.Nop())); got != c.want || err != nil {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

func mailboxesIn(r *registry.Registry) string {
	words := slices.Repeat([]string{"pending"}, len(r.Contacts.Pending()))
	for _, in := range r.Integrations() {
		words = append(words, strings.Split(string(in.Settings), `"`)[3])
		if in.Paused != nil {
			words = append(words, "paused")
		}
	}
	for _, m := range r.Mappings() {
		words = append(words, m.ID)
	}
	return strings.Join(words, " ")
}

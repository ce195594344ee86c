// Package profiles syncs client profiles with a vendor, and tracks which profile the vendor has for each client.
package profiles

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal/clientsync"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Errors from syncing client profiles.
var (
	// ErrNoProfiles means that the integration's vendor does not support client profiles.
	ErrNoProfiles = errors.New("actors: the vendor does not support client profiles")
	// ErrSyncReused means that the sync already contains a different profile for one of the clients.
	ErrSyncReused = errors.New("actors: this sync already has a different profile for the client; use a new sync ID for changed profiles")
)

// Syncer syncs client profiles. Its methods may be called concurrently.
type Syncer struct {
	*deps.Common
	Shares  *quota.Shares
	Erased  *erasure.List
	Enqueue func(context.Context, ...*event.Delivery) error // writes to the work queue
}

// Sync enqueues the profiles that the vendor does not have yet, and returns the status of the sync. It is idempotent.
func (s *Syncer) Sync(ctx context.Context, id, syncID string, profiles []event.Profile) (event.ProfileSync, error) {
	if syncID == "" {
		syncID = "sync_" + strings.ToLower(rand.Text()[:16])
	}
	profiles, wrong, err := checkProfiles(syncID, profiles)
	if err != nil {
		return event.ProfileSync{}, err
	}
	q := &request{Syncer: s, syncID: syncID, now: s.Now().UTC()}
	if err := q.connect(id); err != nil {
		return event.ProfileSync{}, err
	}
	rest, err := q.newProfiles(ctx, profiles)
	if err != nil {
		return event.ProfileSync{}, err
	}
	for some := range slices.Chunk(rest, profileConcurrency) { // work in chunks, so that a retry after a timeout continues where this call stopped
		if err := q.enqueue(ctx, some); err != nil {
			return event.ProfileSync{}, fmt.Errorf("actors: sync %s with %s: %w", syncID, id, err)
		}
	}
	unnoted, err := q.storeInvalid(ctx, wrong)
	if err != nil {
		return event.ProfileSync{}, fmt.Errorf("actors: sync %s with %s: %w", syncID, id, err)
	}
	sync, err := s.Status(ctx, id, syncID)
	for _, r := range unnoted {
		sync.Add(r)
	}
	return sync, err
}

// Status returns the status of a sync, or journal.ErrNotFound.
func (s *Syncer) Status(ctx context.Context, id, syncID string) (event.ProfileSync, error) {
	sync := event.ProfileSync{SyncID: syncID}
	parts, err := s.Journal.Clients.Synced(ctx, id, syncID)
	if err != nil || len(parts) == 0 {
		return sync, fmt.Errorf("actors: sync %s with %s: %w", syncID, id, cmp.Or(err, stream.ErrNotFound))
	}
	slices.SortFunc(parts, func(a, b clientsync.Synced) int { return strings.Compare(a.ID, b.ID) })
	for _, p := range parts {
		sync.Add(event.ProfileResult{ClientID: p.ID, Outcome: p.Outcome, Reason: p.Reason})
	}
	return sync, nil
}

// checkProfiles returns the valid profiles and a result for each invalid one. It fails if no profile is valid.
func checkProfiles(syncID string, profiles []event.Profile) (right []event.Profile, wrong []event.ProfileResult, err error) {
	if event.CheckID(syncID) != nil {
		return nil, nil, &event.FieldError{Field: "syncId", Reason: "must be 1 to 64 characters from A-Z a-z 0-9 _ and -"}
	}
	if n := len(profiles); n == 0 || n > event.MaxProfiles {
		return nil, nil, &event.FieldError{Field: "profiles", Reason: fmt.Sprintf("has %d items; send 1 to %d per request, and reuse the syncId to send more", n, event.MaxProfiles)}
	}
	given := make(map[string]*event.Profile, len(profiles))
	for i := range profiles {
		p := &profiles[i]
		bad := p.Check()
		if first := given[p.ClientID]; first != nil && bad == nil {
			if *first == *p {
				continue
			}
			bad = &event.FieldError{Field: "clientId", Reason: "appears twice with different profiles; the first profile was used"}
		}
		if bad == nil {
			given[p.ClientID] = p
			right = append(right, *p)
			continue
		}
		if err == nil {
			err = bad.In(fmt.Sprintf("profiles[%d]", i))
		}
		wrong = append(wrong, event.ProfileResult{ClientID: p.ClientID, Outcome: event.ProfileFailed, Reason: bad.Error()})
	}
	if len(right) > 0 {
		err = nil
	}
	return right, wrong, err
}

// request is the state of one call to Sync.
type request struct {
	*Syncer
	syncID string
	now    time.Time
	entry  *registry.Entry
	keeper contract.ProfileKeeper
}

func (q *request) connect(id string) error {
	entry, ok := q.Registry.Lookup(id)
	if !ok {
		return fmt.Errorf("%w: %q", routing.ErrUnknown, id)
	}
	if a, err := adapter.Lookup(entry.Integration.Vendor); err != nil || !a.Describe().Profiles {
		return fmt.Errorf("%w: %s", ErrNoProfiles, entry.Integration.Vendor)
	}
	if entry.Integration.Disabled {
		return fmt.Errorf("%w: %q: %s", submit.ErrPassedOver, id, event.ReasonDisabled)
	}
	conn, err := entry.Connection()
	if err != nil {
		return err
	}
	q.entry, q.keeper = entry, conn.(contract.ProfileKeeper) //nolint:errcheck // the adapter declares profile support, and a test verifies that
	return nil
}

// newProfiles returns the profiles that are not part of the sync yet.
func (q *request) newProfiles(ctx context.Context, profiles []event.Profile) ([]event.Profile, error) {
	parts, err := q.Journal.Clients.Synced(ctx, q.entry.Integration.ID, q.syncID)
	if err != nil {
		return nil, fmt.Errorf("actors: sync %s: %w", q.syncID, err)
	}
	known := make(map[string]string, len(parts))
	for _, p := range parts {
		known[p.ID] = p.Hash
	}
	var rest []event.Profile
	for i := range profiles {
		hash := known[profiles[i].ClientID]
		switch {
		case hash == "": // new, or rejected as invalid before
			rest = append(rest, profiles[i])
		case hash != hashOf(&profiles[i]):
			return nil, fmt.Errorf("%w: %q", ErrSyncReused, profiles[i].ClientID)
		}
	}
	return rest, nil
}

// enqueue enqueues the profiles that the vendor does not have, and then stores each client's status. After a crash
// between the two steps, a retry enqueues the same deliveries again and they are deduplicated.
func (q *request) enqueue(ctx context.Context, profiles []event.Profile) error {
	parts, due := make([]clientsync.Synced, len(profiles)), make([]*event.Delivery, len(profiles))
	err := forEachClient(ctx, len(profiles), func(ctx context.Context, i int) error {
		p := &profiles[i]
		parts[i] = clientsync.Synced{V: event.Version, ID: p.ClientID, Hash: hashOf(p), Outcome: event.ProfilePending, At: q.now}
		d, err := q.delivery(p)
		if err != nil {
			parts[i].Outcome, parts[i].Reason = event.ProfileFailed, routing.Reason(err)
			return nil
		}
		has, err := q.vendorHas(ctx, d)
		if has {
			parts[i].Outcome = event.ProfileUnchanged
		} else {
			due[i] = d
		}
		return err
	})
	if err != nil {
		return err
	}
	due = slices.DeleteFunc(due, func(d *event.Delivery) bool { return d == nil })
	room, err := q.Shares.ReserveQueue(ctx, due...)
	if err != nil {
		return err
	}
	defer room.Release(true)
	if err := q.Enqueue(ctx, due...); err != nil {
		return err
	}
	return forEachClient(ctx, len(parts), func(ctx context.Context, i int) error { return q.storeStatus(ctx, parts[i]) })
}

// profileConcurrency is the number of clients that are processed concurrently.
const profileConcurrency = 32

// forEachClient calls do concurrently for each of n clients.
func forEachClient(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(profileConcurrency)
	for i := range n {
		all.Go(func() error { return do(ctx, i) })
	}
	return all.Wait()
}

// storeInvalid stores the results of invalid profiles. It returns those that it cannot store, because the client ID is
// invalid or the sync already has a valid profile for the client.
func (q *request) storeInvalid(ctx context.Context, wrong []event.ProfileResult) (unnoted []event.ProfileResult, err error) {
	for _, r := range wrong {
		if event.ValidSegment(r.ClientID) {
			if err := q.storeStatus(ctx, clientsync.Synced{V: event.Version, ID: r.ClientID, Outcome: r.Outcome, Reason: r.Reason, At: q.now}); err != nil {
				return nil, err
			}
			if part, err := q.Journal.Clients.SyncedClient(ctx, q.entry.Integration.ID, q.syncID, r.ClientID); err != nil || part.Hash == "" {
				continue
			}
		}
		unnoted = append(unnoted, r)
	}
	return unnoted, nil
}

// storeStatus stores a client's status, and removes it again if the client was erased after the sync was requested.
func (q *request) storeStatus(ctx context.Context, part clientsync.Synced) error {
	id := q.entry.Integration.ID
	err := q.Journal.Clients.AddSynced(ctx, id, q.syncID, part)
	if err != nil || !q.Erased.Has(&event.Delivery{Channel: event.ProfileChannel(part.ID), WeddingID: part.ID, AcceptedAt: q.now}) {
		return err
	}
	return q.Journal.Clients.Forget(ctx, id, q.syncID, part.ID)
}

func (q *request) delivery(p *event.Profile) (_ *event.Delivery, err error) {
	defer routing.Recovered(&err)
	body, err := q.keeper.EncodeProfile(p)
	if err != nil {
		return nil, err
	}
	in := &q.entry.Integration
	d := routing.NewDelivery(&event.Event{
		ID: q.syncID, Channel: event.ProfileChannel(p.ClientID), Type: event.TypeClientProfile,
		WeddingID: p.ClientID, CorrelationID: q.syncID, AcceptedAt: q.now, Source: "api",
	}, in, in.Owner, q.now) // a replay compares this owner with the current one
	d.Kind = origin.KindProfile
	d.Body, d.Bulk = body, true
	// Include the settings, because different settings may point to an account that does not have the profile.
	d.Profile = shorthash.Of(string(in.Settings), 16) + "." + hashOf(p)
	return d, nil
}

// vendorHas reports whether the vendor is known to have exactly this profile. If not, it marks the delivery as queued for
// the client. Until that delivery finishes, no profile of the client counts as unchanged.
func (q *request) vendorHas(ctx context.Context, d *event.Delivery) (bool, error) {
	c, err := q.Journal.Clients.Get(ctx, d.Integration, d.WeddingID)
	if err != nil || c.Queued == "" && c.Hash == d.Profile {
		return err == nil, err
	}
	return false, q.Journal.Clients.Change(ctx, d.Integration, d.WeddingID, func(c *clientsync.Client) {
		c.Queued, c.At = d.ID, q.now
	})
}

func hashOf(p *event.Profile) string {
	text, _ := json.Marshal(p) // encoding a struct of strings cannot fail
	return shorthash.Of(string(text), 16)
}

// Finish stores the result of a profile delivery and which profile the vendor now has. It is safe to repeat: a
// stored created or updated outcome is kept. A crash between its two writes can report a new client as updated.
// Nothing is stored for a wedding that has been erased.
func (s *Syncer) Finish(ctx context.Context, d *event.Delivery, result *event.Result, kept event.ProfileOutcome) error {
	if s.Erased.Has(d) {
		return s.Journal.Clients.Forget(ctx, d.Integration, d.EventID, d.WeddingID)
	}
	part, err := s.Journal.Clients.SyncedClient(ctx, d.Integration, d.EventID, d.WeddingID)
	if err != nil && !errors.Is(err, stream.ErrNotFound) {
		return err
	}
	c, err := s.Journal.Clients.Get(ctx, d.Integration, d.WeddingID)
	if err != nil {
		return err
	}
	arrived := result.Outcome == event.Delivered
	switch {
	case !arrived:
		part.Outcome, part.Reason = event.ProfileFailed, result.Reason
	case part.Outcome == event.ProfileCreated, part.Outcome == event.ProfileUpdated:
	case c.Had:
		part.Outcome, part.Reason = cmp.Or(kept, event.ProfileUpdated), ""
	default:
		part.Outcome, part.Reason = cmp.Or(kept, event.ProfileCreated), ""
	}
	part.V, part.ID, part.At = event.Version, d.WeddingID, s.Now().UTC()
	_, part.Hash, _ = strings.Cut(d.Profile, ".") // enqueue stores this too, but may not have done so yet
	err = s.Journal.Clients.Change(ctx, d.Integration, d.WeddingID, func(c *clientsync.Client) {
		switch {
		case arrived:
			c.Had, c.Hash = true, d.Profile
		case result.Attempts > 0:
			c.Hash = "" // the vendor may have stored the profile despite the failure
		}
		if c.Queued == d.ID {
			c.Queued = ""
		}
		c.At = part.At
	})
	if err == nil { // write this last, because a caller that sees the sync finish may start the next one
		err = s.Journal.Clients.PutSynced(ctx, d.Integration, d.EventID, part)
	}
	if err != nil || !s.Erased.Has(d) {
		return err
	}
	return s.Journal.Clients.Forget(ctx, d.Integration, d.EventID, d.WeddingID)
}

// MarkPending marks a replayed profile delivery as pending.
func (s *Syncer) MarkPending(ctx context.Context, d *event.Delivery) error {
	part, err := s.Journal.Clients.SyncedClient(ctx, d.Integration, d.EventID, d.WeddingID)
	if err == nil {
		part.Outcome, part.Reason, part.At = event.ProfilePending, "", d.RoutedAt
		err = s.Journal.Clients.PutSynced(ctx, d.Integration, d.EventID, part)
	}
	if err != nil && !errors.Is(err, stream.ErrNotFound) { // the sync may have expired
		return err
	}
	return s.Journal.Clients.Change(ctx, d.Integration, d.WeddingID, func(c *clientsync.Client) { c.Queued, c.At = d.ID, d.RoutedAt })
}

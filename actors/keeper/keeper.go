package keeper

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Keeper holds one stored wedding in memory, and applies commands to it. It is not safe for concurrent use.
type Keeper struct {
	*Service
	id    string
	epoch uint64

	w        *wedding.Wedding // nil until it is loaded
	revision uint64           // 0 if w is not stored
	stored   []byte           // the wedding at that revision
	entry    []byte           // its entry in the index, or nil if that is unknown
	fresh    bool             // w was loaded or stored during the current call of Process
	doubtful bool             // changes that were only in memory have been lost
	dirty    bool             // w has changes that need not be stored yet
	mustSave bool             // w has changes that must be stored before the results are returned

	savedAt time.Time // the real time of the last write of the wedding
	change  lastChange
	outbox  outboxWait
	waited  time.Duration // the current command's Request.Waited
	bulkAt  time.Time     // of the last Request.Bulk

	retryChannelsAt time.Time // see channelRetry
	checkRoutingAt  time.Time // see routingCheck

	published map[*Patch]*publication // by the current call of Process, whose next attempt must not publish them again
	next      *nextSave               // nil unless deferred reports are waiting for it
	patched   []event.Stamp           // of the statements that the last patch has merged into w
	wholeList event.Stamp             // of the schedule that scopeOldList has last found to have no scope
}

// NewKeeper returns a Keeper for a wedding. epoch belongs to the lease on the wedding's shard. It is 0 if the caller has
// no lease or has lost an earlier Keeper, and every change is then stored immediately.
func (s *Service) NewKeeper(id string, epoch uint64) *Keeper {
	return &Keeper{Service: s, id: id, epoch: epoch}
}

// Dirty reports whether the Keeper must be flushed before it is discarded.
func (k *Keeper) Dirty() bool { return k.dirty }

// Calling reports whether an attempt is in flight; see [tracking.Recipients.Calling].
func (k *Keeper) Calling() bool { return k.w != nil && k.w.Recipients.Calling() }

// Newest returns the latest acceptance time of the statements of the wedding's facts, or 0 if it is not in memory.
func (k *Keeper) Newest() (accepted int64) {
	if k.w == nil {
		return 0
	}
	for _, f := range k.w.Facts {
		accepted = max(accepted, f.Current().Stamp.Accepted)
	}
	return accepted
}

// Flush stores the changes that are only in memory.
func (k *Keeper) Flush(ctx context.Context) error {
	k.mustSave = true
	_, err := k.Process(ctx, nil)
	return err
}

// Flush stores the changes that are only in memory.
type Flush struct{}

func (*Flush) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.mustSave = k.mustSave || k.dirty
	return Result{}, nil
}

// ProcessOne runs one request, and stores its changes.
func (k *Keeper) ProcessOne(ctx context.Context, r Request) (Result, error) {
	results, err := k.Process(ctx, []Request{r})
	if err != nil && !results[0].Unsaved {
		return Result{}, err
	}
	return results[0], nil
}

// Process runs requests in order, and stores their changes with one write. It returns a result for each request. An
// error applies to all of them except those whose result is Unsaved. A panic is returned as a *PanicError.
func (k *Keeper) Process(ctx context.Context, requests []Request) ([]Result, error) {
	defer func() { k.published = nil }()
	k.fresh = false
	for {
		results, err := k.attempt(ctx, requests)
		if err == nil {
			if k.revision == 0 || k.w.AliasOf != "" { // other actors create and remove such keys
				k.w = nil
				k.finishSave(false)
			}
			return results, nil
		}
		k.discard()
		if !errors.Is(err, stream.ErrConflict) {
			return k.unsaved(requests), err
		}
	}
}

// discard drops the wedding in memory after a failure, so that the next attempt starts from the stored one.
func (k *Keeper) discard() {
	k.w = nil
	k.finishSave(false)
	k.doubtful = true
	k.mustSave = k.dirty
}

func (k *Keeper) attempt(ctx context.Context, requests []Request) (_ []Result, err error) {
	defer k.recovered(&err)
	results := make([]Result, len(requests))
	if err := k.load(ctx); err != nil {
		return nil, err
	}
	if k.w.AdoptChats(k.isChat) { // an admin has changed a system's body
		k.mustSave = true
	}
	for i, r := range requests {
		version, participants := k.w.Version, len(k.w.Participants.Active())
		if results[i], err = k.executeOnce(ctx, r); err != nil {
			return nil, err
		}
		k.change.note(k.w.Version != version)
		changed := k.w.Version != version || len(k.w.Participants.Active()) != participants
		if changed || affectsQuestions(r.Command) {
			k.reschedule()
		}
		results[i].ID = k.id
	}
	if k.mustSave || k.dirty && k.epoch == 0 {
		err = k.save(ctx)
	}
	if err == nil && k.fresh && k.w.ChannelUpdates().HasNews(k.Now()) { // the causes stay open until the results are returned
		k.publishUpdates(ctx)
	}
	return results, err
}

// affectsQuestions reports whether a command can change what people are asked without changing a fact or their number.
func affectsQuestions(cmd Command) bool {
	switch c := cmd.(type) {
	case *SetParticipant:
		return true
	case *Apply:
		return len(c.Statement.Facts) > 0 && c.hasDues()
	}
	return false
}

func (k *Keeper) execute(ctx context.Context, r Request) (Result, error) {
	declared, err := commands.of(r.Command)
	switch {
	case err != nil:
		return Result{}, err
	case k.outdates(r):
		return Result{Changed: true}, k.verify(ctx)
	case declared.access != creates && !k.exists():
		return Result{NotFound: true}, nil
	}
	if declared.access == saves {
		k.mustSave = true
	}
	k.waited = time.Duration(r.Waited)
	if k.waited > 0 {
		k.outbox = outboxWait{ended: k.Now(), length: k.waited}
	}
	if r.Bulk {
		k.bulkAt = k.Now()
	}
	notified := k.w.Notified
	result, err := r.Command.run(ctx, k, r.Name)
	k.outbox.addTo(k.w, notified)
	k.markBulk(k.w, notified)
	if result.Wedding != k.w { // a copy, from which the notices are sent
		k.outbox.addTo(result.Wedding, notified)
		k.markBulk(result.Wedding, notified)
	}
	return result, err
}

// exists reports whether the wedding is stored or about to be.
func (k *Keeper) exists() bool { return k.w.V != 0 }

func (k *Keeper) load(ctx context.Context) error {
	if k.w != nil {
		return nil
	}
	w, stored, err := k.readStored(ctx, k.id)
	if err != nil {
		return err
	}
	k.w = w
	k.revision = stored.Revision
	k.stored = stored.Data
	k.entry = nil
	k.patched = nil
	k.fresh = true
	if w == nil {
		k.w = &wedding.Wedding{ID: k.id}
		k.w.SetPolicy(k.Policy())
		k.w.Staffing().Refresh(k.Now())
		return nil
	}
	if k.doubtful || k.epoch == 0 || w.Epoch != k.epoch {
		w.Recipients.Doubt()
	}
	if !k.doubtful && !k.Index.LacksAttention(k.id, w) { // otherwise the next save replaces the entry
		k.entry, err = index.EncodeEntry(w, stored.Data)
	}
	return err
}

// verify returns journal.ErrConflict if the wedding in memory is outdated.
func (k *Keeper) verify(ctx context.Context) error {
	if k.fresh {
		return nil
	}
	stored, err := k.Journal.Weddings().Get(ctx, k.id)
	k.fresh = true
	if errors.Is(err, stream.ErrNotFound) || err == nil && stored.Revision != k.revision {
		return stream.ErrConflict
	}
	return err
}

// verifyUnlessSaved calls verify for a command that is followed by a write, which detects an outdated wedding too. It skips
// the read if the wedding has just been written and is still listed. The index entry is written first, and must not outlive
// a wedding that another Keeper has removed.
func (k *Keeper) verifyUnlessSaved(ctx context.Context) error {
	if time.Since(k.savedAt) < time.Second && k.Index.At(k.id) != nil {
		return nil
	}
	return k.verify(ctx)
}

// save stores the wedding if it has changed. The index entry comes first, because a repeated command would find the
// wedding complete and write nothing.
//
// Only the write of the wedding detects another Keeper's. It therefore follows every write of the entry, which may have replaced
// that Keeper's newer one.
func (k *Keeper) save(ctx context.Context) error {
	if k.exists() && k.w.AliasOf == "" {
		k.w.Epoch = k.epoch
		k.ensureCommandID()
		k.reportStates()
		data, err1 := encode(k.w)
		entry, err2 := index.EncodeEntry(k.w, data)
		err := errors.Join(err1, err2, k.checkGrowth(data))
		newEntry := !bytes.Equal(entry, k.entry)
		if err == nil && newEntry {
			err = k.Journal.Weddings().SaveEntry(ctx, k.id, entry)
		}
		if err == nil && (newEntry || !bytes.Equal(data, k.stored)) {
			k.revision, err = k.Journal.Weddings().SaveCompressed(ctx, k.id, data, k.revision)
			k.savedAt, k.fresh = time.Now(), true
		}
		if err != nil && newEntry {
			err = errors.Join(err, k.restoreEntry(ctx, entry, err))
		}
		if err != nil {
			k.suspectEntry(k.id)
			return err
		}
		k.stored, k.entry = data, entry
	}
	k.doubtful = false
	k.dirty = false
	k.mustSave = false
	k.finishSave(true)
	return nil
}

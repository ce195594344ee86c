package weddings

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Keeper holds one wedding's record in memory, and applies commands to it. It is not safe for concurrent use.
type Keeper struct {
	*Service
	id    string
	epoch uint64

	w        *wedding.Wedding // nil until it is loaded
	revision uint64           // 0 if w is not stored
	stored   []byte           // the record at that revision
	entry    []byte           // its entry in the index, or nil if that is unknown
	fresh    bool             // w was loaded during the current call of Process
	doubtful bool             // changes that were only in memory have been lost
	dirty    bool             // w has changes that need not be stored yet
	mustSave bool             // w has changes that must be stored before the results are returned

	wholeList event.Stamp // of the schedule that scopeOldList has last found to have no scope
}

// NewKeeper returns a Keeper for a wedding. epoch belongs to the lease on the wedding's shard. It is 0 if the caller has
// no lease or has lost an earlier Keeper, and every change is then stored immediately.
func (s *Service) NewKeeper(id string, epoch uint64) *Keeper {
	return &Keeper{Service: s, id: id, epoch: epoch}
}

// Dirty reports whether the Keeper must be flushed before it is discarded.
func (k *Keeper) Dirty() bool { return k.dirty }

// Calling is like [wedding.Wedding.Calling].
func (k *Keeper) Calling() bool { return k.w != nil && k.w.Calling() }

// Flush stores the changes that are only in memory.
func (k *Keeper) Flush(ctx context.Context) error {
	k.mustSave = true
	_, err := k.Process(ctx, nil)
	return err
}

// ProcessOne is like Process, for one command.
func (k *Keeper) ProcessOne(ctx context.Context, cmd *Command) (Result, error) {
	results, err := k.Process(ctx, []*Command{cmd})
	if err != nil && !results[0].Unsaved {
		return Result{}, err
	}
	return results[0], nil
}

// Process applies commands in order, and stores their changes with one write. It returns a result for each command. An
// error applies to all of them except those whose result is Unsaved.
func (k *Keeper) Process(ctx context.Context, cmds []*Command) ([]Result, error) {
	published := map[*Patch]*publication{}
	for k.fresh = false; ; {
		results, err := k.attempt(ctx, cmds, published)
		if err != nil {
			k.w, k.doubtful, k.mustSave = nil, true, k.dirty
		} else if k.revision == 0 || k.w.AliasOf != "" { // other actors create and remove such records
			k.w = nil
		}
		switch {
		case err == nil:
			return results, nil
		case !errors.Is(err, journal.ErrConflict):
			return unsaved(cmds, published), err
		}
	}
}

func (k *Keeper) attempt(ctx context.Context, cmds []*Command, published map[*Patch]*publication) (_ []Result, err error) {
	defer routing.Recovered(&err)
	results := make([]Result, len(cmds))
	if err := k.load(ctx); err != nil {
		return nil, err
	}
	for i, cmd := range cmds {
		version, participants := k.w.Version, len(k.w.Active())
		if results[i], err = k.execute(ctx, cmd, published); err != nil {
			return nil, err
		}
		routed := cmd.Apply != nil && len(cmd.Apply.Statement.Facts) > 0 && len(cmd.Apply.Dues) > 0 // it may add to a question
		if k.w.Version != version || len(k.w.Active()) != participants || cmd.SetParticipant != nil || routed {
			k.replan()
		}
		results[i].ID = k.id
	}
	if k.mustSave || k.dirty && k.epoch == 0 {
		err = k.save(ctx)
	}
	return results, err
}

func (k *Keeper) execute(ctx context.Context, cmd *Command, published map[*Patch]*publication) (Result, error) {
	switch {
	case k.w.AliasOf != "":
		return Result{Redirect: k.w.AliasOf}, nil
	case k.outdates(cmd):
		return Result{Changed: true}, k.verify(ctx)
	case cmd.Apply != nil:
		return k.apply(ctx, cmd.Apply)
	case cmd.Patch != nil:
		return k.patch(ctx, cmd, published)
	case cmd.Import != nil:
		return k.importEntry(ctx, cmd.Name, cmd.Import.Entry)
	case cmd.SetParticipant != nil:
		return k.setParticipant(ctx, cmd)
	case cmd.Assign != nil:
		return k.assign(ctx, cmd)
	case !k.exists():
		return Result{NotFound: true}, nil
	case cmd.Report != nil && cmd.Checkpoint:
		return k.checkpoint(ctx, *cmd.Report)
	case cmd.Report != nil:
		return k.report(ctx, cmd.Report)
	case cmd.Delete != nil:
		return k.delete(ctx, cmd.Delete)
	case cmd.Merge != "":
		return k.mergeDuplicate(ctx, cmd.Merge)
	case cmd.Scrub != nil:
		return Result{}, k.scrub(ctx, cmd.Scrub)
	case cmd.Prune:
		k.scopeOldList(ctx)
		k.w.Recipients, k.mustSave = slices.DeleteFunc(k.w.Recipients, k.orphaned), true
		return Result{}, nil
	case cmd.Flush:
		k.mustSave = k.mustSave || k.dirty
		return Result{}, nil
	case cmd.Wake != nil:
		return k.wake(ctx, cmd.Wake)
	}
	switch k.mustSave = true; {
	case cmd.Reply != nil, cmd.Remark != nil, cmd.ReadRemarks != nil, cmd.WithdrawDecline != "":
		return refusal(k.hear(cmd)), k.verify(ctx)
	case cmd.Forget != nil:
		k.w.Peek(cmd.Forget.To).Lost(event.Content{Events: cmd.Forget.Events})
		return Result{}, k.verify(ctx)
	case cmd.Yield != nil:
		if n := *cmd.Yield; k.w.Knows(n) && k.w.Named(n.String()) { // it has taken the name since the search
			return Result{Changed: true}, nil
		}
		k.w.Yield(*cmd.Yield)
		return Result{}, nil
	case cmd.Repair != nil:
		return Result{}, k.repair(ctx, cmd.Repair)
	case cmd.Imported != nil:
		k.w.Imported = cmd.Imported
		return Result{}, nil
	case cmd.Close:
		k.w.ClosedUntil = k.Now().UTC().Add(closedFor)
		return Result{}, nil
	case cmd.Reconsider:
		k.reconsider()
		return Result{}, nil
	case cmd.Review:
		return k.review(), k.verify(ctx)
	case cmd.AskAgain != "":
		return refusal(k.w.AskAgain(k.directory(), cmd.AskAgain, k.Now())), nil
	case cmd.Readdress != nil:
		return refusal(k.readdress(cmd.Readdress)), nil
	case cmd.DismissConflict != "":
		return Result{NotFound: !k.w.DismissConflict(cmd.DismissConflict)}, nil
	}
	return k.removeParticipant(cmd), nil
}

func (k *Keeper) setParticipant(ctx context.Context, cmd *Command) (Result, error) {
	roster := k.w.Roster()
	if invalid := k.w.SetParticipant(*cmd.SetParticipant, k.Now()); invalid != nil {
		return Result{Invalid: invalid}, nil
	}
	k.w.TellRemoved(k.directory(), roster, cmd.SetParticipant.Notify, k.Now())
	return Result{}, k.create(ctx, cmd.Name)
}

func (k *Keeper) removeParticipant(cmd *Command) Result {
	roster := k.w.Roster()
	removed := k.w.RemoveParticipant(cmd.RemoveParticipant, k.Now())
	k.w.TellRemoved(k.directory(), roster, cmd.Notify, k.Now())
	return Result{NotFound: !removed}
}

// exists reports whether the record is stored or about to be.
func (k *Keeper) exists() bool { return k.w.V != 0 }

func (k *Keeper) load(ctx context.Context) error {
	if k.w != nil {
		return nil
	}
	w, stored, err := k.read(ctx, k.id)
	if err != nil {
		return err
	}
	k.w, k.revision, k.stored, k.entry, k.fresh = w, stored.Revision, stored.Data, nil, true
	if w == nil {
		k.w = &wedding.Wedding{ID: k.id}
		k.w.Obey(k.Service)
		return nil
	}
	if k.doubtful || k.epoch == 0 || w.Epoch != k.epoch {
		w.Doubt()
	}
	if !k.doubtful && !w.HasOldComments() && !k.Index.lacksSize(k.id) { // the entry of an earlier release must be replaced
		k.entry, err = encodeEntry(w, stored.Data)
	}
	return err
}

// verify returns journal.ErrConflict if the record in memory is outdated.
func (k *Keeper) verify(ctx context.Context) error {
	if k.fresh {
		return nil
	}
	stored, err := k.Journal.Weddings().Get(ctx, k.id)
	if k.fresh = true; errors.Is(err, journal.ErrNotFound) || err == nil && stored.Revision != k.revision {
		return journal.ErrConflict
	}
	return err
}

// save stores the record if it has changed. The index entry comes first, because a repeated command would find the
// record complete and write nothing.
func (k *Keeper) save(ctx context.Context) error {
	if k.exists() && k.w.AliasOf == "" {
		k.w.Epoch = k.epoch
		data, err1 := encode(k.w)
		entry, err2 := encodeEntry(k.w, data)
		err := errors.Join(err1, err2, k.checkGrowth(data))
		if err == nil && !bytes.Equal(entry, k.entry) {
			err = k.Journal.Weddings().SaveEntry(ctx, k.id, entry)
		}
		if err == nil && !bytes.Equal(data, k.stored) {
			k.revision, err = k.Journal.Weddings().Save(ctx, k.id, data, k.revision)
		}
		if err != nil {
			return errors.Join(err, k.restoreEntry(ctx, entry, err))
		}
		k.stored, k.entry = data, entry
	}
	k.doubtful, k.dirty, k.mustSave = false, false, false
	return nil
}

// restoreEntry takes back an index entry if the store has refused its record, so that lists do not show unsaved values.
func (k *Keeper) restoreEntry(ctx context.Context, entry []byte, cause error) error {
	conflict := errors.Is(cause, journal.ErrConflict)
	if !conflict && (k.stored == nil || !errors.Is(cause, journal.ErrFull) && !errors.Is(cause, journal.ErrTooLarge)) {
		return nil
	}
	w, record, err := k.read(ctx, k.id)
	switch {
	case w == nil || err != nil:
		return err
	case w.AliasOf != "": // another wedding has absorbed the record
		return k.Journal.Weddings().SaveEntry(ctx, k.id, []byte(aliasEntry))
	case conflict: // the next attempt writes the entry
		return nil
	}
	stored, err := encodeEntry(w, record.Data)
	if err != nil || bytes.Equal(stored, entry) {
		return err
	}
	return k.Journal.Weddings().SaveEntry(ctx, k.id, stored)
}

// Delete removes a wedding's record and its aliases.
type Delete struct {
	Erase     bool `json:"erase,omitempty"`     // also remove the data from the disk
	IfExpired bool `json:"ifExpired,omitempty"` // keep a record that has not expired
}

func (k *Keeper) delete(ctx context.Context, d *Delete) (Result, error) {
	if err := k.verify(ctx); err != nil || d.IfExpired && !k.expired(k.w) {
		return Result{Changed: true}, err
	}
	remove := k.Journal.Weddings().Delete
	if d.Erase {
		remove = k.Journal.Weddings().Erase
	}
	for _, id := range append(k.w.Keys()[1:], k.id) {
		if err := remove(ctx, id); err != nil {
			return Result{}, err
		}
	}
	k.w, k.revision, k.stored, k.entry = &wedding.Wedding{ID: k.id}, 0, nil, nil
	return Result{}, nil
}

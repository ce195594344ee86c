package keeper

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// KeysOf returns the keys under which a wedding with an ID can be stored or pointed to, the bare one first.
func KeysOf(id string) [3]string {
	return [3]string{id, event.WeddingName{Kind: event.WeddingID, ID: id}.String(), event.WeddingName{Kind: event.CoupleID, ID: id}.String()}
}

// Resolution is the result of looking for a name.
type Resolution struct {
	Found *wedding.Wedding
	// If nothing was found, a new wedding would have this name and this key.
	name event.WeddingName
	free string
}

// search returns the first wedding that is stored under one of a name's keys and is wanted.
func (s *Service) search(ctx context.Context, n event.WeddingName, wanted func(*wedding.Wedding) bool) (Resolution, error) {
	result := Resolution{name: n, free: n.ID}
	for _, key := range KeysOf(n.ID) {
		stored, _, err := s.Read(ctx, key)
		if err != nil {
			return Resolution{}, err
		}
		if stored == nil {
			continue
		}
		w := stored
		if stored.AliasOf != "" {
			if w, err = s.At(ctx, stored.AliasOf); err != nil {
				return Resolution{}, err
			}
		}
		// Until a wedding has absorbed another, only the pointer has the other's name.
		absorbing := w != nil && !slices.Contains(w.Keys(), key)
		found := w != nil && wanted(w)
		if found || absorbing && wanted(stored) {
			return Resolution{Found: w}, nil
		}
		result.free = event.WeddingName{Kind: cmp.Or(n.Kind, event.WeddingID), ID: n.ID}.String()
	}
	return result, nil
}

// Resolve looks for the wedding that a caller means by an ID. A bare ID names a couple only if no wedding has it.
func (s *Service) Resolve(ctx context.Context, id string) (Resolution, error) {
	if id != facts.PublicID(id) {
		w, err := s.At(ctx, id)
		return Resolution{Found: w, free: id}, err
	}
	n := event.ParseWeddingName(id)
	at, err := s.search(ctx, n, func(w *wedding.Wedding) bool { return w.Named(id) })
	mayBeCouple := n.Kind == event.BareID && at.free != id
	if at.Found == nil && err == nil && mayBeCouple {
		return s.search(ctx, n, func(w *wedding.Wedding) bool { return w.Named(KeysOf(id)[2]) })
	}
	return at, err
}

// Run runs a command on the wedding that a caller means by an ID.
func (s *Service) Run(ctx context.Context, id string, cmd Command) (Result, error) {
	return s.RunRequest(ctx, id, Request{Command: cmd})
}

// RunRequest runs a command with options on the wedding that a caller means by an ID.
func (s *Service) RunRequest(ctx context.Context, id string, r Request) (Result, error) {
	at, err := s.Resolve(ctx, id)
	if err != nil {
		return Result{}, err
	}
	return s.RunAt(ctx, at, r)
}

// RunAt runs a request on the wedding that [Service.Resolve] has looked for.
func (s *Service) RunAt(ctx context.Context, at Resolution, r Request) (Result, error) {
	if err := s.checkRoom(at, r.Command); err != nil {
		return Result{}, err
	}
	key := at.free
	if at.Found != nil {
		key = at.Found.Key()
	} else {
		r.Name = at.name
	}
	return s.send(ctx, key, r, at.Found)
}

// place looks for the shared wedding that a statement is about, whether or not its author may change that wedding.
func (s *Service) place(ctx context.Context, st *facts.Statement) (Resolution, error) {
	names := st.Named()
	byCouple := len(names) == 2 && st.Author.Name() == names[1] // a couple's own ID decides
	at, err := s.search(ctx, names[0], func(w *wedding.Wedding) bool { return w.Takes(st) && (!byCouple || w.Admits(st.Author)) })
	if at.Found != nil || err != nil || len(names) == 1 {
		return at, err
	}
	couple, err := s.search(ctx, names[1], func(w *wedding.Wedding) bool { return w.Named(names[1].String()) })
	adopted := couple.Found != nil && couple.Found.Adopts(st)
	if adopted || couple.Found == nil && byCouple { // a couple cannot claim a wedding ID
		return couple, err
	}
	return at, err
}

// locate returns the key of the wedding that a statement belongs to, and the name for that wedding if it is new.
func (k *Keeper) locate(ctx context.Context, st *facts.Statement) (key string, name event.WeddingName, err error) {
	first := st.Named()[0]
	private := k.id != facts.PublicID(k.id)
	privateNumber := private && first.Kind != event.BareID && first.IsNumber()
	switch {
	case privateNumber && k.exists() && !k.w.Named(first.String()):
		return facts.PrivateID(first.String(), st.Author), first, nil
	case private, k.exists() && k.w.Takes(st) && k.w.AdmitsAuthor(st):
		return k.id, first, nil
	}
	if err = k.verify(ctx); err == nil && k.mustSave { // the search reads only what is stored
		err = k.save(ctx)
	}
	if err != nil {
		return "", first, err
	}
	at, err := k.place(ctx, st)
	switch {
	case at.Found != nil && (at.Found.Key() != k.id || k.w.AdmitsAuthor(st)):
		return at.Found.Key(), first, nil
	case at.Found == nil && mayCreate(st, at.name):
		return at.free, at.name, err
	}
	return facts.PrivateID(first.ID, st.Author), first, err
}

// mayCreate reports whether a statement's author may start the shared wedding with a name.
func mayCreate(st *facts.Statement, n event.WeddingName) bool {
	own := st.Author.Name()
	if st.Author == nil || own == n {
		return true
	}
	return own.ID == n.ID && !n.IsNumber() && len(st.Named()) == 1
}

// create makes the wedding exist, under the given name if it is new.
func (k *Keeper) create(ctx context.Context, n event.WeddingName) error {
	k.mustSave = true
	if k.exists() {
		return nil
	}
	if explicit := event.ParseWeddingName(k.id); explicit.Kind != event.BareID && k.id == facts.PublicID(k.id) {
		if err := k.displace(ctx, explicit); err != nil {
			return err
		}
	}
	if err := k.Index.Await(ctx); err != nil { // a wedding that has only just been stored may have taken the record key
		return err
	}
	k.w.V, k.w.Changed = event.Version, k.Now().UTC()
	k.w.Recovery.Restores = len(k.knownGaps())
	k.w.Claim(n)
	if k.id != facts.PublicID(k.id) {
		return nil
	}
	k.w.ChooseRecordKey(func(record string) bool { return k.Index.RecordKeyTaken(record, k.id) })
	if agency := event.AgencyOfID(n.ID); agency != "" && k.Registry.Settings.Stored(agency) != nil {
		k.w.Agency = agency
	}
	return nil
}

// displace makes the wedding that has the bare form of a name give up that name. It must precede storing anything under
// the explicit form, because a wedding that takes a statement does not look any further.
func (k *Keeper) displace(ctx context.Context, n event.WeddingName) error {
	other, err := k.At(ctx, n.ID)
	switch {
	case other == nil || err != nil || other.Key() == k.id:
		return err
	case slices.Contains(other.Keys(), n.ID):
		result, err := k.NewKeeper(other.Key(), 0).ProcessOne(ctx, Request{Command: &Yield{Name: n}}) // its actor may be waiting for this one
		if err != nil || !result.Changed && result.Redirect == "" {
			return err
		}
	}
	return fmt.Errorf("wedding %.80q is being merged: %w", n.ID, stream.ErrUnavailable)
}

// Yield makes a wedding give up a name; see [wedding.Wedding.Yield].
type Yield struct {
	Name event.WeddingName
}

func (c *Yield) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	if k.w.Knows(c.Name) && k.w.Named(c.Name.String()) { // it has taken the name since the search
		return Result{Changed: true}, nil
	}
	k.w.Yield(c.Name)
	return Result{}, nil
}

// Get returns a copy of a stored wedding, or facts.ErrNotFound. It starts no actor.
func (s *Service) Get(ctx context.Context, id string) (*wedding.Wedding, error) {
	at, err := s.Resolve(ctx, id)
	if at.Found == nil && err == nil {
		err = facts.ErrNotFound
	}
	return at.Found, err
}

// Command runs a command on the wedding that a caller means by an ID, and returns a refusal as an error.
func (s *Service) Command(ctx context.Context, id string, cmd Command) error {
	result, err := s.Run(ctx, id, cmd)
	return cmp.Or(err, result.Err())
}

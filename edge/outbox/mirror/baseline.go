package mirror

import (
	"bytes"
	"compress/flate"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/input"
)

const baselinePrefix = "mirrored."

// baseline is what was last read of a subject's rows.
//
// It is in the log, so a restore of the log takes it back together with the wedding, and a restore of the database leaves both alone. It is
// apart from the wedding, so that it outlives an erasure and keeps the unchanged rows from coming back. It therefore has only checksums, even
// of IDs.
type baseline struct {
	Rows     map[string]rowState `json:"rows"`               // by the checksum of the rowKey
	Dropped  []string            `json:"dropped,omitempty"`  // the rows that the last change has removed
	Kinds    map[string]bool     `json:"kinds"`              // those that have been read
	Existed  bool                `json:"existed,omitempty"`  // wedsync has had the subject since the product last removed it
	Explicit bool                `json:"explicit,omitempty"` // the bare key has led to another couple
	Open     bool                `json:"open,omitempty"`     // a change has begun, and may be partly done
	Problem  string              `json:"problem,omitempty"`  // the checksum of the problem that the wedding was given
	At       time.Time           `json:"at"`                 // in real time
	Day      time.Time           `json:"day,omitzero"`       // the baseline expires like a wedding with this date; zero for never

	// These outlive the removal of the rows.
	Former  map[string]rowState `json:"former,omitempty"` // removed rows, whose people may be erased before they return
	Erased  map[string]bool     `json:"erased,omitempty"` // by valueKey, the erased values, and whether each identifies someone
	Erasure time.Time           `json:"erasure,omitzero"` // the last one that Erased covers
	Told    map[string]bool     `json:"told,omitempty"`   // the people who had messages about the wedding when it was removed
}

// rowState has the state of each field of a row, by name.
type rowState map[string]fieldState

// The entries of a rowState that are not fields.
const (
	presence  = ""  // the row's existence
	placement = "@" // the result of placeOf for the start that was written last
)

// fieldState is one of the following prefixes, and the checksum of a value.
type fieldState string

const (
	applied = "=" // wedsync has got the value
	assumed = "?" // the value was there when the row was first read; a first load writes it
	owed    = "!" // the value is being written, is invalid, or does not count yet
)

func (f fieldState) is(prefix string) bool { return strings.HasPrefix(string(f), prefix) }

func (f fieldState) sum() string { return strings.TrimLeft(string(f), applied+assumed+owed) }

func (f fieldState) as(prefix string) fieldState { return fieldState(prefix + f.sum()) }

// as returns a copy in which every field has the given prefix.
func (r rowState) as(prefix string) rowState {
	changed := rowState{presence: fieldState(prefix)}
	for name, f := range r {
		changed[name] = f.as(prefix)
	}
	return changed
}

func digest(text string, size int) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:size])
}

// canonical returns the same text for all spellings of an instant, which depend on the database session's time zone.
func canonical(value json.RawMessage) string {
	text := input.PlainValue(value)
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at.UTC().Format(time.RFC3339)
	}
	return text
}

func baselineKey(subject string) string { return baselinePrefix + digest(subject, 15) }

func (b baseline) clone() baseline {
	b.Kinds, b.Rows = maps.Clone(b.Kinds), maps.Clone(b.Rows)
	b.Former, b.Erased, b.Told = maps.Collect(maps.All(b.Former)), maps.Collect(maps.All(b.Erased)), maps.Collect(maps.All(b.Told)) // never nil
	for key, row := range b.Rows {
		b.Rows[key] = maps.Clone(row)
	}
	return b
}

// loadBaseline returns a subject's baseline. One that is missing or damaged is empty.
func (o Outbox) loadBaseline(ctx context.Context, subject string) (b baseline, _ error) {
	stored, err := o.Baselines.Get(ctx, baselineKey(subject))
	if err != nil && !errors.Is(err, stream.ErrNotFound) {
		return b, err
	}
	b = decodeBaseline(stored.Data)
	gaps, err := o.Gaps(ctx)
	if slices.ContainsFunc(gaps, func(gap layout.Gap) bool { return b.At.After(gap.From) && b.At.Before(gap.To) }) {
		b.doubt()
	}
	return b, err
}

func decodeBaseline(data []byte) (b baseline) {
	if json.NewDecoder(flate.NewReader(bytes.NewReader(data))).Decode(&b) != nil || b.Rows == nil || b.Kinds == nil {
		return baseline{Rows: map[string]rowState{}, Kinds: map[string]bool{}}
	}
	return b
}

// doubt is for a baseline that was stored during an online backup. The backup copies the weddings first, so they may lack its last change.
func (b *baseline) doubt() {
	for _, key := range b.Dropped {
		b.Rows[key] = nil
	}
	for key, row := range b.Rows {
		b.Rows[key] = row.as(assumed)
	}
	b.Existed = false
}

// storeBaseline succeeds even in a full bucket, unless the subject is new.
func (s *subject) storeBaseline(ctx context.Context, b baseline) error {
	var data bytes.Buffer
	w, _ := flate.NewWriter(&data, flate.BestSpeed) // the level is valid
	if err := errors.Join(json.NewEncoder(w).Encode(b), w.Close()); err != nil {
		return err
	}
	bucket := s.env.Baselines
	if s.exists() || s.base.Existed {
		bucket = bucket.Reserved()
	}
	_, err := bucket.Put(ctx, baselineKey(s.name), data.Bytes())
	return err
}

// Subjects returns the subjects that exist in wedsync and have a baseline, sorted.
func (svc *Service) Subjects(ctx context.Context) ([]string, error) {
	return knownSubjects(svc.begin(ctx))
}

func knownSubjects(ctx context.Context, env environment) ([]string, error) {
	stored, err := env.Baselines.List(ctx, baselinePrefix+"*")
	if err != nil {
		return nil, err
	}
	existing, err := existingSubjects(ctx, env)
	var subjects []string
	for _, v := range stored {
		if subject, ok := existing[v.Key]; ok {
			subjects = append(subjects, subject)
		}
	}
	slices.Sort(subjects)
	return slices.Compact(subjects), err
}

// existingSubjects returns every subject that can mean one of wedsync's weddings or contacts, by the key of its baseline.
func existingSubjects(ctx context.Context, env environment) (map[string]string, error) {
	subjects := map[string]string{}
	add := func(subject string) { subjects[baselineKey(subject)] = subject }
	entries, err := env.Weddings.Find(ctx, wedding.Query{})
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		for _, id := range slices.Concat([]string{e.ID, e.WeddingID}, e.Aliases, e.CoupleIDs) {
			for _, kind := range []event.IDKind{event.BareID, event.WeddingID, event.CoupleID} {
				add(kindWedding + " " + event.WeddingName{Kind: kind, ID: event.ParseWeddingName(id).ID}.String())
			}
		}
	}
	for _, c := range env.Contacts.List(contacts.Editor{}, contacts.Query{}) {
		add(kindContact + " " + c.Owner[facts.SupplierVar])
	}
	return subjects, nil
}

package mirror

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"time"
)

// Reading is what the outbox has read about one subject: a wedding with its participants and items, or a contact.
type Reading struct {
	Subject  string    // such as "wedding 7" or "contact 42"
	Tables   string    // the result of wedsync.node_read
	At       time.Time // in real time
	Outdated bool      // the tables also show transactions that follow the writes
	Erased   time.Time // when the wedding was last erased, if that was recently
	Deleted  bool      // the wedding was deleted in wedsync after one of the marks had been inserted

	origins []origin // by index in Writes.List
}

// origin describes the outbox's row for a write.
type origin struct {
	mark    string // "change", "load", or "" if the write is not a mark
	refusal string // why the mark is set aside, if it is
}

// AddRow notes the columns mark and error of the next write.
func (r *Reading) AddRow(mark, refusal string) { r.origins = append(r.origins, origin{mark, refusal}) }

const (
	loadMark = "load"
	// checkOperation is the operation of a mark that has no values.
	checkOperation = "check"
)

// The kinds of rows. A subject begins with the first or the last.
const (
	kindWedding     = "wedding"
	kindParticipant = "participant"
	kindItem        = "item"
	kindContact     = "contact"
)

// rowKey identifies a row within its subject. A wedding's own row has no ID.
type rowKey struct{ kind, id string }

// weddingRow is read-only.
var weddingRow = rowKey{kind: kindWedding}

func (k rowKey) String() string { return strings.TrimSpace(k.kind + " " + k.id) }

func (k rowKey) compare(other rowKey) int { return strings.Compare(k.String(), other.String()) }

// row returns the row that a write is about.
func (w Write) row() rowKey {
	if w.Operation == setAgency || w.Operation == setCouple {
		return weddingRow
	}
	_, kind, _ := strings.Cut(w.Operation, "_")
	return rowKey{kind, w.ID}
}

// tables has the committed rows of a subject.
type tables struct {
	rows        map[rowKey]Fields
	mirrored    map[string]bool // the kinds that have a trigger
	complete    map[string]bool // the kinds of which rows has every row
	conditional map[string]bool // the kinds whose triggers leave out some changes on purpose
	faults      []string        // mistakes in triggers
	obstacles   []string        // why tables cannot be read
}

func parseTables(text string) (*tables, error) {
	var sources []struct {
		Kind, Fault, Obstacle string
		Conditional           bool
		Rows                  []Fields
	}
	if err := json.Unmarshal([]byte(text), &sources); err != nil {
		return nil, fmt.Errorf("decoding the product's rows: %w", err)
	}
	t := &tables{rows: map[rowKey]Fields{}, mirrored: map[string]bool{}, complete: map[string]bool{}, conditional: map[string]bool{}}
	unreadable := map[string]bool{}
	for _, s := range sources {
		t.mirrored[s.Kind] = true
		if s.Fault != "" {
			t.faults = append(t.faults, s.Fault)
		}
		if s.Obstacle != "" {
			t.obstacles = append(t.obstacles, s.Obstacle)
			unreadable[s.Kind] = true
		}
	}
	for _, s := range sources {
		if unreadable[s.Kind] {
			continue
		}
		t.complete[s.Kind] = true
		t.conditional[s.Kind] = t.conditional[s.Kind] || s.Conditional
		for _, fields := range s.Rows {
			if string(fields["id"]) == jsonNull {
				continue
			}
			key := rowKey{s.Kind, fields.text("id")}
			if s.Kind == kindWedding {
				key = weddingRow
			}
			delete(fields, "id")
			delete(fields, kindWedding)
			t.add(key, fields)
		}
	}
	return t, nil
}

// add adds a row. If several rows have one key, as a supplier's bookings do, each field gets the value that sorts first, so that their
// order does not matter.
func (t *tables) add(key rowKey, fields Fields) {
	if t.rows[key] == nil {
		t.rows[key] = Fields{}
	}
	row, fields := t.rows[key], maps.Clone(fields)
	fields.normalize()
	for name, value := range fields {
		if row.text(name) == "" || fields.text(name) != "" && fields.text(name) < row.text(name) {
			row[name] = value
		}
	}
}

// rewind replaces the rows with those of the first load among some writes. If there is none, no kind is complete afterwards.
func (t *tables) rewind(writes Writes) {
	clear(t.rows)
	for i, w := range writes.List {
		if writes.Reading.origins[i].mark == loadMark && t.complete[w.row().kind] {
			t.add(w.row(), w.Fields)
		}
	}
	if len(t.rows) == 0 {
		clear(t.complete)
	}
}

package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/op"
)

type outboxDifferencesInput struct {
	After string `query:"after" doc:"The value of next from the previous page."`
	Limit int    `query:"limit" minimum:"1" maximum:"500" default:"500" doc:"The number of weddings and contacts to compare."`
}

func (svc *Service) listOutboxDifferences(ctx context.Context, in *outboxDifferencesInput) (*op.Page[OutboxDifference], error) {
	if err := requireOutbox(ctx, svc.cfg.Inspect != nil); err != nil {
		return nil, err
	}
	ctx, e := svc.begin(ctx)
	all, next, err := differences(ctx, e, in.After, in.Limit, e.Country)
	return op.Listed(all, next), err
}

// OutboxDifference is a value or a row on which the product's tables and wedsync disagree.
type OutboxDifference struct {
	Wedding string `json:"wedding,omitempty" doc:"The wedding's key in the product."`
	Kind    string `json:"kind" enum:"wedding,participant,item,contact,table"`
	ID      string `json:"id,omitempty" doc:"The key of the participant, item or contact. For a table that has lost its trigger, the kind of its rows."`
	Field   string `json:"field,omitempty" doc:"Omitted if one side lacks the whole row. The values are then present and missing."`
	Product string `json:"product" doc:"The product's value. For a table, why it cannot be compared."`
	Wedsync string `json:"wedsync"`
	Cause   string `json:"cause" enum:"unread,invalid,edited" doc:"unread: wedsync has not got the value; unless it is still in the outbox, a first load brings it. invalid: it cannot be applied. edited: it has been changed, deleted or erased in wedsync since."`
}

// kindTable is the kind of a difference that concerns a whole table.
const kindTable = "table"

// The causes of a difference.
const (
	causeUnread  = "unread"
	causeInvalid = "invalid"
	causeEdited  = "edited"
)

// differences compares up to limit subjects after one, and returns the last of them unless no more follow. country is for phone numbers.
func differences(ctx context.Context, env environment, after string, limit int, country string) (all []OutboxDifference, next string, _ error) {
	known, err := knownSubjects(ctx, env)
	if err != nil {
		return nil, "", err
	}
	err = env.Inspect(ctx, func(listed []string, read func(context.Context, string) (string, error)) error {
		names := slices.DeleteFunc(slices.Concat(known, listed), func(name string) bool { return name <= after })
		slices.Sort(names)
		if names = slices.Compact(names); len(names) > limit {
			names, next = names[:limit], names[limit-1]
		}
		if after == "" {
			names = slices.Insert(names, 0, "") // the tables themselves
		}
		for _, name := range names {
			text, err := read(ctx, name)
			if err != nil {
				return err
			}
			found, err := compare(ctx, env, name, text, country)
			if err != nil {
				return err
			}
			for _, d := range found {
				if d.Kind != kindTable || !slices.Contains(all, d) {
					all = append(all, d)
				}
			}
		}
		return nil
	})
	return all, next, err
}

// compare returns the differences of one subject.
func compare(ctx context.Context, env environment, name, text, country string) (all []OutboxDifference, _ error) {
	t, err := parseTables(text)
	if err != nil {
		return nil, err
	}
	if name == "" {
		for _, reason := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.faults, t.obstacles)))) {
			all = append(all, OutboxDifference{Kind: kindTable, Product: reason, Cause: causeInvalid})
		}
		return all, nil
	}
	s, err := openSubject(ctx, env, name, t, newMirror(env, Writes{Quiet: true}))
	if err != nil {
		return nil, err
	}
	if expired, err := s.hasExpired(ctx); expired || err != nil {
		return nil, err
	}
	all = s.lostTriggers()
	keys := slices.AppendSeq(slices.Collect(maps.Keys(s.rows)), maps.Keys(s.present))
	slices.SortFunc(keys, rowKey.compare)
	root := s.root()
	notStored := s.complete[root.kind] && !s.exists()
	rowDeleted := s.lacks(root) && s.lastRead(root) != nil
	if notStored || rowDeleted {
		keys = []rowKey{root}
	}
	for _, key := range slices.Compact(keys) {
		for _, d := range s.differences(key, country) {
			d.Kind, d.ID = key.kind, key.id
			if key.kind != kindContact {
				d.Wedding = strings.TrimPrefix(name, kindWedding+" ")
			}
			all = append(all, d)
		}
	}
	return all, nil
}

// lostTriggers returns a difference for each kind of row that has been read before, and that no table mirrors now.
func (s *subject) lostTriggers() (all []OutboxDifference) {
	for _, kind := range slices.Sorted(maps.Keys(s.base.Kinds)) {
		if !s.mirrored[kind] {
			reason := "its table has lost its trigger; create it again, and run SELECT wedsync.first_load()"
			all = append(all, OutboxDifference{Kind: kindTable, ID: kind, Product: reason, Cause: causeInvalid})
		}
	}
	return all
}

// differences compares one row.
func (s *subject) differences(key rowKey, country string) (all []OutboxDifference) {
	row := s.rows[key]
	if row == nil {
		return s.surplus(key)
	}
	isMissing := !s.present[key] && key != rowKey{kindItem, facts.Ceremony}
	if isMissing && (key != weddingRow || s.vanished()) {
		return []OutboxDifference{{Product: "present", Wedsync: "missing", Cause: s.cause(key, presence, encode(true))}}
	}
	current := s.current(key) // a wedding without any facts is not stored, so its fields decide
	for _, name := range slices.Sorted(maps.Keys(row)) {
		cause := s.cause(key, name, row[name])
		if s.counts(key, name, cause) && !agree(name, row[name], current[name], country) {
			all = append(all, OutboxDifference{Field: name, Product: row.text(name), Wedsync: current.text(name), Cause: cause})
		}
	}
	return all
}

// surplus returns the difference for a row that only wedsync has, if the product's tables are expected to have it.
func (s *subject) surplus(key rowKey) []OutboxDifference {
	d := OutboxDifference{Product: "missing", Wedsync: "present", Cause: causeUnread}
	switch last := s.lastRead(key); {
	case !s.present[key], !s.lacks(key), key == rowKey{kindItem, facts.Ceremony}, last == nil && key == s.root():
		return nil
	case last == nil:
		d.Cause = causeEdited
	case last[presence].is(owed):
		d.Cause = causeInvalid
	}
	return []OutboxDifference{d}
}

// counts reports whether wedsync is expected to show a field's value.
func (s *subject) counts(key rowKey, name, cause string) bool {
	isDate := name == facts.Start || name == facts.End
	hasDefault := slices.Contains([]string{"notify", "owner", "channels", "prefers", "email", "mobile", "time", startField}, name)
	switch {
	case key == weddingRow:
		return !isDate || !ignoresDate(s.wedding, s.rows[key])
	case name == facts.End:
		return false
	case isDate && (s.wedding.Facts.Start().IsZero() || ignoresDate(s.wedding, s.rows[weddingRow])):
		return cause == causeInvalid
	case hasDefault && s.rows[key].text(name) == "":
		return cause == causeInvalid
	}
	return true
}

func (s *subject) cause(key rowKey, name string, value json.RawMessage) string {
	switch last := s.lastRead(key)[name]; {
	case s.vanished():
		return causeEdited
	case last.sum() != s.sum(canonical(value)), last.is(assumed):
		return causeUnread
	case last.is(owed):
		return causeInvalid
	}
	return causeEdited
}

// agree reports whether wedsync's value of a field is the product's, apart from its spelling.
func agree(name string, product, current json.RawMessage, country string) bool {
	wanted, got := spellings(product), spellings(current)
	if !slices.Contains([]string{"email", "mobile", "addresses", coupleAddressesField}, name) {
		return slices.Equal(wanted, got)
	}
	return !slices.ContainsFunc(wanted, func(text string) bool { // people can add addresses of their own
		parsed, _ := address.Parse(text, country) // an invalid one matches none
		return !slices.ContainsFunc(got, func(own string) bool { return address.Same(own, parsed.Value) })
	})
}

// spellings returns the entries of a list, or a single value, in a form that can be compared. It leaves out zero values.
func spellings(raw json.RawMessage) (all []string) {
	var values []any
	if raw != nil {
		_ = json.Unmarshal(textList(raw), &values) // it is a list
	}
	for _, value := range values {
		if entry, ok := value.(map[string]any); ok && entry["address"] != nil {
			value = entry["address"]
		}
		text := strings.Join(strings.Fields(fmt.Sprint(value)), " ")
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			text = at.UTC().Truncate(time.Minute).Format(time.RFC3339)
		} else if at, err := time.Parse(time.TimeOnly, text); err == nil {
			text = at.Format("15:04")
		}
		if text != "" && text != "0" && text != "false" {
			all = append(all, text)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

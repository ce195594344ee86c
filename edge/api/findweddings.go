package api

import (
	"cmp"
	"context"
	"encoding/base64"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/present"
	"github.com/wedsync/wedsync/edge/problem"
)

// WeddingsSought is the filter for [Local.FindWeddings]. Empty fields match everything, and Limit defaults to 100.
type WeddingsSought struct {
	Name    string `query:"name" maxLength:"120" doc:"Words from the couple's name, in any order. Case and accents are ignored."`
	From    string `query:"from" example:"2027-06-01" doc:"The first local date to include."`
	To      string `query:"to" example:"2027-06-30" doc:"The last local date to include."`
	Agency  string `query:"agency" doc:"Lists only this agency's weddings. An agency's API key always does."`
	Undated bool   `query:"undated" doc:"Lists only the weddings without a date, which include the postponed ones."`
	Drafted bool   `query:"drafted" doc:"Lists only the weddings whose draft has not been sent. It requires a planner's API key."`
	After   string `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit   int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
	Owner   string `query:"owner" maxLength:"1024" doc:"Lists only the weddings that this owner sees, such as supplierId=42. Separate several variables with commas. It requires a planner's API key."`
}

type weddingInput struct {
	ID string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
}

// weddingBodyInput is a request about a wedding that has a body.
type weddingBodyInput[T any] struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body T
}

type foundWedding present.Listed

// rowReaders is the number of rows of one list that may wait for the log at a time.
const rowReaders = 50

func (a *API) routeFindWeddings(r router) {
	handle(r, "weddings-by-name", "GET /api/weddings", a.findWeddings, readsWeddings(),
		"List weddings by date or by the couple's name",
		details("Weddings are ordered by their start. Those without a date come last, and only if from and to are not set."))
	handle(r, "get-wedding", "GET /api/weddings/{id}", a.getWedding, readsWeddings(),
		"Get a wedding's current facts",
		details("The ETag is the wedding's version. A published event is included a few milliseconds after it was accepted."))
}

func (a *API) getWedding(ctx context.Context, in *weddingInput) (*tagged[*wedding.View], error) {
	w, viewer, err := a.visibleWedding(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	return &tagged[*wedding.View]{etag(w.Version), w.View(viewer)}, nil
}

func (a *API) findWeddings(ctx context.Context, in *WeddingsSought) (*body[page[foundWedding]], error) {
	q, err := in.query()
	if err != nil {
		return nil, err
	}
	if in.Drafted {
		if err := requirePlanner(ctx, draftsArePlanners); err != nil {
			return nil, err
		}
	}
	if in.Owner != "" {
		if err := requirePlanner(ctx, "the owner filter shows who works on a wedding"); err != nil {
			return nil, err
		}
	}
	// A search by name is used to find deliveries, so it includes the weddings that only a supplier has described.
	entries, err := a.findEntries(ctx, q, strings.TrimSpace(in.Name) != "" && in.Owner == "")
	if err != nil {
		return nil, err
	}
	entries, next := firstEntries(entries, in.Limit)
	owner, _ := parseOwnerFilter(in.Owner) // the query has checked it
	found, err := a.describeWeddings(ctx, entries, owner)
	return listed(found, next), err
}

// firstEntries returns up to limit entries, and the cursor of the next page if there are more.
func firstEntries(all []*wedding.Entry, limit int) (_ []*wedding.Entry, next string) {
	if len(all) <= limit {
		return all, ""
	}
	return all[:limit], base64.RawURLEncoding.EncodeToString([]byte(all[limit-1].Start + " " + all[limit-1].ID))
}

// matches applies the filters that a [wedding.Query] lacks.
func (in *WeddingsSought) matches(e *wedding.Entry) bool {
	if in.Undated && e.Start != "" {
		return false
	}
	return e.Drafted || !in.Drafted
}

// parseOwnerFilter reads an owner such as supplierId=42,team=north.
func parseOwnerFilter(text string) (facts.Owner, error) {
	owner := facts.Owner{}
	if text == "" {
		return owner, nil
	}
	for pair := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(pair), "=")
		if name == "" || value == "" || owner[name] != "" {
			return nil, problem.New(problem.FieldInvalid, "owner %.60q must name one owner, such as supplierId=42", text)
		}
		owner[name] = value
	}
	return owner, nil
}

// query validates the input. The query asks for one more entry than fits on the page.
func (in *WeddingsSought) query() (wedding.Query, error) {
	q := wedding.Query{From: in.From, To: in.To, Name: in.Name, Agency: in.Agency, Limit: in.Limit + 1}
	owner, err := parseOwnerFilter(in.Owner)
	if err != nil {
		return q, err
	}
	q.Match = func(e *wedding.Entry) bool { return in.matches(e) && e.Admits(owner) }
	for _, f := range [][2]string{{"from", in.From}, {"to", in.To}} {
		if _, err := time.Parse(time.DateOnly, f[1]); err != nil && f[1] != "" {
			return q, problem.New(problem.FieldInvalid, "%s %.60q must be a date such as 2027-06-12", f[0], f[1])
		}
	}
	if in.To != "" && in.To < in.From {
		return q, problem.New(problem.FieldInvalid, "to %s is before from %s; swap them", in.To, in.From)
	}
	if in.After == "" {
		return q, nil
	}
	text, err := base64.RawURLEncoding.DecodeString(in.After)
	start, id, ok := strings.Cut(string(text), " ")
	_, invalid := event.ReadMoment(start)
	badStart := start != "" && invalid != nil
	if err != nil || !ok || badStart {
		return q, problem.New(problem.FieldInvalid, "after %.60q is not a cursor; use the value of next from the previous page", in.After)
	}
	q.After = &wedding.Entry{ID: id, Start: start}
	return q, nil
}

// findEntries returns the index entries that match a query and that the caller may see. If private is set, a private
// record replaces a wedding that the caller cannot see.
func (a *API) findEntries(ctx context.Context, q wedding.Query, private bool) ([]*wedding.Entry, error) {
	if a.cfg.Weddings == nil {
		return nil, nil
	}
	c := callerOf(ctx).Caller
	q.Owner, q.AllPrivate = c.Principal(), private && !c.Bound()
	wanted := q.Match
	q.Match = func(e *wedding.Entry) bool {
		listed := private || e.Private == ""
		return listed && (wanted == nil || wanted(e)) && (c.Bound() || seesWedding(c, e))
	}
	var found []*wedding.Entry
	for listed := map[string]bool{}; ; { // Match runs under the index's lock, so it cannot look up other entries
		some, err := a.weddings(ctx).Find(ctx, q)
		if err != nil {
			return nil, err
		}
		for _, e := range some {
			if id := facts.PublicID(e.ID); e.Private == "" || !listed[id] && !seesWedding(c, a.cfg.Weddings.Lookup(id)) {
				found, listed[id] = append(found, e), true
			}
		}
		if q.Limit == 0 || len(some) < q.Limit || len(found) >= q.Limit {
			return found, nil
		}
		q.After = some[len(some)-1]
	}
}

// describeWeddings reads the records of index entries. It leaves out those that were deleted or hidden meanwhile. A planner
// may pass the owner whose list it is.
func (a *API) describeWeddings(ctx context.Context, entries []*wedding.Entry, owner facts.Owner) ([]foundWedding, error) {
	items, c := make([]foundWedding, len(entries)), callerOf(ctx).Caller
	if !c.Plans() {
		owner = c.Principal()
	}
	err := a.readIntact(ctx, entries, func(i int, w *wedding.Wedding) {
		if stored := w.Entry(); !seesWedding(c, stored) || !stored.Admits(owner) { // the index can be wrong
			return
		}
		row := present.ListedOf(w)
		if !c.Plans() {
			row = row.ForOwner()
		}
		row.BookingCancelled = w.Snapshot().Withdrawn(owner)
		items[i] = foundWedding(row)
	})
	return slices.DeleteFunc(items, func(w foundWedding) bool { return w.ID == "" }), err
}

// readIntact calls [actors.Weddings.ReadIntact], unless the node keeps no weddings.
func (a *API) readIntact(ctx context.Context, entries []*wedding.Entry, found func(int, *wedding.Wedding)) error {
	if a.cfg.Weddings == nil {
		return nil
	}
	return a.cfg.Weddings.ReadIntact(ctx, entries, found)
}

// weddingIDs returns all ids of a wedding that the caller may see, and otherwise only the given one.
func (a *API) weddingIDs(c *access.Caller, id string) []string {
	if e := a.lookupWedding(c, id); e != nil {
		return idsOf(e)
	}
	return []string{id}
}

// Wedding is an item in a list of weddings.
type Wedding = foundWedding

// FindWeddings returns a page of weddings and the cursor of the next page (weddings-by-name).
func (l Local) FindWeddings(ctx context.Context, what WeddingsSought) ([]Wedding, string, error) {
	what.Limit = cmp.Or(max(what.Limit, 0), 100)
	return paged(call(ctx, l, "weddings-by-name", l.api.findWeddings, &what))
}

// WeddingsByName returns up to 20 weddings with the words in the couple's name (weddings-by-name).
func (l Local) WeddingsByName(ctx context.Context, name string) ([]Wedding, error) {
	found, _, err := l.FindWeddings(ctx, WeddingsSought{Name: name, Limit: 20})
	return found, err
}

// CoupleName returns the name of a wedding's couple from memory. It returns "" if the name is unknown or the caller
// may not see it. The owner of the integration, if any, may have named a wedding that is otherwise unknown.
func (l Local) CoupleName(weddingID, integration string) string {
	if e := l.api.lookupWedding(l.who.Caller, weddingID, l.api.integrationOwner(integration)); e != nil && mayReadWeddings(l.who.Caller) {
		return e.Couple
	}
	return ""
}

// WeddingID returns the id of the wedding that has the given id or alias, from memory. It returns id itself if the
// caller can see no such wedding.
func (l Local) WeddingID(id string) string { return l.api.weddingIDs(l.who.Caller, id)[0] }

// Wedding returns a wedding's current facts (get-wedding).
func (l Local) Wedding(ctx context.Context, id string) (*wedding.View, error) {
	return taggedBody(call(ctx, l, "get-wedding", l.api.getWedding, &weddingInput{id}))
}

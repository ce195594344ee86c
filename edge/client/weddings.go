package client

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"net/http"
	"strings"
)

// Wedding returns the wedding with the given ID or alias. If there is none, the error is a *Problem with status 404.
//
// If a wedding and another couple have the same ID, it names the wedding. Here and in the other methods, the forms
// "wedding:8" and "couple:8" say which is meant.
func (c *Client) Wedding(ctx context.Context, id string) (w Wedding, err error) {
	return c.Operations().GetWedding(ctx, id, nil)
}

// WeddingQuery selects weddings. All fields are optional.
type WeddingQuery struct {
	From, To string // the first and the last local date, such as 2027-06-12
	Name     string // words from the couple's name; case and accents are ignored
	Limit    int    // the size of a page; default 100
	After    string // the Next of the previous page
	Owner    string // such as supplierId=42, for that owner's weddings; it requires a planner's key
}

// Weddings returns one page of weddings, ordered by start.
func (c *Client) Weddings(ctx context.Context, q WeddingQuery) (page WeddingPage, err error) {
	return c.Operations().WeddingsByName(ctx, &WeddingsByNameParams{From: q.From, To: q.To, Name: q.Name, Limit: q.Limit, After: q.After, Owner: q.Owner})
}

// AllWeddings iterates over the weddings on all pages. It stops after an error.
func (c *Client) AllWeddings(ctx context.Context, q WeddingQuery) iter.Seq2[ListedWedding, error] {
	return allPages(q.After, func(after string) ([]ListedWedding, string, error) {
		q := q // the iterator may be used concurrently
		q.After = after
		page, err := c.Weddings(ctx, q)
		return page.Items, page.Next, err
	})
}

// WeddingChanges holds new values for a wedding's facts. A field with the zero value leaves its fact unchanged;
// see [Client.ClearFacts].
type WeddingChanges struct {
	Couple     string `json:"couple,omitempty"`
	Start      string `json:"start,omitempty"` // a time with its UTC offset, or a date
	End        string `json:"end,omitempty"`
	TimeZone   string `json:"timeZone,omitempty"` // such as Europe/Berlin
	Place      string `json:"place,omitempty"`
	Room       string `json:"room,omitempty"`
	GuestCount *int   `json:"guestCount,omitempty"`
	Capacity   *int   `json:"capacity,omitempty"`
	Schedule   any    `json:"schedule,omitempty"` // must encode to a JSON list
	Status     string `json:"status,omitempty"`   // planned, cancelled, or postponed, which clears the start
}

// PatchOptions modifies [Client.PatchWedding] and the changes of a schedule.
type PatchOptions struct {
	// Version, if not nil, is the version that the wedding must have. A wedding that does not exist has version 0.
	Version *uint64
	// DryRun reports what would happen, without changing anything.
	DryRun bool
	// Confirm, if not nil, has the IDs of the recipients who must confirm the change; see [Only]. A delay ignores it.
	Confirm *[]string
}

func (o PatchOptions) ifMatch() string {
	if o.Version == nil {
		return ""
	}
	return ifMatch(*o.Version)
}

func (o PatchOptions) confirm() string {
	if o.Confirm == nil {
		return ""
	}
	return cmp.Or(strings.Join(*o.Confirm, ","), "-")
}

// Only returns a value for [PatchOptions].Confirm. The change is minor for everybody else: they get no message and stay confirmed,
// unless the date, the start, the place, the status or their own times change.
func Only(ids ...string) *[]string { return &ids }

// PatchedWedding is a wedding after a change, or as it would be after a dry run.
type PatchedWedding struct {
	Wedding
	Events    []WeddingEvent `json:"events,omitempty"`   // the published events; none if no value changed
	Proposed  []string       `json:"proposed,omitempty"` // the facts that the sender may only propose; the planner is asked to accept their new values
	Pending   bool           `json:"pending,omitempty"`  // the change is published but not saved yet, so reads return the old values for now
	DryRun    bool           `json:"dryRun,omitempty"`
	Past      bool           `json:"past,omitempty"`      // in a dry run, the change moves an upcoming wedding to a day in the past
	Notified  []Notified     `json:"notified,omitempty"`  // in a dry run, the deliveries that the change would cause
	Unreached []string       `json:"unreached,omitempty"` // in a dry run, the affected participants that no delivery would reach
	Clashes   []Clash        `json:"clashes,omitempty"`   // in a dry run, the participants' other weddings on the days that they work
	Asked     []string       `json:"asked,omitempty"`     // in a planner's dry run, the recipients who would have to confirm
	Optional  []string       `json:"optional,omitempty"`  // in a planner's dry run, those whom PatchOptions.Confirm can ask or spare
	Suggested []string       `json:"suggested,omitempty"` // those of Optional whose work probably changes

	Messages []PreviewedMessage `json:"messages,omitempty"` // in a dry run with PatchWeddingParams.Messages, what each person would read
	Review   []ReviewRow        `json:"review,omitempty"`   // in a planner's dry run, what the change means for each supplier
}

// StaleVersionError means that the wedding does not have the version in [PatchOptions]. Read the wedding again before
// you retry.
type StaleVersionError struct{ Problem *Problem }

func (e *StaleVersionError) Error() string { return e.Problem.Error() }

// Unwrap returns the response, which has status 412.
func (e *StaleVersionError) Unwrap() error { return e.Problem }

// asStale converts a response with status 412 to a *StaleVersionError.
func asStale(err error) error {
	var p *Problem
	if errors.As(err, &p) && p.Status == http.StatusPreconditionFailed {
		return &StaleVersionError{p}
	}
	return err
}

// PatchWedding changes a wedding's facts and publishes the usual events to the couple and the participants. It creates
// the wedding if there is none. If o.Version is outdated, it returns a *StaleVersionError. A change that is only proposed
// or still pending (status 202) is not an error; see the result's Proposed and Pending.
func (c *Client) PatchWedding(ctx context.Context, id string, changes WeddingChanges, o PatchOptions) (w PatchedWedding, err error) {
	return c.patchWedding(ctx, id, changes, o)
}

// ChangeFacts is like PatchWedding, for any facts by their JSON names. A nil value clears a fact.
func (c *Client) ChangeFacts(ctx context.Context, id string, facts map[string]any, o PatchOptions) (PatchedWedding, error) {
	return c.patchWedding(ctx, id, facts, o)
}

// ClearFacts removes the values of some facts, such as "place". Clearing "start" postpones the wedding. Otherwise it is
// like PatchWedding.
func (c *Client) ClearFacts(ctx context.Context, id string, facts []string, o PatchOptions) (PatchedWedding, error) {
	changes := map[string]any{}
	for _, name := range facts {
		changes[name] = nil
	}
	return c.ChangeFacts(ctx, id, changes, o)
}

func (c *Client) patchWedding(ctx context.Context, id string, changes any, o PatchOptions) (PatchedWedding, error) {
	params := &PatchWeddingParams{IfMatch: o.ifMatch(), DryRun: o.DryRun, Confirm: o.confirm()}
	w, err := c.sending(changes).PatchWedding(ctx, id, WeddingPatch{}, params)
	return w, asStale(err)
}

// DismissConflict hides the conflict about a fact until its values change, or else the problems with that name.
func (c *Client) DismissConflict(ctx context.Context, wedding, fact string) error {
	return c.Operations().DismissConflict(ctx, wedding, fact, nil)
}

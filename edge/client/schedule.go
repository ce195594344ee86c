package client

import (
	"context"
	"net/http"
	"net/url"
)

// Item is an entry of a wedding's schedule. To write one, give it a Title and one of Time, After and Start. An item that
// was read can be written back.
type Item struct {
	ID           string   `json:"id,omitempty"` // "ceremony" is the item that begins at the wedding's start
	Title        string   `json:"title"`
	Time         string   `json:"time,omitempty"`     // a fixed local time, such as 09:00
	Day          int      `json:"day,omitempty"`      // with Time, the days after the wedding day; the day before is -1
	After        string   `json:"after,omitempty"`    // the ID of the item that this one follows
	Offset       int      `json:"offset,omitempty"`   // with After, the minutes from that item's start; it can be negative
	Duration     int      `json:"duration,omitempty"` // in minutes
	Place        string   `json:"place,omitempty"`
	Note         string   `json:"note,omitempty"`
	Participants []string `json:"participants,omitempty"` // a supplier sees the others as "*"
	Roles        []string `json:"roles,omitzero"`         // it also concerns whoever has one; if nil, it stays as it is, unless Participants change
	Info         bool     `json:"info,omitempty"`         // it is for information only; if Participants, Roles and Info are all unset, it concerns everybody
	Hired        []string `json:"hired,omitempty"`        // read-only; the participants who have one of Roles
	Start        string   `json:"start,omitempty"`        // a time with its UTC offset, or a time of day if the wedding has no date
	End          string   `json:"end,omitempty"`          // read-only
	Late         int      `json:"late,omitempty"`         // read-only; the minutes by which the delay has moved it
}

// RunSheet holds a wedding's items with their current times.
type RunSheet struct {
	Items    []Item            `json:"items"` // in order of time
	Delay    int               `json:"delay"` // the minutes by which the day runs late
	Warnings []ScheduleWarning `json:"warnings,omitempty"`
}

// ScheduleWarning says that something in a schedule does not fit.
type ScheduleWarning struct {
	Kind        string `json:"kind"` // overlap, no_fit, unplaced or nobody
	Item        string `json:"item"`
	Other       string `json:"other,omitempty"` // the item that it collides with
	Participant string `json:"participant,omitempty"`
	Message     string `json:"message"`
}

// Schedule is the run sheet of one version of a wedding.
type Schedule struct {
	Version uint64 `json:"version"`
	RunSheet
}

// ChangedSchedule is a wedding and its run sheet after a change, or as they would be after a dry run.
type ChangedSchedule struct {
	PatchedWedding
	RunSheet
}

// Delay says how late a wedding's day runs.
type Delay struct {
	Minutes      int    `json:"minutes"`                // in total, compared with the plan; 0 undoes the delay
	From         string `json:"from,omitempty"`         // the ID of the first late item; default: the first that has not started
	KeepCeremony bool   `json:"keepCeremony,omitempty"` // treat the ceremony as fixed
}

func itemPath(wedding, id string) string {
	return weddingPath(wedding) + "/schedule/" + url.PathEscape(id)
}

// Schedule returns a wedding's run sheet.
func (c *Client) Schedule(ctx context.Context, wedding string) (Schedule, error) {
	return get[Schedule](ctx, c, weddingPath(wedding)+"/schedule", nil)
}

// Item returns one item of a wedding's schedule. If there is none, the error is a *Problem with status 404.
func (c *Client) Item(ctx context.Context, wedding, id string) (Item, error) {
	return get[Item](ctx, c, itemPath(wedding, id), nil)
}

// SetItem creates or replaces the item with item.ID, and notifies the people whom that concerns. Like the other changes of
// a schedule, it treats o as [Client.PatchWedding] does, but the wedding must exist.
func (c *Client) SetItem(ctx context.Context, wedding string, item Item, o PatchOptions) (ChangedSchedule, error) {
	return edit[ChangedSchedule](ctx, c, http.MethodPut, itemPath(wedding, item.ID), item, o)
}

// ChangeItem changes some fields of an item, by their JSON names. A nil value clears a field.
func (c *Client) ChangeItem(ctx context.Context, wedding, id string, fields map[string]any, o PatchOptions) (ChangedSchedule, error) {
	return edit[ChangedSchedule](ctx, c, http.MethodPatch, itemPath(wedding, id), fields, o)
}

// EditItems creates or replaces several items by ID, and removes those that are nil, as one change.
func (c *Client) EditItems(ctx context.Context, wedding string, items map[string]*Item, o PatchOptions) (ChangedSchedule, error) {
	return edit[ChangedSchedule](ctx, c, http.MethodPatch, weddingPath(wedding)+"/schedule", map[string]any{"items": items}, o)
}

// RemoveItem removes an item. It is not an error if there is none.
func (c *Client) RemoveItem(ctx context.Context, wedding, id string, o PatchOptions) (ChangedSchedule, error) {
	return c.EditItems(ctx, wedding, map[string]*Item{id: nil}, o)
}

// RunLate delays the items that have not started, except fixed ones. It replaces the previous delay. A supplier's key is refused.
func (c *Client) RunLate(ctx context.Context, wedding string, d Delay, o PatchOptions) (ChangedSchedule, error) {
	o.Confirm = nil
	return edit[ChangedSchedule](ctx, c, http.MethodPut, weddingPath(wedding)+"/delay", d, o)
}

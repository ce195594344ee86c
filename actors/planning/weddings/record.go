package weddings

import (
	"context"
	"fmt"
	"regexp"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// LinkRecord links a wedding to a record in an integration's system, or removes the link if id is empty. It returns an
// *event.FieldError if the system has no such records, or if the ID is invalid or another wedding's.
func (c *Client) LinkRecord(ctx context.Context, w *wedding.Wedding, integration, id string) error {
	m, _ := c.s.Directory().Describe(tracking.Address{Integration: integration})
	if m.Link == nil {
		return &event.FieldError{Field: "row", Reason: fmt.Sprintf("%.128q has no records to link; use a row that has a record, such as Tripleseat's", integration)}
	}
	if id != "" && !regexp.MustCompile(m.Link.Pattern).MatchString(id) {
		return &event.FieldError{Field: "id", Reason: fmt.Sprintf("%.60q is not a valid %s; it looks like %s", id, m.Link.Label, m.Link.Example)}
	}
	return c.s.RecordLinks().Store(ctx, w, keeper.LinkRecord{Integration: integration, Record: id})
}

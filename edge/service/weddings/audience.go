package weddings

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
)

const (
	confirmField = "confirm"
	nobody       = "-" // stands for an empty list in a query
)

// confirmers returns the rows that a request names as those who must confirm it. It returns nil if the request does not say.
func (in *PatchInput) confirmers() ([]string, error) {
	raw := in.Body[confirmField]
	switch {
	case raw != nil && in.Confirm != "":
		return nil, &event.FieldError{Field: confirmField, Reason: "is in both the query and the body; leave one out"}
	case raw != nil:
		rows := []string{}
		if json.Unmarshal(raw, &rows) != nil {
			return nil, &event.FieldError{Field: confirmField, Reason: fmt.Sprintf(`%.80s must be a list of ids, such as ["42"], or [] for nobody`, raw)}
		}
		return rows, nil
	case in.Confirm == "":
		return nil, nil
	case in.Confirm == nobody:
		return []string{}, nil
	}
	return lists.Map(strings.Split(in.Confirm, ","), strings.TrimSpace), nil
}

// audience returns who must confirm a change of w, or nil if the request does not say.
func (svc *Service) audience(ctx context.Context, in *PatchInput, w *wedding.Wedding) (*event.Audience, error) {
	rows, err := in.confirmers()
	if rows == nil {
		return nil, err
	}
	if err := op.RequirePlanner(ctx, "only the planner decides who must confirm a change"); err != nil {
		return nil, err
	}
	audience, err := w.Book().Audience(rows)
	if err != nil {
		return nil, &event.FieldError{Field: confirmField, Reason: err.Error()}
	}
	return audience, nil
}

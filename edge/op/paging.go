package op

import (
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/internal/period"
	"github.com/wedsync/wedsync/edge/problem"
)

// Paging selects a time range and a page of results. It is exported because huma ignores unexported embedded types.
type Paging struct {
	Since string `query:"since" doc:"An RFC 3339 time, a date in UTC, or a duration before now, such as 24h or 7d. Default: all stored data."`
	Until string `query:"until" doc:"The end of the period, in the same format as since. A date includes that day. Default: now."`
	After string `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

// Page parses the time range, the cursor and the limit.
func (in Paging) Page(now time.Time) (p analytics.Page, err error) {
	p.Limit = in.Limit
	if p.Since, p.Until, err = period.Parse(in.Since, in.Until, now); err != nil {
		return p, err
	}
	if p.After, err = analytics.ParseCursor(in.After); err != nil {
		return p, problem.New(problem.FieldInvalid, "after: %v", err)
	}
	return p, nil
}

package op

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/op/period"
	"github.com/wedsync/wedsync/edge/problem"
)

// Body is the input of an operation that has only a body.
type Body[T any] struct{ Body T }

// BodyOf returns the input that has a body.
func BodyOf[T any](body T) Body[T] { return Body[T]{body} }

// None is the input of an operation that takes nothing.
type None struct{}

// Wedding is the input of an operation that takes only a wedding.
type Wedding struct {
	ID string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
}

// WeddingWith is a request about a wedding that has a body.
type WeddingWith[T any] struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body T
}

// ForWedding returns the input that has a body for a wedding.
func ForWedding[T any](id string, body T) WeddingWith[T] { return WeddingWith[T]{id, body} }

// Page is one page of a list.
type Page[T any] struct {
	Items []T    `json:"items" nullable:"false"`
	Next  string `json:"next,omitempty" doc:"Pass this as after to get the next page. Omitted on the last page."`
}

// Listed returns a page of items, which may be nil.
func Listed[T any](items []T, next string) *Page[T] {
	return &Page[T]{append([]T{}, items...), next}
}

// PageInput selects one page of a list that has no filters.
type PageInput struct {
	After string `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

// Paginate returns the page that follows the id after. The list must be sorted by id.
func Paginate[T any](all []T, after string, limit int, id func(T) string) (items []T, next string) {
	from, found := slices.BinarySearchFunc(all, after, func(x T, after string) int { return cmp.Compare(id(x), after) })
	if found {
		from++
	}
	all = all[from:]
	if len(all) <= limit {
		return all, ""
	}
	return all[:limit], id(all[limit-1])
}

// NoLimit is the limit with which an in-process caller gets a whole list.
const NoLimit = 1 << 30

// Everything returns the input that selects a whole list.
func Everything() PageInput { return PageInput{Limit: NoLimit} }

// Items returns only the items of an operation's page.
func Items[T any](p Page[T], err error) ([]T, error) { return p.Items, err }

// Paged returns the items of an operation's page, and the cursor of the next one.
func Paged[T any](p Page[T], err error) (_ []T, next string, _ error) { return p.Items, p.Next, err }

// Paging selects a time range and a page of results. It is exported because huma ignores unexported embedded types.
type Paging struct {
	Since string `query:"since" doc:"An RFC 3339 time, a date in UTC, or a duration before now, such as 24h or 7d. Default: all stored data."`
	Until string `query:"until" doc:"The end of the period, in the same format as since. A date includes that day. Default: now."`
	After string `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

// Page parses the time range, the cursor and the limit.
func (in Paging) Page(now time.Time) (p model.Page, err error) {
	p.Limit = in.Limit
	if p.Since, p.Until, err = period.Parse(in.Since, in.Until, now); err != nil {
		return p, err
	}
	if p.After, err = model.ParseCursor(in.After); err != nil {
		return p, problem.New(problem.FieldInvalid, "after: %v", err)
	}
	return p, nil
}

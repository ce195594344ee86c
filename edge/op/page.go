package op

import (
	"cmp"
	"slices"
)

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

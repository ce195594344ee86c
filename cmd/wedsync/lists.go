package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/edge/export"
)

// page is one page of an API list.
type page[T any] struct {
	Items []T    `json:"items"`
	Next  cursor `json:"next"` // empty on the last page
}

// cursor selects the next page of a list.
type cursor string

// UnmarshalJSON accepts a string, or a sequence number as dead letters have. The number 0 means that there is no next page.
func (c *cursor) UnmarshalJSON(text []byte) error {
	var seq uint64
	if json.Unmarshal(text, &seq) != nil {
		return json.Unmarshal(text, (*string)(c))
	}
	if seq > 0 {
		*c = cursor(count(seq))
	}
	return nil
}

// fetchAll fetches every page of a list.
func fetchAll[T any](ctx context.Context, c *client, path string) ([]T, error) {
	items, query := []T{}, url.Values{}
	for {
		part, _, err := fetchJSON[page[T]](ctx, c, http.MethodGet, path, query, nil)
		if items = append(items, part.Items...); err != nil || part.Next == "" {
			return items, err
		}
		query.Set("after", string(part.Next))
	}
}

// listAll fetches every page at path and prints the items with list.
func listAll[T any](ctx context.Context, node *client, p printer, path string, head []string, row func(T) []string) error {
	items, err := fetchAll[T](ctx, node, path)
	if err != nil {
		return err
	}
	return list(p, items, head, row)
}

// listFlags select how much of a list is printed, and whether as CSV.
type listFlags struct {
	Limit int  `help:"Maximum number of results. Default: 50, or all with --csv." placeholder:"N"`
	CSV   bool `name:"csv" help:"Print everything that matches as CSV."`
}

var errCSVAndJSON = usageError{errors.New("use either --csv or --json")}

// search is a list that can be filtered, and printed page by page or as CSV.
type search[T any] struct {
	path string
	none string // printed instead of an empty table
	csv  export.Table[T]
	head []string
	row  func(T) []string
}

// show prints one page of the items that match query as JSON or as a table, or all pages as CSV.
func (s search[T]) show(ctx context.Context, node *client, p printer, f listFlags, query url.Values) error {
	if f.CSV {
		return s.printCSV(ctx, node, p, f.Limit, query)
	}
	query.Set("limit", strconv.Itoa(cmp.Or(f.Limit, 50)))
	return render(ctx, node, p, http.MethodGet, s.path, query, nil, func(part page[T]) error {
		if len(part.Items) == 0 {
			p.say("%s", s.none)
			return nil
		}
		err := list(p, part.Items, s.head, s.row)
		if part.Next != "" {
			p.say("more: --after %s", plain(string(part.Next)))
		}
		return err
	})
}

// printCSV prints the first limit items, or all of them if limit is 0.
func (s search[T]) printCSV(ctx context.Context, node *client, p printer, limit int, query url.Values) error {
	switch {
	case p.json:
		return errCSVAndJSON
	case limit < 0:
		return usageError{fmt.Errorf("--limit %d is negative; omit it to export everything", limit)}
	}
	for _, name := range []string{"since", "until"} {
		if query.Has(name) {
			query.Set(name, export.Pin(query.Get(name), time.Now()))
		}
	}
	printed := 0
	return s.csv.Write(ctx, p.out, func(ctx context.Context, after string) ([]T, string, error) {
		size := export.PageSize
		if limit > 0 {
			size = min(size, limit-printed)
		}
		query.Set("limit", strconv.Itoa(size))
		if after != "" {
			query.Set("after", after)
		}
		part, _, err := fetchJSON[page[T]](ctx, node, http.MethodGet, s.path, query, nil)
		if printed += len(part.Items); limit > 0 && printed >= limit {
			part.Next = ""
		}
		return part.Items, string(part.Next), err
	})
}

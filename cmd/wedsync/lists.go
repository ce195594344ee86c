package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/edge/export"
)

// listFlags select how much of a list is printed, and whether as CSV.
type listFlags struct {
	Limit int  `help:"Maximum number of results. Default: 50, or all with --csv." placeholder:"N"`
	CSV   bool `name:"csv" help:"Print everything that matches as CSV."`
}

// pageSize returns the limit parameter for printing a single page.
func (f listFlags) pageSize() string { return strconv.Itoa(cmp.Or(f.Limit, 50)) }

var (
	errCSVAndJSON = usageError{errors.New("use either --csv or --json")}
	errCSVAlone   = usageError{errors.New("use --csv without --json and --watch")}
)

// cursorPage is a page of any list of the API.
type cursorPage[T any] interface {
	split() (items []T, next string)
}

func (p page[T]) split() (items []T, next string) { return p.Items, p.Next }

func (p deadPage) split() (items []deadLetter, next string) {
	if p.Next == 0 {
		return p.Items, ""
	}
	return p.Items, strconv.FormatUint(p.Next, 10)
}

// printCSV prints the first limit items of a list, or all of them if limit is 0. P is the type of the list's pages.
func printCSV[P cursorPage[T], T any](ctx context.Context, p printer, node *client, path string, query url.Values, limit int, table export.Table[T]) error {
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
	return table.Write(ctx, p.out, func(ctx context.Context, after string) ([]T, string, error) {
		size := export.PageSize
		if limit > 0 {
			size = min(size, limit-printed)
		}
		query.Set("limit", strconv.Itoa(size))
		if after != "" {
			query.Set("after", after)
		}
		part, _, err := fetchJSON[P](ctx, node, http.MethodGet, path, query, nil)
		items, next := part.split()
		if printed += len(items); limit > 0 && printed >= limit {
			next = ""
		}
		return items, next, err
	})
}

package client

import (
	"context"
	"net/http"
)

// Twin is another wedding that may be the same one, entered twice.
type Twin struct {
	ID        string `json:"id"`
	Couple    string `json:"couple"`
	Start     string `json:"start,omitempty"` // a local time with its UTC offset, or a date
	Cancelled bool   `json:"cancelled,omitempty"`
	Suppliers int    `json:"suppliers"` // the number of its participants
}

// Twins returns the weddings with the same agency, the same names and nearly the same date.
func (c *Client) Twins(ctx context.Context, wedding string) ([]Twin, error) {
	page, err := get[struct{ Items []Twin }](ctx, c, weddingPath(wedding)+"/twins", nil)
	return page.Items, err
}

// MergeWedding merges a duplicate into a wedding, which keeps its values. It is not retried.
func (c *Client) MergeWedding(ctx context.Context, wedding, duplicate string) error {
	return c.doJSON(ctx, http.MethodPost, weddingPath(wedding)+"/merge", nil, map[string]string{"duplicate": duplicate}, nil)
}

// DeleteWedding deletes a wedding that was entered by mistake. Check its [Client.Twins] first, because a merge loses nothing.
// It is not retried.
func (c *Client) DeleteWedding(ctx context.Context, wedding string) error {
	return c.doJSON(ctx, http.MethodDelete, weddingPath(wedding), nil, nil, nil)
}

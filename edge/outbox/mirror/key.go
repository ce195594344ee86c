package mirror

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/weddingid"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// resolveKey returns the ID that leads to the wedding with a key, and to no other. An event that has not been routed yet may give a
// number to a couple, and patient says whether to wait for such events.
func (env environment) resolveKey(ctx context.Context, key, couple string, patient bool) (string, error) {
	found, _, err := visible.FindWedding(ctx, env.Weddings, key)
	if errors.Is(err, facts.ErrNotFound) && patient && event.ParseWeddingName(key).IsNumber() {
		if err := env.Weddings.AwaitEarlierEdits(ctx, wedding.New(key)); err != nil {
			return "", err
		}
		found, _, err = visible.FindWedding(ctx, env.Weddings, key)
	}
	switch {
	case errors.Is(err, facts.ErrNotFound):
		return key, nil
	case err != nil:
		return "", err
	}
	return weddingid.OfWedding(key, couple, found), nil
}

// coupleNames returns the couple's names in the product's row, or "" if they are unknown or an update changes them.
func (m *mirror) coupleNames() string {
	switch n := m.combineOne(setWedding); {
	case n == nil:
		return ""
	case len(n.unchanged) > 0:
		return input.PlainValue(n.unchanged[facts.Couple])
	default:
		return input.PlainValue(n.fields[facts.Couple])
	}
}

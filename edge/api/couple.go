package api

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/edge/access"
)

// CoupleAddresses are the addresses at which a wedding's couple is notified.
type CoupleAddresses struct {
	Addresses []string `json:"addresses" nullable:"false" maxItems:"10" doc:"Email addresses and mobile numbers."`
}

func (a *API) routeCouple(r router) {
	handle(r, "get-couple-addresses", "GET /api/weddings/{id}/couple", a.getCouple, needs(access.WeddingsRead),
		"Get the couple's addresses", details("They are those of the couple's contact."+plannersOnlyDoc))
	handle(r, "put-couple-addresses", "PUT /api/weddings/{id}/couple", a.putCouple, needs(access.WeddingsWrite),
		"Replace the couple's addresses",
		details("Creates or changes the couple's contact, which gets the wedding's later changes through an account in portal.accounts."+plannersOnlyDoc))
}

func (a *API) getCouple(ctx context.Context, in *weddingInput) (*body[CoupleAddresses], error) {
	w, err := a.managedWedding(ctx, in.ID, plannersOnly)
	if err != nil {
		return nil, err
	}
	out := CoupleAddresses{Addresses: []string{}}
	for _, entry := range a.cfg.Contacts.OfCouple(a.editor(ctx, ""), w).Addresses {
		if !slices.Contains(out.Addresses, entry.Address) { // a number can serve several methods
			out.Addresses = append(out.Addresses, entry.Address)
		}
	}
	return &body[CoupleAddresses]{out}, nil
}

func (a *API) putCouple(ctx context.Context, in *weddingBodyInput[CoupleAddresses]) (_ *body[CoupleAddresses], err error) {
	defer func() { a.audit(ctx, nil, "wedding.couple.put", in.ID, "", err) }()
	w, err := a.managedWedding(ctx, in.ID, plannersOnly)
	if err == nil {
		err = a.cfg.Contacts.ReachCouple(ctx, a.editor(ctx, "for a wedding's couple"), w, in.Body.Addresses)
	}
	if err != nil {
		return nil, err
	}
	return a.getCouple(ctx, &weddingInput{in.ID})
}

// CoupleAddresses returns the addresses of a wedding's couple (get-couple-addresses).
func (l Local) CoupleAddresses(ctx context.Context, id string) ([]string, error) {
	out, err := bodyOf(call(ctx, l, "get-couple-addresses", l.api.getCouple, &weddingInput{id}))
	return out.Addresses, err
}

// SetCoupleAddresses replaces the addresses of a wedding's couple (put-couple-addresses).
func (l Local) SetCoupleAddresses(ctx context.Context, id string, addresses []string) error {
	return errOf(call(ctx, l, "put-couple-addresses", l.api.putCouple, &weddingBodyInput[CoupleAddresses]{id, CoupleAddresses{addresses}}))
}

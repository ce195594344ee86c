package participants

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

// CoupleAddresses are the addresses at which a wedding's couple is notified.
type CoupleAddresses struct {
	Addresses []string `json:"addresses" nullable:"false" maxItems:"10" doc:"Email addresses and mobile numbers."`
}

func (svc *Service) declareCouple(r op.Router) {
	svc.Couple = op.Add(r, "get-couple-addresses", "GET /api/weddings/{id}/couple", svc.getCouple, op.Needs(access.WeddingsRead),
		"Get the couple's addresses", op.Details("They are those of the couple's contact."+op.PlannersOnlyDoc))
	svc.PutCouple = op.Add(r, "put-couple-addresses", "PUT /api/weddings/{id}/couple", svc.putCouple, op.Needs(access.WeddingsWrite),
		"Replace the couple's addresses",
		op.Details("Creates or changes the couple's contact, which gets the wedding's later changes through an account in portal.accounts."+op.PlannersOnlyDoc))
}

func (svc *Service) getCouple(ctx context.Context, in *op.Wedding) (*CoupleAddresses, error) {
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, op.PlannersOnly)
	if err != nil {
		return nil, err
	}
	out := CoupleAddresses{Addresses: []string{}}
	for _, entry := range svc.cfg.Contacts.OfCouple(svc.cfg.Directory.Editor(ctx, ""), w).Addresses {
		if !slices.Contains(out.Addresses, entry.Address) { // a number can serve several methods
			out.Addresses = append(out.Addresses, entry.Address)
		}
	}
	return &out, nil
}

func (svc *Service) putCouple(ctx context.Context, in *op.WeddingWith[CoupleAddresses]) (_ *CoupleAddresses, err error) {
	defer func() { svc.cfg.Audit.Record(ctx, nil, "wedding.couple.put", in.ID, "", err) }()
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, op.PlannersOnly)
	if err == nil {
		err = svc.cfg.Contacts.ReachCouple(ctx, svc.cfg.Directory.Editor(ctx, "for a wedding's couple"), w, in.Body.Addresses)
	}
	if err != nil {
		return nil, err
	}
	return svc.getCouple(ctx, &op.Wedding{ID: in.ID})
}

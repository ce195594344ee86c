package participants

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// CoupleAddresses are the addresses at which a wedding's couple is notified.
type CoupleAddresses struct {
	Addresses []string `json:"addresses" nullable:"false" maxItems:"10" doc:"Email addresses and mobile numbers."`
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
	defer svc.cfg.Audit.Finish(ctx, "wedding.couple.put", in.ID, "", &err)
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, op.PlannersOnly)
	if err == nil {
		err = svc.cfg.Contacts.ReachCouple(ctx, svc.cfg.Directory.Editor(ctx, "for a wedding's couple"), w, in.Body.Addresses)
	}
	if err != nil {
		return nil, err
	}
	return svc.getCouple(ctx, &op.Wedding{ID: in.ID})
}

// NewAddress is a participant's correct address. Its optional fields select the contact method that it is for.
type NewAddress struct {
	Address     string `json:"address" minLength:"1" maxLength:"254" doc:"An email address, a phone number, or a Slack channel."`
	Kind        string `json:"kind,omitempty" maxLength:"32" doc:"The kind of the method, such as email or sms."`
	Integration string `json:"integration,omitempty" maxLength:"128" doc:"The integration of one of the row's methods, or an account in portal.accounts."`
	Previous    string `json:"previous,omitempty" maxLength:"254" doc:"The contact to replace. It is needed only if several match and not exactly one of them is unreachable."`
}

// AddressInput names a participant and the correct address.
type AddressInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Row  string `path:"row" doc:"The participant's id."`
	Body NewAddress
}

func (svc *Service) putAddress(ctx context.Context, in *AddressInput) (_ *messaging.Row, err error) {
	defer svc.cfg.Audit.Finish(ctx, "wedding.address", in.ID, fmt.Sprintf("%.128s", in.Row), &err)
	w, row, err := svc.findRow(ctx, in.ID, in.Row)
	if err == nil && row.Kind == tracking.KindPerson {
		err = problem.New(problem.FieldInvalid, "row %q is not a participant; use a participant's id", in.Row)
	}
	if err != nil {
		return nil, err
	}
	if row.Kind == tracking.KindSystem {
		return nil, problem.New(problem.FieldInvalid, "row %q is a system, whose address is in its integration; use a participant's id", in.Row)
	}
	if w.Snapshot().Over(svc.cfg.Now()) {
		return svc.afterAction(ctx, in.ID, in.Row, facts.ErrOver)
	}
	err = svc.cfg.Contacts.Correct(ctx, svc.cfg.Directory.Editor(ctx, "the planner set the address"), w, w.Participants.ParticipantByID(row.ID), contacts.Correction(in.Body))
	return svc.afterAction(ctx, in.ID, in.Row, err)
}

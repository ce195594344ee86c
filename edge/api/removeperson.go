package api

import (
	"context"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/access"
)

// removePerson deletes her record last, so that repeating an interrupted removal completes it.
func (a *API) removePerson(ctx context.Context, in *keyInput) (_ *struct{}, err error) {
	by := callerOf(ctx).Caller
	person, _ := a.cfg.Keys.Key(by, in.ID)
	if person.Email == "" {
		return nil, noPerson(in.ID)
	}
	defer func() { a.auditKey(ctx, "person.remove", in.ID, &person, err) }()
	records, err := a.cfg.People.Records(by, in.ID)
	if err != nil {
		return nil, noKey(err, in.ID)
	}
	if err := a.stopMailing(ctx, &person); err != nil {
		return nil, err
	}
	if err := a.cfg.People.ReleaseID(ctx, &person); err != nil {
		return nil, err
	}
	if err := a.disconnectAdmins(ctx, records); err != nil {
		return nil, err
	}
	if _, err := a.cfg.Keys.Revoke(ctx, by, in.ID); err != nil {
		return nil, noKey(err, in.ID)
	}
	return nil, a.disconnectAdmins(ctx, records) // her open page may have reconnected in the meantime
}

// stopMailing removes a person's address from the settings of her agency or, if she has no owner, of the installation.
func (a *API) stopMailing(ctx context.Context, person *access.Key) error {
	agency := person.Owner[event.AgencyVar]
	if len(person.Owner) > 0 && !a.hasAgency(agency) {
		return nil
	}
	return a.clearAddresses(ctx, agency, func(text string) bool { return address.Same(strings.ToLower(text), person.Email) })
}

// disconnectAdmins ends the WebSocket connections with which admins watch channels. Other roles have none.
func (a *API) disconnectAdmins(ctx context.Context, people []access.Key) (err error) {
	for _, k := range people {
		if k.Role == access.RoleAdmin {
			err = errors.Join(err, a.disconnectPerson(ctx, k.ID))
		}
	}
	return err
}

// disconnectDemoted ends the WebSocket connections of a person who is no longer an admin.
func (a *API) disconnectDemoted(ctx context.Context, id string) error {
	records, err := a.cfg.People.Records(callerOf(ctx).Caller, id)
	for _, k := range records {
		err = errors.Join(err, a.disconnectPerson(ctx, k.ID))
	}
	return noKey(err, id)
}

func (a *API) disconnectPerson(ctx context.Context, id string) (err error) {
	if c := a.cfg.Clients(); c != nil {
		err = c.Revoke(ctx, access.PersonPrefix+id)
		_, _ = c.Disconnect(ctx, access.PersonPrefix+id, false) // a node that misses this closes them within ListenFor
	}
	return err
}

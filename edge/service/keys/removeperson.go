package keys

import (
	"context"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
)

// removePerson deletes her record last, so that repeating an interrupted removal completes it.
func (svc *Service) removePerson(ctx context.Context, in *Ref) (err error) {
	by := op.CallerOf(ctx).Caller
	person, _ := svc.cfg.Keyring.Key(by, in.ID)
	if person.Email == "" {
		return noPerson(in.ID)
	}
	defer func() { svc.auditKey(ctx, "person.remove", in.ID, &person, err) }()
	records, err := svc.cfg.People.Records(by, in.ID)
	if err != nil {
		return noKey(err, in.ID)
	}
	if err := svc.stopMailing(ctx, &person); err != nil {
		return err
	}
	if err := svc.cfg.People.ReleaseID(ctx, &person); err != nil {
		return err
	}
	if err := svc.DisconnectAdmins(ctx, records); err != nil {
		return err
	}
	if _, err := svc.cfg.Keyring.Revoke(ctx, by, in.ID); err != nil {
		return noKey(err, in.ID)
	}
	return svc.DisconnectAdmins(ctx, records) // her open page may have reconnected in the meantime
}

// stopMailing removes a person's address from the settings of her agency or, if she has no owner, of the installation.
func (svc *Service) stopMailing(ctx context.Context, person *access.Key) error {
	agency := person.Owner[event.AgencyVar]
	if len(person.Owner) > 0 && !svc.cfg.Settings.HasAgency(agency) {
		return nil
	}
	return svc.cfg.Settings.ClearAddresses(ctx, agency, func(text string) bool { return address.Same(strings.ToLower(text), person.Email) })
}

// DisconnectAdmins ends the WebSocket connections with which admins watch channels. Other roles have none.
func (svc *Service) DisconnectAdmins(ctx context.Context, people []access.Key) (err error) {
	for _, k := range people {
		if k.Role == access.RoleAdmin {
			err = errors.Join(err, svc.disconnectPerson(ctx, k.ID))
		}
	}
	return err
}

// disconnectDemoted ends the WebSocket connections of a person who is no longer an admin.
func (svc *Service) disconnectDemoted(ctx context.Context, id string) error {
	records, err := svc.cfg.People.Records(op.CallerOf(ctx).Caller, id)
	for _, k := range records {
		err = errors.Join(err, svc.disconnectPerson(ctx, k.ID))
	}
	return noKey(err, id)
}

func (svc *Service) disconnectPerson(ctx context.Context, id string) (err error) {
	if c := svc.cfg.Clients(); c != nil {
		err = c.Revoke(ctx, access.PersonPrefix+id)
		_, _ = c.Disconnect(ctx, access.PersonPrefix+id, false) // a node that misses this closes them within ListenFor
	}
	return err
}

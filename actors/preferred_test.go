package actors_test

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

func TestPreferringAMethodWaitsForTheUpgrade(t *testing.T) {
	t.Parallel()
	var upgraded atomic.Bool
	c := newChasing(t, wedding.Reminders{})
	c.upgrade = upgrade.NewGate(func() []upgrade.Node {
		if upgraded.Load() {
			return nil
		}
		return []upgrade.Node{{Name: "old", Level: upgrade.After6fb8f1f3}}
	}, nil)
	c.restart(c.configure)
	by := actors.ContactEditor{Accounts: []string{"planner"}, Channels: []string{"supplier:dashboard:{supplierId}"}}
	florist := map[string]string{"supplierId": "1"}
	prefer := func(kind string) (stored string, err error) {
		_, err = c.Contacts().Change(t.Context(), by, registry.ContactID(florist), func(contact *actors.Contact) error {
			contact.Prefers = kind
			return nil
		})
		return c.Contacts().Of(by, florist).Prefers, err
	}

	rosa := actors.Contact{Owner: florist, Addresses: []actors.ContactAddress{{Address: floristMail}}}
	_, err := c.Contacts().Create(t.Context(), by, rosa)
	c.check(err)
	stored, err := prefer("email")
	if _, refused := errors.AsType[*upgrade.UnfinishedError](err); !refused || stored != "" {
		t.Errorf("during the upgrade, she prefers %q: %v", stored, err)
	}
	upgraded.Store(true)
	if stored, err := prefer("email"); err != nil || stored != "email" {
		t.Errorf("after the upgrade, she prefers %q: %v", stored, err)
	}
}

package settings

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// Vendor is an adapter that consists of a description and a function that reads the described fields.
type Vendor struct {
	contract.Description
	// Retired names the settings of earlier releases, which are accepted and have no effect.
	Retired []string
	// Read binds the vendor to an integration. Its result is discarded if the form has a problem.
	Read func(f *Form, in *event.Integration) contract.Connection
}

// Describe implements contract.Adapter.
func (v *Vendor) Describe() contract.Description { return v.Description }

// Connect implements contract.Adapter.
func (v *Vendor) Connect(in event.Integration, secrets event.Secrets) (contract.Connection, error) {
	f := Open(&v.Description, in, secrets, v.Retired...)
	return f.Done(v.Read(f, &in))
}

// Addresser is a Vendor that lets a mapping choose the recipient.
type Addresser struct {
	Vendor
	Check func(recipient string) error
}

// CheckRecipient implements contract.Addresser.
func (a *Addresser) CheckRecipient(address string) error { return a.Check(address) }

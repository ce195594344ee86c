package adapter

import "github.com/wedsync/wedsync/actors/adapter/contract"

// Lookup returns the vendor's adapter, or an *UnknownVendorError.
func Lookup(vendor string) (contract.Adapter, error) { return contract.Lookup(vendor) }

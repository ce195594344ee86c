// Package event defines the data model that all other packages share: channels and patterns, events,
// integrations, mappings, deliveries, attempts and analytics records.
//
// It imports no other wedsync package, starts no goroutines and has no state. Types that are stored in the log
// have a version field V, so that nodes of adjacent releases can read each other's records.
package event

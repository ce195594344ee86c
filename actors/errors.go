package actors

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/pipeline/profiles"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/cluster/journal/logops"
)

// Errors that a System returns.
var (
	// ErrNotOwned means that no reachable node currently owns the shard that the request needs.
	ErrNotOwned = integration.ErrNoLeaseholder
	// ErrOutcomeUnknown means that a change to a wedding was interrupted, and may have been stored. It wraps journal.ErrUnavailable.
	ErrOutcomeUnknown = keeper.ErrOutcomeUnknown
	// ErrUnknown means that there is no such integration.
	ErrUnknown = routing.ErrUnknown
	// ErrPassedOver means that an event was sent explicitly to an integration that must not receive it.
	ErrPassedOver = submit.ErrPassedOver
	// ErrSuperseded means that replaying a dead letter would undo a newer update that the recipient already has.
	ErrSuperseded = submit.ErrSuperseded
	// ErrNoProfiles means that the integration's vendor does not support client profiles.
	ErrNoProfiles = profiles.ErrNoProfiles
	// ErrSyncReused means that the sync already contains a different profile for one of the clients.
	ErrSyncReused = profiles.ErrSyncReused
	// ErrUntestable means that the integration has no external vendor, has no sample to test with, or cannot encode it.
	ErrUntestable = contract.ErrUntestable
	// ErrTooFar means that the search for an event ran out of time before it reached the start of the log.
	ErrTooFar = logops.ErrTooFar
)

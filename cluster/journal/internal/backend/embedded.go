package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/internal/cores"
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/lastseq"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// embedded is a backend that can run the NATS server in this process.
type embedded struct {
	base

	srv      *server.Server // nil on an edge node
	weddings *weddingstore.Store
}

// damageHandler decides what follows from damaged files. If it returns nil, the server starts.
type damageHandler func(context.Context, []damage.Finding) error

// Server returns the embedded server, for tests.
func (b *embedded) Server() *server.Server { return b.srv }

// start verifies the files and starts the server. network is nil on a single node.
func (b *embedded) start(ctx context.Context, network *natsserver.Network, damaged damageHandler) error {
	if err := b.verifyFiles(ctx, damaged); err != nil {
		return err
	}
	disk, room, err := datadir.NewDisk(b.Path)
	if err != nil {
		return logerr.Store(b.Path, err, "check that this user can read the whole directory")
	}
	b.Watchdog.Disk = disk
	if err := b.chooseSizes(room); err != nil {
		return err
	}
	if err := errors.Join(damage.Unseal(b.Dir), damage.CompleteDefinitions(b.Dir)); err != nil {
		return logerr.Store(b.Path, err, "check the disk for errors")
	}
	b.Checker.WatchFiles()
	b.Step("the embedded server to load its files")
	if network != nil {
		lastseq.Repair(b.Dir, b.Logger)
	}
	if b.srv, err = b.startServer(network); err != nil {
		return err
	}
	b.Watchdog.Enabled = b.srv.JetStreamEnabled
	b.Dialer = natsconn.Dialer{Node: b.Node, Logger: b.Logger, InProcess: b.srv}
	b.running.Go(b.tuneWeddingStreams)
	return nil
}

// Close implements Backend.
func (b *embedded) Close() {
	b.base.Close()
	if b.srv != nil {
		b.stopAndSeal()
	}
}

// Rank implements Backend.
func (b *embedded) Rank() live.Rank {
	switch {
	case b.srv == nil:
		return live.Remote
	case b.srv.JetStreamIsStreamLeader(cores.Account, layout.Events):
		return live.Leader
	}
	return live.Replica
}

const (
	startTimeout = 10 * time.Second
	// boundless disables the server's own storage limit. The streams' limits already add up to Config.MaxStore,
	// and with a server limit, a store created with larger streams would fail to open.
	boundless = 1 << 60
)

// startServer runs JetStream in this process. The server opens ports only if it is part of a cluster.
func (b *embedded) startServer(network *natsserver.Network) (*server.Server, error) {
	opts := &server.Options{
		ServerName:             b.Node,
		DontListen:             true,
		NoSigs:                 true,
		NoLog:                  true,
		JetStream:              true,
		DisableJetStreamBanner: true,
		StoreDir:               filepath.Join(b.Path, datadir.LogDir),
		JetStreamMaxStore:      boundless,
		JetStreamMaxMemory:     64 << 20,     // used only by the consumers of key-value watches
		SyncInterval:           syncInterval, // the journal syncs sooner when it needs to; see package durability
		MaxPayload:             layout.MaxMessage,
	}
	auth := &natsserver.Authenticator{}
	if network != nil {
		if err := network.Apply(opts, auth, &b.Watchdog.Filter); err != nil {
			return nil, logerr.Store(b.Path, err, "use the form host:port for each address")
		}
	}
	srv, err := server.NewServer(opts)
	if err != nil {
		return nil, logerr.Store(b.Path, err, "please report this as a bug")
	}
	auth.Server = srv
	log := &natsserver.Log{
		Logger: b.Logger.With().Str("component", "log").Logger(), Corrupt: b.Checker.VerifyBlock, WriteFailed: b.Watchdog.WriteFailed,
	}
	if network == nil {
		log.SyncFailed = b.Watchdog.SyncFailed
	}
	natsserver.WarnIfUnreviewed(log.Logger, server.VERSION)
	srv.SetLoggerV2(log, false, false, false)
	srv.Start() // returns when the streams are recovered, or with a fatal message
	if reason := log.Fatal(); reason != "" || !srv.JetStreamEnabled() || !srv.ReadyForConnections(startTimeout) {
		stopServer(srv)
		do := "check that the disk is not full and that this user can write there"
		if network != nil {
			do += fmt.Sprintf(", and that %s and %s are free", network.Routes, network.Clients)
		}
		return nil, logerr.Store(b.Path, fmt.Errorf("%w: %s", stream.ErrUnavailable, cmp.Or(reason, "the embedded server did not start")), do)
	}
	return srv, nil
}

func stopServer(srv *server.Server) {
	srv.Shutdown()
	srv.WaitForShutdown()
}

// verifyFiles runs before the embedded server starts. If it finds damage, it returns the result of damaged.
func (b *embedded) verifyFiles(ctx context.Context, damaged damageHandler) error {
	if b.Catalog.Marker.Restoring { // the restore deletes what its earlier attempt has left
		return nil
	}
	if plan := b.Catalog.Marker.Salvage; plan != nil && !b.Salvaging {
		return logerr.Store(b.Path, fmt.Errorf("%w, and its salvage has not finished: %s", logerr.ErrDamaged, plan.Damage), integrity.RestoreOrSalvage)
	}
	b.Step("the verification of the log's files")
	found, err := b.Checker.FindDamage(ctx)
	switch {
	case err != nil, len(found) == 0:
		return err
	case b.Catalog.Restoring:
		return logerr.Store(b.Path, fmt.Errorf("%w, and %w", logerr.ErrNotEmpty, integrity.Error(found)), "move this directory to a safe place, and run the restore again")
	}
	return damaged(ctx, found)
}

// stopAndSeal stops the embedded server. Unless that has failed, it leaves the inventory for the next start.
func (b *embedded) stopAndSeal() {
	failed := b.Watchdog.Stopped() != nil
	stopServer(b.srv)
	if failed {
		return
	}
	if err := damage.Seal(b.Dir); err != nil {
		b.Logger.Warn().Err(err).Msg("failed to list the log's files; the next start cannot detect missing ones")
	}
}

// tuneEvery is how often tuneWeddingStreams looks for a replica that the server has just created or restored.
const tuneEvery = 200 * time.Millisecond

// tuneWeddingStreams keeps the embedded server's wedding streams tuned for random access, until the log is closed.
func (b *embedded) tuneWeddingStreams() {
	for open := true; open; open = backoff.Sleep(b.Life, tuneEvery) {
		for _, name := range layout.WeddingStreams() {
			if err := natsserver.TuneForRandomAccess(b.srv, name); err != nil {
				b.Logger.Error().Err(err).Msg("reading and saving weddings will need more time and memory; please report this as a bug")
				return
			}
		}
	}
}

// removeRevivedWeddings removes what a crash has brought back in this node's replica.
func (b *embedded) removeRevivedWeddings(ctx context.Context) error {
	records, recordsErr := natsserver.Locator(b.srv, layout.Weddings)
	index, indexErr := natsserver.Locator(b.srv, layout.WeddingIndex)
	if err := errors.Join(recordsErr, indexErr); err != nil {
		b.Logger.Error().Err(err).Msg("a crash can bring deleted weddings back; build the program with the reviewed version of nats-server")
	}
	if records == nil || index == nil {
		return nil
	}
	return weddingstore.RemoveRevived(ctx, b.weddings, records.Newest)
}

// damageFirst returns the error that best explains a failed copy.
func damageFirst(read, verified error) error {
	if read == nil || errors.Is(verified, logerr.ErrDamaged) {
		return verified
	}
	return read
}

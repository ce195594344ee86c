package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

type analyticsCmd struct {
	Migrate analyticsMigrateCmd `cmd:"" help:"Migrate the ClickHouse tables to the latest schema."`
	Status  analyticsStatusCmd  `cmd:"" help:"Show the schema version and the size of the ClickHouse tables."`
}

type analyticsMigrateCmd struct{ configFlags }

func (analyticsMigrateCmd) Help() string {
	return `A node normally migrates the tables automatically. Use this command if the node's ClickHouse user cannot alter
tables, or to test a migration before an upgrade. Only one migration runs at a time.

The command reads the same flags, file and environment as "wedsync serve" and connects to clickhouse.dsn. It
can start the embedded engine if no running node is using it.

Example:

    wedsync analytics migrate --clickhouse clickhouse://admin:secret@ch1:9000/wedsync --set clickhouse.cluster=main`
}

func (c analyticsMigrateCmd) Run(ctx context.Context, p printer, w world) error {
	return c.withStore(ctx, w, func(s *analytics.Store) error {
		before, err := s.SchemaStatus(ctx)
		if err != nil {
			return err
		}
		if err := s.Migrate(ctx); err != nil {
			return err
		}
		after, err := s.SchemaStatus(ctx)
		if err != nil {
			return err
		}
		return p.result(after, "database %s is at version %d (previously %d)", after.Database, after.Version, before.Version)
	})
}

type analyticsStatusCmd struct{ configFlags }

func (analyticsStatusCmd) Help() string {
	return `This command changes nothing. It reads the same flags, file and environment as "wedsync serve" and connects to
clickhouse.dsn. It can start the embedded engine if no running node is using it.

Example:

    wedsync analytics status --clickhouse clickhouse://reader:secret@ch1:9000/wedsync`
}

func (c analyticsStatusCmd) Run(ctx context.Context, p printer, w world) error {
	return c.withStore(ctx, w, func(s *analytics.Store) error {
		status, err := s.SchemaStatus(ctx)
		if err != nil {
			return err
		}
		if p.json {
			return p.object(status)
		}
		p.say("database %s: version %d of %d, ClickHouse %s", plain(status.Database), status.Version, status.Latest, plain(status.Server))
		if len(status.Pending) > 0 {
			p.say("pending migrations: %s", strings.Join(status.Pending, ", "))
		}
		rows := make([][]string, len(status.Tables))
		for i, t := range status.Tables {
			rows[i] = []string{t.Name, strconv.FormatUint(t.Rows, 10), megabytes(int64(t.Bytes)), strconv.FormatUint(t.Parts, 10)} // #nosec G115 -- below 8 EiB
		}
		return p.table([]string{"table", "rows", "on disk", "parts"}, rows)
	})
}

// withStore opens the configured ClickHouse, calls do with it, and closes it.
func (c configFlags) withStore(ctx context.Context, w world, do func(*analytics.Store) error) (err error) {
	cfg, err := c.load(w)
	if err != nil {
		return err
	}
	dsn := cfg.ClickHouse.DSN
	switch dsn {
	case node.ClickHouseOff:
		return usageError{fmt.Errorf("clickhouse.dsn is %s; set it to a ClickHouse address or to embedded", node.ClickHouseOff)}
	case node.ClickHouseAuto, node.ClickHouseEmbedded:
		folder := dataFolder(cfg.Data)
		if err := folder.CheckLinks(); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, folder.HandOver()) }()
		engine, failed := embedded.Start(ctx, embedded.Config{Dir: cfg.Data, Library: cfg.ClickHouse.Library, Logger: zerolog.Nop()})
		if failed != nil {
			return fmt.Errorf("%w; if a node is running on this data folder, it uses the engine and migrates it automatically", failed)
		}
		dsn = engine.DSN()
		defer func() {
			stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), node.CloseTimeout)
			defer cancel()
			if failed := engine.Stop(stop); err == nil {
				err = failed
			}
		}()
	}
	store, err := analytics.Open(ctx, dsn, analytics.OnCluster(cfg.ClickHouse.Cluster))
	if err != nil {
		return fmt.Errorf("clickhouse: %w", err)
	}
	defer func() { _ = store.Close() }()
	return do(store)
}

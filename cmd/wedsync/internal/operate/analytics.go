package operate

import (
	"context"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// AnalyticsCmd is "wedsync analytics".
type AnalyticsCmd struct {
	Query   analyticsQueryCmd   `cmd:"" help:"Run a read-only SQL query, and print a table, CSV or JSON."`
	Connect analyticsConnectCmd `cmd:"" help:"Show how to connect to ClickHouse as a read-only user."`
	Migrate analyticsMigrateCmd `cmd:"" help:"Migrate the ClickHouse tables to the latest schema."`
	Status  analyticsStatusCmd  `cmd:"" help:"Show the schema version and the size of the ClickHouse tables."`
}

type analyticsMigrateCmd struct{ ConfigFlags }

func (analyticsMigrateCmd) Help() string {
	return `A node normally migrates the tables automatically. Use this command if the node's ClickHouse user cannot alter
tables, or to test a migration before an upgrade. Only one migration runs at a time.

The command reads the same flags, file and environment as "wedsync serve" and connects to clickhouse.dsn. It
can start the embedded engine if no running node is using it.

Example:

    wedsync analytics migrate --clickhouse clickhouse://admin:secret@ch1:9000/wedsync --set clickhouse.cluster=main`
}

func (analyticsMigrateCmd) Run(ctx context.Context, cfg node.Config, p cli.Printer) error {
	return withStore(ctx, cfg, func(s *analytics.Store) error {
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
		return p.Result(after, "database %s is at version %d (previously %d)", after.Database, after.Version, before.Version)
	})
}

type analyticsStatusCmd struct{ ConfigFlags }

func (analyticsStatusCmd) Help() string {
	return `This command changes nothing. It reads the same flags, file and environment as "wedsync serve" and connects to
clickhouse.dsn. It can start the embedded engine if no running node is using it.

Example:

    wedsync analytics status --clickhouse clickhouse://reader:secret@ch1:9000/wedsync`
}

func (analyticsStatusCmd) Run(ctx context.Context, cfg node.Config, p cli.Printer) error {
	return withStore(ctx, cfg, func(s *analytics.Store) error {
		status, err := s.SchemaStatus(ctx)
		if err != nil {
			return err
		}
		if p.JSON {
			return p.Object(status)
		}
		p.Say("database %s: version %d of %d, ClickHouse %s", cli.Plain(status.Database), status.Version, status.Latest, cli.Plain(status.Server))
		if len(status.Pending) > 0 {
			p.Say("pending migrations: %s", strings.Join(status.Pending, ", "))
		}
		return cli.List(p, status.Tables, []string{"table", "rows", "on disk", "parts"}, func(t analytics.TableStatus) []string {
			return []string{t.Name, cli.Count(t.Rows), megabytes(t.Bytes), cli.Count(t.Parts)}
		})
	})
}

// withStore opens the configured ClickHouse, calls do with it, and closes it.
func withStore(ctx context.Context, cfg node.Config, do func(*analytics.Store) error) error {
	return withClickHouse(ctx, cfg, false, func(at clickHouse) error {
		store, err := analytics.Open(at.writer, at.cluster)
		if err != nil {
			return fmt.Errorf("clickhouse: %w", err)
		}
		defer func() { _ = store.Close() }()
		return do(store)
	})
}

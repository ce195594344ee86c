package analytics

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/analytics/schema"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// ErrNewerSchema is wrapped by the error of Migrate if a newer release has changed the schema.
var ErrNewerSchema = errors.New("the ClickHouse schema belongs to a newer release")

const versionsTable = `CREATE TABLE IF NOT EXISTS schema_versions
(
    version    UInt32,
    name       String,
    applied_at DateTime64(3, 'UTC') DEFAULT now64(3, 'UTC')
)
ENGINE = MergeTree ORDER BY version
COMMENT 'The schema files that were applied'`

// Migrate creates the database if necessary and applies pending migrations. Concurrent callers wait for each other.
// The ClickHouse user needs CREATE TABLE, ALTER and DROP TABLE on the database, and CREATE DATABASE if the
// database does not exist.
func (s *Store) Migrate(ctx context.Context) error {
	if err := s.createDatabase(ctx); err != nil {
		return fmt.Errorf("database %s: %w", s.options.Auth.Database, err)
	}
	if _, err := s.supportedVersion(ctx); err != nil {
		return err
	}
	_, pending, err := s.pending(ctx)
	if isException(err, unknownTable) { // avoid needless DDL, which waits for all servers of a cluster
		if err := s.define(ctx, s.conn, versionsTable); err != nil {
			return fmt.Errorf("create schema_versions: %w", err)
		}
		_, pending, err = s.pending(ctx)
	}
	if err != nil || len(pending) == 0 {
		return err
	}
	unlock, err := s.lockSchema(ctx)
	if err != nil {
		return fmt.Errorf("lock the schema: %w", err)
	}
	defer unlock()
	if _, pending, err = s.pending(ctx); err != nil { // another process may have migrated in the meantime
		return err
	}
	for _, step := range pending {
		for _, statement := range step.Statements {
			if err := s.define(ctx, s.slow, statement); err != nil {
				return fmt.Errorf("schema %s: %w", step.Name, err)
			}
		}
		if step.Version == 0 {
			continue
		}
		err := s.conn.Exec(ctx, "INSERT INTO schema_versions (version, name) VALUES ($1, $2)", step.Version, step.Name)
		if err != nil {
			return fmt.Errorf("schema %s: record the migration: %w", step.Name, err)
		}
	}
	return nil
}

// define executes a DDL statement, on all servers if the store uses a cluster.
func (s *Store) define(ctx context.Context, conn driver.Conn, statement string) error {
	if s.cluster != "" {
		statement = schema.OnCluster(statement, s.cluster)
		ctx = clickhouse.Context(ctx, clickhouse.WithSettings(clickhouse.Settings{"distributed_ddl_task_timeout": replicaWait}))
	}
	return conn.Exec(ctx, statement)
}

// pending returns the schema's version and the files that were not applied yet, or ErrNewerSchema.
func (s *Store) pending(ctx context.Context) (version int, _ []schema.Step, err error) {
	steps := schema.Steps()
	var at uint32
	if err := s.conn.QueryRow(ctx, "SELECT max(version) FROM schema_versions").Scan(&at); err != nil {
		return 0, steps, fmt.Errorf("read the schema's version: %w", err)
	}
	if int(at) > len(steps) {
		return int(at), nil, fmt.Errorf("%w: database %s has schema version %d, but this release supports only up to %d; use the newer release, or another database",
			ErrNewerSchema, s.options.Auth.Database, at, len(steps))
	}
	additions, err1 := s.lacksView(ctx, "participants") // the last view of its file, like the others
	if additions {
		steps = append(steps, schema.File("additions.sql"))
	}
	causes, err2 := s.lacksCauses(ctx)
	if causes || additions {
		steps = append(steps, schema.File("causes.sql"))
	}
	outcomes, err3 := s.lacksOwners(ctx)
	if outcomes || causes || additions {
		steps = append(steps, schema.File("outcomes.sql"))
	}
	rebuilds, err4 := s.lacksView(ctx, "rebuild_progress")
	if rebuilds {
		steps = append(steps, schema.File("rebuilds.sql"))
	}
	messages, err5 := s.lacksView(ctx, "messages")
	if messages {
		steps = append(steps, schema.File("messages.sql"))
	}
	return int(at), steps[at:], errors.Join(err1, err2, err3, err4, err5)
}

// lacksCauses reports whether the last view of schema/causes.sql is known to be missing.
func (s *Store) lacksCauses(ctx context.Context) (bool, error) {
	return s.lacksView(ctx, "event_deliveries")
}

// lacksOwners reports whether the last view of schema/outcomes.sql is known to be missing or an earlier release's.
func (s *Store) lacksOwners(ctx context.Context) (bool, error) {
	var found uint64
	err := s.conn.QueryRow(ctx, "SELECT count() FROM system.columns WHERE database = currentDatabase() AND table = 'integrations' AND name = 'owner'").Scan(&found)
	return err == nil && found == 0, err
}

func (s *Store) lacksView(ctx context.Context, name string) (bool, error) {
	var exists uint8
	err := s.conn.QueryRow(ctx, "EXISTS "+name).Scan(&exists)
	return err == nil && exists == 0, err
}

// The schema lock is a table. If several processes create it at the same time, only one succeeds.
const (
	lockTable   = "CREATE TABLE schema_lock (x UInt8) ENGINE = Memory COMMENT 'There while the tables are brought up to date'"
	unlockTable = "DROP TABLE IF EXISTS schema_lock"
)

// lockStale is the age at which a schema lock counts as abandoned by a killed process. Migrations take only
// seconds, and repeating one does no harm.
const lockStale = time.Minute

// lockSchema waits for the schema lock and returns a function that releases it.
func (s *Store) lockSchema(ctx context.Context) (unlock func(), err error) {
	for {
		err := s.define(ctx, s.conn, lockTable)
		switch {
		case err == nil:
			return func() {
				ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
				defer cancel()
				_ = s.define(ctx, s.conn, unlockTable) // if this fails, the lock expires
			}, nil
		case !isException(err, tableExists):
			return nil, err
		}
		var age uint64
		var left bool
		if err := s.conn.QueryRow(ctx, queries.LockAge).Scan(&age, &left); err != nil {
			return nil, err
		}
		if left && s.cluster == "" || time.Duration(age)*time.Second >= s.stale {
			if err := s.define(ctx, s.conn, unlockTable); err != nil {
				return nil, err
			}
			continue
		}
		if !backoff.Sleep(ctx, 100*time.Millisecond) {
			return nil, fmt.Errorf("another process is migrating the schema, or was killed while migrating less than %s ago: %w", s.stale, ctx.Err())
		}
	}
}

// createDatabase creates the database only if it is missing, because many users lack that permission.
// It connects through the server's default database, because a missing database cannot be connected to.
func (s *Store) createDatabase(ctx context.Context) error {
	err := s.conn.Ping(ctx)
	if !isException(err, unknownDatabase) {
		return err
	}
	options := *s.options
	options.Auth.Database = "default"
	conn, err := clickhouse.Open(&options)
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // The connection has no pending writes.
	return s.define(ctx, conn, "CREATE DATABASE IF NOT EXISTS "+s.options.Auth.Database)
}

// SchemaStatus describes a database's schema version and tables.
type SchemaStatus struct {
	Database string        `json:"database"`
	Server   string        `json:"server"` // ClickHouse version
	Version  int           `json:"version"`
	Latest   int           `json:"latest"`  // newest schema version of this release
	Pending  []string      `json:"pending"` // the files that Migrate would apply, in order
	Tables   []TableStatus `json:"tables"`  // empty if the database does not exist yet
}

// TableStatus describes the size of a table on one server.
type TableStatus struct {
	Name  string `json:"name"`
	Rows  uint64 `json:"rows"`
	Bytes uint64 `json:"bytes"` // on disk
	Parts uint64 `json:"parts"`
}

// SchemaStatus returns the status of the schema without changing anything.
func (s *Store) SchemaStatus(ctx context.Context) (SchemaStatus, error) {
	steps := schema.Steps()
	status := SchemaStatus{Database: s.options.Auth.Database, Latest: len(steps), Pending: []string{}, Tables: []TableStatus{}}
	var err error
	switch status.Server, err = s.supportedVersion(ctx); {
	case isException(err, unknownDatabase):
	case err != nil:
		return status, err
	default:
		if status.Version, steps, err = s.pending(ctx); err != nil && !isException(err, unknownTable) && !errors.Is(err, ErrNewerSchema) {
			return status, err
		}
		var t TableStatus
		if err := eachRow(ctx, s.conn, queries.Tables, []any{&t.Name, &t.Rows, &t.Bytes, &t.Parts}, func() { status.Tables = append(status.Tables, t) }); err != nil {
			return status, fmt.Errorf("list tables: %w", err)
		}
	}
	for _, step := range steps {
		status.Pending = append(status.Pending, step.Name)
	}
	return status, nil
}

// ClickHouse error codes (ErrorCodes.cpp).
const (
	unknownColumn   = 47 // UNKNOWN_IDENTIFIER
	tableExists     = 57 // TABLE_ALREADY_EXISTS
	unknownTable    = 60 // UNKNOWN_TABLE
	unknownDatabase = 81 // UNKNOWN_DATABASE
)

func isException(err error, code int32) bool {
	exception, ok := errors.AsType[*clickhouse.Exception](err)
	return ok && exception.Code == code
}

package analytics

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"
)

// DefaultDatabase is the database that is used if the DSN does not name one.
const DefaultDatabase = "wedsync"

// Store is a database in ClickHouse with the tables of this package. It is safe for concurrent use.
type Store struct {
	conn    driver.Conn // a statement without a deadline must finish within the read timeout
	slow    driver.Conn // for statements that take longer with more history; only their context limits them
	options *clickhouse.Options
	cluster string
	stale   time.Duration // age at which a schema lock counts as abandoned
}

// replicaWait is how many seconds a server waits for the other servers of its cluster. It is shorter than the
// connection's read timeout, so that the client receives the error that names the slow server.
const replicaWait = 30

// DSNError describes an invalid DSN. It never includes the password.
type DSNError struct{ Reason string }

func (e *DSNError) Error() string {
	return "ClickHouse DSN: " + e.Reason + "; the format is clickhouse://user:password@host:9000/database"
}

// databaseName allows only plain identifiers, because statements do not quote the name.
var databaseName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]{0,63}$`)

// Open returns a store for a DSN of the form clickhouse://user:password@host:port/database, which may have any
// clickhouse-go parameters. The schemes http and https select the HTTP interface.
// The database defaults to DefaultDatabase. Open does not connect, so connection errors
// appear on first use. Any error is a *DSNError.
//
// If cluster is not empty, Migrate creates replicated tables on all servers of that ClickHouse cluster.
func Open(dsn, cluster string) (*Store, error) {
	if u, err := url.Parse(dsn); err == nil && u.Scheme == "https" && !u.Query().Has("secure") {
		u.RawQuery = strings.TrimPrefix(u.RawQuery+"&secure=true", "&") // the driver requires both
		dsn = u.String()
	}
	options, err := clickhouse.ParseDSN(dsn)
	if err != nil {
		return nil, &DSNError{Reason: "it cannot be parsed"} // err may quote the password
	}
	options.Auth.Database = cmp.Or(options.Auth.Database, DefaultDatabase)
	if !databaseName.MatchString(options.Auth.Database) {
		return nil, &DSNError{Reason: fmt.Sprintf("invalid database name %.70q: use only letters, digits and _", options.Auth.Database)}
	}
	options.Compression = cmp.Or(options.Compression, &clickhouse.Compression{Method: clickhouse.CompressionLZ4})
	options.DialTimeout = cmp.Or(options.DialTimeout, 5*time.Second)
	options.ReadTimeout = cmp.Or(options.ReadTimeout, time.Minute)
	options.ClientInfo.Products = append(options.ClientInfo.Products, struct{ Name, Version string }{Name: "wedsync"})
	s := &Store{options: options, cluster: cluster, stale: lockStale}
	if err := s.openPools(); err != nil {
		return nil, &DSNError{Reason: err.Error()}
	}
	return s, nil
}

// noReadTimeout replaces the driver's read timeout, which cannot be turned off. That timeout covers a whole statement, even
// while the server reports progress, and a deadline does not extend it over HTTP.
const noReadTimeout = 365 * 24 * time.Hour

// openPools creates the connection pools, which connect on first use.
func (s *Store) openPools() (err error) {
	limited := *s.options
	if limited.Protocol == clickhouse.HTTP { // otherwise a query would go on after its timeout, beside its retry
		limited.Settings = clickhouse.Settings{"cancel_http_readonly_queries_on_client_close": 1}
		maps.Copy(limited.Settings, s.options.Settings)
	}
	if s.conn, err = openConn(&limited); err != nil {
		return err
	}
	unlimited := *s.options
	unlimited.ReadTimeout = noReadTimeout
	if s.slow, err = openConn(&unlimited); err != nil {
		_ = s.conn.Close()
	}
	return err
}

// Close closes the connections.
func (s *Store) Close() error { return errors.Join(s.conn.Close(), s.slow.Close()) }

// catchUp waits until this server has all rows that other replicas had in the tables at the time of the call.
// On a lagging replica, the recorder would otherwise insert rows that already exist elsewhere.
func (s *Store) catchUp(ctx context.Context, tables ...string) error {
	if s.cluster == "" {
		return nil
	}
	ctx = clickhouse.Context(ctx, clickhouse.WithSettings(clickhouse.Settings{"receive_timeout": replicaWait}))
	for _, table := range tables {
		if err := s.conn.Exec(ctx, "SYSTEM SYNC REPLICA "+table+" LIGHTWEIGHT"); err != nil {
			return fmt.Errorf("sync table %s with the other replicas: %w", table, err)
		}
	}
	return nil
}

// with returns a context that carries a query's named parameters.
func with(ctx context.Context, parameters clickhouse.Parameters) context.Context {
	return clickhouse.Context(ctx, clickhouse.WithParameters(parameters))
}

// oldestServer is the first ClickHouse release that supports all settings of the tables.
var oldestServer = []int{24, 8}

// Version returns the server's version, such as "26.7.2.1".
func (s *Store) Version(ctx context.Context) (string, error) {
	var version string
	err := s.conn.QueryRow(ctx, "SELECT version()").Scan(&version)
	return version, wrap("ClickHouse version", err)
}

// supportedVersion is like Version, but also fails if the server is too old.
func (s *Store) supportedVersion(ctx context.Context) (string, error) {
	version, err := s.Version(ctx)
	if tooOld(version) {
		err = fmt.Errorf("ClickHouse version %s is too old; use %d.%d or newer", version, oldestServer[0], oldestServer[1])
	}
	return version, err
}

// tooOld reports whether version is older than oldestServer. A version that cannot be parsed counts as new.
func tooOld(version string) bool {
	var year, month int
	_, err := fmt.Sscanf(version, "%d.%d", &year, &month)
	return err == nil && slices.Compare([]int{year, month}, oldestServer) < 0
}

// oneServer returns a store that uses only the first responding server in the DSN. The recorder must read its own
// writes, but the driver picks among several servers in any order, and a replica may lag.
func (s *Store) oneServer(ctx context.Context) (one *Store, release func(), err error) {
	if len(s.options.Addr) < 2 {
		return s, func() {}, nil
	}
	var failed []error
	for _, addr := range s.options.Addr {
		options := *s.options
		options.Addr = []string{addr}
		one := &Store{options: &options, cluster: s.cluster, stale: s.stale}
		if err := one.openPools(); err != nil {
			return nil, nil, err
		}
		if err = one.conn.Ping(ctx); err == nil || isException(err, unknownDatabase) {
			return one, func() { _ = one.Close() }, nil
		}
		_ = one.Close()
		failed = append(failed, fmt.Errorf("%s: %w", addr, err))
	}
	return nil, nil, errors.Join(failed...)
}

package outbox

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"
)

// clientParameters are those that Supabase and Vercel add for Prisma, JDBC and their own tools. The server would refuse them.
var clientParameters = []string{
	"pgbouncer", "supa", "workaround", "connection_limit", "pool_timeout", "socket_timeout", "statement_cache_size", "schema", "prepareThreshold",
}

// clientScheme matches the forms of a URL's scheme for JDBC and SQLAlchemy.
var clientScheme = regexp.MustCompile(`^(jdbc:)?postgres(ql)?(\+\w+)?://`)

// ParseDSN returns the settings for a connection that also works through a pooler in transaction mode. Its error does not
// quote dsn, which may contain a password.
func ParseDSN(dsn string) (*pgx.ConnConfig, error) {
	if strings.Contains(dsn, "[YOUR-PASSWORD]") {
		return nil, errors.New("still has the placeholder [YOUR-PASSWORD]; replace it, including the brackets")
	}
	c, err := pgx.ParseConfig(clientScheme.ReplaceAllString(strings.TrimSpace(dsn), "postgres://"))
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, fmt.Errorf("names a file that cannot be read: %w", file)
	} else if err != nil {
		return nil, errors.New("must be a URL such as postgres://user:password@host:5432/database; " +
			"percent-encode special characters in the password, and check the parameters")
	}
	for _, name := range clientParameters {
		delete(c.RuntimeParams, name)
	}
	c.DefaultQueryExecMode = pgx.QueryExecModeExec // a prepared statement would belong to one session
	c.RuntimeParams["client_encoding"] = "UTF8"
	if c.RuntimeParams["application_name"] == "" {
		c.RuntimeParams["application_name"] = "wedsync"
	}
	return c, nil
}

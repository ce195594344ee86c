package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// clickHouse holds the DSNs of the configured ClickHouse.
type clickHouse struct {
	writer   string
	analyst  string // of the read-only user; empty if there is none
	cluster  string
	embedded bool
}

func (c clickHouse) readingDSN() string { return cmp.Or(c.analyst, c.writer) }

// withClickHouse calls do with the configured ClickHouse. It starts the embedded engine for the call, unless share is
// set and a node runs that engine.
func withClickHouse(ctx context.Context, cfg node.Config, share bool, do func(clickHouse) error) (err error) {
	ch := cfg.ClickHouse
	external := ch.DSN != recording.Auto && ch.DSN != recording.Embedded && ch.DSN != node.ClickHouseOff
	switch {
	case external, share && ch.AnalystDSN != "":
		return do(clickHouse{writer: ch.DSN, analyst: ch.AnalystDSN, cluster: ch.Cluster})
	case ch.DSN == node.ClickHouseOff:
		return cli.Usagef("clickhouse.dsn is %s; set it to a ClickHouse address or to embedded", node.ClickHouseOff)
	}
	if share {
		switch dsn, err := embedded.FindAnalyst(cfg.Data); {
		case err == nil:
			return do(clickHouse{analyst: dsn, embedded: true})
		case errors.Is(err, fs.ErrNotExist):
			return cli.Usage(noAnalytics(cfg.Data))
		case errors.Is(err, fs.ErrPermission), !errors.Is(err, embedded.ErrNotRunning):
			return err
		}
	}
	folder := dataFolder(cfg.Data)
	if err := folder.CheckLinks(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, folder.HandOver()) }()
	engine, err := embedded.Start(ctx, embedded.Config{Dir: cfg.Data, Library: cfg.ClickHouse.Library, Logger: zerolog.Nop()})
	if err != nil {
		return fmt.Errorf("%w; if a node is running on this data folder, it uses the engine and migrates it automatically", err)
	}
	defer func() {
		stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), node.CloseTimeout)
		defer cancel()
		err = cmp.Or(err, engine.Stop(stop))
	}()
	return do(clickHouse{writer: engine.DSN(), analyst: engine.AnalystDSN(), embedded: true})
}

// noAnalytics explains why no engine has run in a data folder.
func noAnalytics(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, node.APIKeyFile)); err != nil {
		return fmt.Errorf("the data folder %s has no analytics; pass a node's folder with --data, or a server with --clickhouse", dir)
	}
	return fmt.Errorf("the node in %s has no analytics, because it has not run ClickHouse\n"+
		"install ClickHouse as in docs/operate/install.md and restart the node, or pass its server with --clickhouse", dir)
}

type analyticsConnectCmd struct{ ConfigFlags }

func (analyticsConnectCmd) Help() string {
	return `The output includes the password of the read-only user. The command reads the same flags, file and environment as
"wedsync serve". For a ClickHouse server, set clickhouse.analystDsn first; without it, the command prints the
statements that create such a user.

Example:

    wedsync analytics connect --data /var/lib/wedsync`
}

// connection says how to reach ClickHouse as the read-only user.
type connection struct {
	DSN      string `json:"dsn"`
	URL      string `json:"url,omitempty"` // of the HTTP interface, if it is known
	User     string `json:"user"`
	Password string `json:"password"`
	Database string `json:"database"`
}

func (analyticsConnectCmd) Run(ctx context.Context, cfg node.Config, p cli.Printer) error {
	return withClickHouse(ctx, cfg, true, func(at clickHouse) error {
		u, err := url.Parse(at.readingDSN())
		if err != nil {
			return errors.New("the ClickHouse address cannot be parsed") // err would quote the password
		}
		to := connection{DSN: at.analyst, User: u.User.Username(), Database: cmp.Or(strings.Trim(u.Path, "/"), analytics.DefaultDatabase)}
		if at.analyst == "" {
			return noAnalyst(u, to.Database)
		}
		to.Password, _ = u.User.Password()
		switch {
		case at.embedded:
			to.URL = "http://" + u.Host
		case strings.HasPrefix(u.Scheme, "http"):
			to.URL = u.Scheme + "://" + u.Host
		}
		if p.JSON {
			return p.Object(to)
		}
		to.print(p, u)
		if at.embedded {
			p.Say("\nThe embedded engine answers while a node runs on this data folder, and only on this machine. From another, use\n"+
				"    ssh -L %[1]s:127.0.0.1:%[1]s THIS-MACHINE", u.Port())
		}
		return nil
	})
}

func (c connection) print(p cli.Printer, u *url.URL) {
	p.Say("user      %s\npassword  %s\ndatabase  %s\nDSN       %s", c.User, c.Password, c.Database, c.DSN)
	if c.URL != "" {
		p.Say("HTTP      %s\n\nWith @clickhouse/client:\n    createClient({url: %s, username: %s, password: %s, database: %s})",
			c.URL, jsonText(c.URL), jsonText(c.User), jsonText(c.Password), jsonText(c.Database))
	}
	if !strings.HasPrefix(u.Scheme, "http") {
		u.RawQuery = ""
		p.Say("\nWith ClickHouse's own client:\n    clickhouse-client '%s'", strings.ReplaceAll(u.String(), "'", "%27"))
	}
}

func noAnalyst(server *url.URL, database string) error {
	return cli.Usagef(`clickhouse.analystDsn is not set, and the node's own user can change data. Create a read-only user:

    CREATE USER analyst IDENTIFIED BY 'PASSWORD' SETTINGS readonly = 2, max_execution_time = 300 MAX 3600;
    GRANT SELECT ON %s.* TO analyst;
    REVOKE SELECT ON %[1]s.messages FROM analyst;

Then set clickhouse.analystDsn to %[2]s://analyst:PASSWORD@%[3]s/%[1]s`, database, server.Scheme, server.Host)
}

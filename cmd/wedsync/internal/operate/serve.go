package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"reflect"
	"regexp"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/file"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// ConfigFlags configure a node. They are shared by "wedsync serve" and the other commands that read its
// configuration. A key tag names the configuration key that a flag sets.
type ConfigFlags struct {
	Config      string   `short:"c" help:"Configuration file. Default: wedsync.yaml, if it exists." env:"WEDSYNC_CONFIG" placeholder:"FILE"`
	Addr        *string  `key:"http.addr" help:"Address to listen on; port 0 picks a free port (http.addr, default 127.0.0.1:8080)." placeholder:"HOST:PORT"`
	AllowPublic *bool    `key:"http.allowPublic" help:"Allow listening on addresses that other machines can reach (http.allowPublic)."`
	Data        *string  `key:"data" help:"Data folder (data, default ./data)." placeholder:"DIR"`
	Name        *string  `key:"node.name" help:"Node name (node.name, default the host name)." placeholder:"NAME"`
	Bind        *string  `key:"cluster.bind" help:"Address for cluster traffic. The node also uses the next two ports (cluster.bind)." placeholder:"HOST:PORT"`
	Join        *string  `key:"cluster.join" help:"The --bind addresses of the cluster's 3 or 5 core nodes (cluster.join)." placeholder:"HOST:PORT,..."`
	ClusterKey  *string  `key:"cluster.key" help:"Key shared by all nodes of the cluster (cluster.key). Prefer setting WEDSYNC_CLUSTER_KEY." placeholder:"KEY"`
	Roles       *string  `key:"cluster.roles" help:"Roles in the cluster: one or more of core, worker and edge (cluster.roles, default core,edge)." placeholder:"ROLES"`
	ClickHouse  *string  `key:"clickhouse.dsn" name:"clickhouse" help:"ClickHouse for analytics: auto, embedded, off or an address (clickhouse.dsn, default auto)." placeholder:"DSN"`
	Insecure    *bool    `key:"ws.insecure" help:"Accept WebSocket clients without a token, for development (ws.insecure)."`
	LogLevel    *string  `key:"logging.level" help:"trace, debug, info, warn or error (logging.level, default info)." placeholder:"LEVEL"`
	LogFormat   *string  `key:"logging.format" help:"auto, console or json (logging.format, default auto)." placeholder:"FORMAT"`
	Set         []string `help:"Set any configuration key, such as --set log.syncAlways=false." placeholder:"KEY=VALUE" sep:"none"`
}

// ServeCmd is "wedsync serve".
type ServeCmd struct {
	ConfigFlags
	ReadyFile string `help:"Write the node's URL to this file when the node is ready. The file is removed on exit." placeholder:"FILE"`
	SignIn    bool   `help:"Print a link that signs in to the pages as admin, once and within an hour."`
}

// Help returns the details that --help prints.
func (ServeCmd) Help() string {
	return `By default the node listens on 127.0.0.1:8080, stores its data in ./data and generates its keys there. You can
set each configuration key in a file, in the environment (WEDSYNC_HTTP_ADDR for http.addr) or with --set. The
other flags are shortcuts for common keys. "wedsync config example" prints a file that documents every key,
and "wedsync config check" validates your configuration.

SIGTERM shuts the node down gracefully: in-flight vendor calls finish or are requeued. A second SIGTERM exits
immediately. SIGHUP reloads the configuration. Changes to logging.level and alerts.* apply immediately, and
the node logs which other changes need a restart. If the node runs in a terminal, SIGHUP stops it instead.`
}

// wordStart matches where kong puts a hyphen when it derives a flag from the name of a field.
var wordStart = regexp.MustCompile(`\B[A-Z]`)

// ProvideConfig builds the configuration from the file, the environment and the flags. It lets kong pass a node.Config to
// the Run method of a command that embeds configFlags.
func (c ConfigFlags) ProvideConfig(w cli.World) (node.Config, error) {
	var values []node.Flag
	for _, set := range c.Set {
		key, value, ok := strings.Cut(set, "=")
		if !ok {
			return node.Config{}, cli.Usagef("--set %s: expected KEY=VALUE, such as --set http.addr=127.0.0.1:8080", set)
		}
		values = append(values, node.Flag{Key: key, Value: value, Name: "--set"})
	}
	for field, value := range reflect.ValueOf(c).Fields() {
		if key := field.Tag.Get("key"); key != "" && !value.IsNil() {
			name := cmp.Or(field.Tag.Get("name"), strings.ToLower(wordStart.ReplaceAllString(field.Name, "-$0")))
			values = append(values, node.Flag{Key: key, Value: fmt.Sprint(value.Elem()), Name: "--" + name})
		}
	}
	cfg, err := node.ReadConfig(c.Config, w.Environ, values)
	cfg.Logger = cli.NewLogger(w, cfg.Logging)
	return cfg, err
}

// Run runs the command.
func (c ServeCmd) Run(ctx context.Context, cfg node.Config, w cli.World) error {
	go tuneGC(ctx)
	hangup := hangups(w)
	defer func() {
		if err := dataFolder(cfg.Data).HandOver(); err != nil {
			cfg.Logger.Warn().Err(err).Msg("files in the data folder still belong to root")
		}
	}()
	n, err := node.Start(ctx, cfg)
	if err != nil {
		return err
	}
	if c.SignIn {
		fmt.Fprintln(w.Stdout, "Open this link to sign in. It works once:", n.SignInURL())
	}
	s := service{ServeCmd: c, world: w, hangup: hangup}
	for {
		if err := s.serve(ctx, n); !errors.Is(err, node.ErrRestart) {
			return err
		}
		if n, err = node.Start(ctx, n.Config()); err != nil {
			return err
		}
	}
}

// service is the state of "wedsync serve" that outlives a restart of its node.
type service struct {
	ServeCmd
	world    cli.World
	hangup   <-chan os.Signal
	reloaded *node.Config // nil until the first SIGHUP
}

// serve returns when the node has stopped.
func (s *service) serve(ctx context.Context, n *node.Node) error {
	if s.reloaded != nil {
		n.Reload(*s.reloaded)
	}
	if s.ReadyFile != "" {
		defer func() { _ = os.Remove(s.ReadyFile) }()
		if err := writeReadyFile(ctx, n, s.ReadyFile); err != nil {
			return errors.Join(err, n.Close())
		}
	}
	debug.FreeOSMemory() // an idle node would keep the garbage from its startup for minutes
	for {
		select {
		case <-s.hangup:
			s.reload(n)
			continue
		case <-ctx.Done():
		case <-n.Done(): // an essential component stopped
		}
		return n.Close()
	}
}

func (s *service) reload(n *node.Node) {
	changed, err := s.ProvideConfig(s.world)
	if err != nil {
		log := n.Config().Logger
		log.Error().Err(err).Msg("configuration is invalid and was not reloaded")
		return
	}
	s.reloaded = &changed
	n.Reload(changed)
}

// hangups returns a channel that receives each SIGHUP. On a terminal, SIGHUP means that the terminal was
// closed, so it is left to the handler in main, which stops the node.
func hangups(w cli.World) <-chan os.Signal {
	c := make(chan os.Signal, 1)
	if !cli.Terminal(w.Stderr) && !signal.Ignored(syscall.SIGHUP) {
		signal.Ignore(syscall.SIGHUP) // removes main's handler; with Reset, a SIGHUP before the next line would kill the node
		signal.Notify(c, syscall.SIGHUP)
	}
	return c
}

// writeReadyFile waits until the node is ready, and then writes its URL to path.
func writeReadyFile(ctx context.Context, n *node.Node, path string) error {
	if err := n.Ready(ctx); err != nil {
		if ctx.Err() != nil { // stopped before it became ready
			return nil
		}
		return err
	}
	if err := file.Replace(path, []byte(n.URL()+"\n")); err != nil {
		return fmt.Errorf("--ready-file: %w", err)
	}
	return nil
}

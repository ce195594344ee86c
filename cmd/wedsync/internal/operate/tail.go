package operate

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// TailCmd is "wedsync tail".
type TailCmd struct {
	cli.NodeFlags
	Channel []string `arg:"" help:"Channels, or patterns such as supplier:dashboard:* or **."`
	Last    int      `short:"n" help:"First print the last N events of each channel. Does not apply to patterns." placeholder:"N"`
	Count   int      `help:"Exit after N events." placeholder:"N"`

	NoFollow bool `help:"Print stored events and exit. Without --last, print the last ten."`

	Token string `help:"Client token (JWT). Default: a token signed with ws.key from the node's data folder, if readable." env:"WEDSYNC_TOKEN" placeholder:"JWT"`
}

// Help returns the details that --help prints.
func (TailCmd) Help() string {
	return `Prints events as they arrive. With --json, each line is one event as stored in the log. If the connection
drops, the command reconnects and prints the events that it missed on channels. Missed events cannot be
recovered for patterns.`
}

// Run runs the command.
func (c TailCmd) Run(ctx context.Context, p cli.Printer) error {
	base, err := c.BaseURL()
	if err != nil {
		return err
	}
	for _, channel := range c.Channel {
		if _, err := event.ParsePattern(channel); err != nil {
			return cli.Usage(err)
		}
	}
	if c.NoFollow && c.Last == 0 {
		c.Last = 10
	}
	target := url.URL{Scheme: map[string]string{"http": "ws", "https": "wss"}[base.Scheme], Host: base.Host, Path: base.Path + ws.Path}
	cfg := wsclient.Config{URL: target.String(), Token: c.Token} // a node in insecure mode needs no token
	if key := cli.ReadKey(filepath.Join(c.Data, node.TokenKeyFile)); c.Token == "" && key != "" {
		cfg.NewToken = func(context.Context) (string, error) {
			return api.Claims{User: "wedsync-cli", Channels: []string{"**"}, WeddingViewer: &api.WeddingViewer{Planner: true}}.Token(key)
		}
		cfg.Token, _ = cfg.NewToken(ctx) // fails only for a blank key
	}
	conn, err := cfg.Dial(ctx)
	if err != nil && cfg.NewToken != nil && strings.Contains(err.Error(), "invalid token") {
		return fmt.Errorf("cannot connect to %s: %w; if the node sets ws.issuer, ws.audience or ws.tokenKeys, pass --token", target.String(), err)
	} else if err != nil {
		return fmt.Errorf("cannot connect to %s: %w", target.String(), err)
	}
	defer func() { _ = conn.Close() }()

	t := &tail{p: p, left: c.Count, ended: make(chan error, 1)}
	if c.NoFollow {
		return t.show(ctx, conn, c.Channel, c.Last)
	}
	for _, channel := range c.Channel {
		if err := t.follow(ctx, conn, channel, c.Last); err != nil {
			if ctx.Err() != nil {
				return nil // interrupted before the subscription started
			}
			return err
		}
	}
	select {
	case err := <-t.ended:
		return err
	case <-conn.Done():
		return fmt.Errorf("connection closed: %w", conn.Err())
	case <-ctx.Done():
		return nil
	}
}

// tail prints publications. While following, it runs on the client's single reader goroutine. If printing
// blocks, the node disconnects the client, which then reconnects and recovers.
type tail struct {
	p     cli.Printer
	left  int        // events left to print; 0 means no limit
	ended chan error // receives nil after the last event to print
}

// show prints the last events of channels.
func (t *tail) show(ctx context.Context, conn *wsclient.Client, channels []string, last int) error {
	for _, channel := range channels {
		if event.CheckChannel(channel) != nil {
			return cli.Usagef("%s is a pattern, and patterns have no history; --no-follow requires a channel", channel)
		}
		if _, err := t.history(ctx, conn, channel, last); err != nil {
			return err
		}
	}
	t.end(nil) // unless printing has failed
	return <-t.ended
}

func (t *tail) follow(ctx context.Context, conn *wsclient.Client, channel string, last int) error {
	var since *wsclient.Position
	if pattern, err := event.ParsePattern(channel); last > 0 && err == nil && pattern.IsChannel() {
		if since, err = t.history(ctx, conn, channel, last); err != nil {
			return err
		}
	}
	again := false
	return conn.Subscribe(ctx, wsclient.Subscribe{
		Channel: channel, Since: since, Publication: t.print,
		Subscribed: func(s wsclient.Subscribed) {
			switch {
			case s.WasRecovering && !s.Recovered:
				t.end(fmt.Errorf("%s: too many events were missed to recover them; run the command again with --last", channel))
			case again && !s.Recoverable && !t.p.JSON:
				t.p.Say("%s: reconnected; events published while disconnected are not shown", channel)
			}
			again = true
		},
		Lost: func(err error) { t.end(fmt.Errorf("%s: %w", channel, err)) },
	})
}

// history prints a channel's last events, and returns the position after them.
func (t *tail) history(ctx context.Context, conn *wsclient.Client, channel string, last int) (*wsclient.Position, error) {
	old, at, err := conn.History(ctx, channel, wsclient.HistoryQuery{Limit: last, Newest: true})
	for _, p := range slices.Backward(old) {
		t.print(p)
	}
	return &at, err
}

func (t *tail) end(err error) {
	select {
	case t.ended <- err:
	default: // already stopping
	}
}

func (t *tail) print(p wsclient.Publication) {
	if t.left < 0 {
		return
	}
	var err error
	if t.p.JSON {
		err = t.p.Line(tailLine{p.Offset, p.Data})
	} else if ev, bad := p.Event(); bad != nil {
		err = bad
	} else {
		_ = ev.Payload.Format() // writes < for \u003c
		_, err = fmt.Fprintf(t.p.Out, "%s  %d  %s  %s  %s  %s\n",
			ev.AcceptedAt.Local().Format("15:04:05.000"), p.Offset, ev.Channel, ev.Type, ev.Source, cli.Plain(string(ev.Payload)))
	}
	switch {
	case err != nil:
		t.end(err)
	case t.left == 1:
		t.left = -1
		t.end(nil)
	case t.left > 1:
		t.left--
	}
}

// tailLine is one line of tail --json.
type tailLine struct {
	Seq   uint64          `json:"seq"`
	Event json.RawMessage `json:"event"`
}

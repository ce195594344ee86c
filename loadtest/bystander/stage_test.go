package bystander_test

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/rig/rigtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// account is the mail account that the bystander shares with the strangers.
const account = "office"

// object is a JSON object.
type object = map[string]any

// stage is the installation in which one row runs.
type stage struct {
	t     *testing.T
	ctx   context.Context
	nodes []*rig.Node

	database *pgtest.Database // nil unless the row uses the outbox

	admin    *nodeproc.Client
	product  *nodeproc.Client // publishes the bystander's events
	stranger *nodeproc.Client // publishes with another key

	host    *vendors.AnySystem // has the bystander's webhook
	mail    *vendors.Email
	mailbox *feed        // receives the bystander's mail
	sent    atomic.Int64 // the strangers' deliveries that have arrived

	goroutines sync.WaitGroup // they stop when the test ends
	causing    atomic.Int64   // the requests that cause the disturbance, and have not succeeded yet
}

func newStage(t *testing.T, nodes int, d disturbance) *stage {
	t.Helper()
	s := &stage{t: t, ctx: t.Context()}
	s.mailbox = s.newFeed("edits in her mailbox", editMark)
	t.Cleanup(s.goroutines.Wait) // after the nodes have closed their connections
	settings := d.settings
	if d.outbox {
		settings = append(slices.Clip(settings), s.startDatabase())
	}
	if d.proxy {
		testkit.Need(t, testkit.Linux)
		settings = append(slices.Clip(settings), "delivery.proxy=http://"+refusingAddress(t), "delivery.proxyBypass=127.0.0.1")
	}
	var prefix []string
	if d.files > 0 {
		prefix = []string{"sh", "-c", fmt.Sprintf(`ulimit -n %d && exec "$@"`, d.files), "sh"}
	}
	s.startNodes(nodes, prefix, settings)

	s.admin = s.nodes[0].API
	s.product = s.newKey(object{"name": "product", "scopes": []string{"channels:publish"}})
	s.stranger = s.newKey(object{"name": "stranger", "scopes": []string{"channels:publish"}})

	var err error
	s.mail, err = vendors.StartEmail(s.ctx, vendors.Config{Keep: 1, Notify: s.receiveMail})
	s.must(err)
	t.Cleanup(func() { s.mail.Close() })
	in, secrets := s.mail.SeparateAccount(account)
	s.must(s.admin.Connect(s.ctx, in, secrets))
	return s
}

func (s *stage) startNodes(count int, prefix, settings []string) {
	usual := []string{
		"portal.url=https://sync.example.com", "portal.accounts=" + account,
		"owners.messagesPerDay=100000", // the bystander gets several mails a second
	}
	if count > 1 {
		usual = append(usual, "log.shards=12", "cluster.probeInterval=2s") // a node that lacks CPU time must not be taken for dead
	}
	flags := []string{"--insecure", "--clickhouse", "off", "--log-level", "warn"}
	for _, setting := range slices.Concat(usual, settings) {
		flags = append(flags, "--set", setting)
	}
	s.nodes = rigtest.New(s.t, rig.Config{Binary: rigtest.Binary(s.t), Cores: count, NameFormat: "node-%d", Flags: flags, Isolated: true}).Nodes
	for _, n := range s.nodes {
		n.Prefix = prefix
	}
	rigtest.Start(s.ctx, s.t, s.nodes...)
}

// newKey creates an API key, and returns a client that uses it.
func (s *stage) newKey(key object) *nodeproc.Client {
	var created struct{ Key string }
	s.call(http.MethodPost, "/api/keys", key, &created)
	client := nodeproc.NewClient(s.admin.URL, created.Key)
	s.t.Cleanup(client.Close)
	return client
}

// newVendor starts a host that accepts webhooks.
func (s *stage) newVendor(cfg vendors.Config) *vendors.AnySystem {
	v, err := vendors.StartAnySystem(s.ctx, cfg)
	s.must(err)
	s.t.Cleanup(func() { v.Close() })
	return v
}

func (s *stage) receiveMail(r vendors.Receipt) {
	if isForBystander(&r) {
		s.mailbox.receive(r.Body)
	} else {
		s.countSent(r)
	}
}

func isForBystander(mail *vendors.Receipt) bool {
	return slices.Contains(mail.Header["Delivered-To"], bystanderAddress)
}

func (s *stage) countSent(r vendors.Receipt) {
	if r.Taken {
		s.sent.Add(1)
	}
}

// cause runs a request that causes the disturbance. The bystander does not wait for it, because the node may slow it down.
func (s *stage) cause(request func() error) {
	s.causing.Add(1)
	s.goroutines.Go(func() {
		defer s.causing.Add(-1)
		if err := request(); err != nil && s.ctx.Err() == nil {
			s.t.Errorf("cannot cause the disturbance: %v", err)
		}
	})
}

func (s *stage) inEffect(trouble trouble) bool {
	switch {
	case s.causing.Load() > 0:
		return false
	case trouble.active != nil:
		return trouble.active()
	}
	return s.sent.Load() > 0
}

// health returns an integration's health, which is empty if the node cannot report it now.
func (s *stage) health(id string) event.Health {
	h, _ := s.admin.Health(s.ctx, id)
	return h
}

// checkLogs finds a node that has run out of files, or has stepped aside, however briefly. Only the benchmark counts the reasons that a very busy
// machine causes too.
func (s *stage) checkLogs() {
	starved := regexp.MustCompile(`cannot write to the log|cannot reach another node|its disk (has stalled|is slow)`)
	for line := range strings.Lines(s.logs()) {
		excused := !*full && starved.MatchString(line)
		if strings.Contains(line, "too many open files") {
			s.t.Errorf("a node ran out of files: %s", line)
		}
		if strings.Contains(line, "this node is unfit") && !excused {
			s.t.Errorf("a node stepped aside: %s", line)
		}
	}
}

func (s *stage) logs() string {
	var all strings.Builder
	for _, n := range s.nodes {
		log, err := n.Log()
		s.must(err)
		all.WriteString(log)
	}
	return all.String()
}

// call sends a request as the admin.
func (s *stage) call(method, path string, in, out any) {
	s.t.Helper()
	s.must(s.admin.Call(s.ctx, method, path, in, out))
}

// forEach calls do concurrently for each number below count.
func (s *stage) forEach(count int, do func(i int) error) {
	s.t.Helper()
	var group errgroup.Group
	group.SetLimit(16)
	for i := range count {
		group.Go(func() error { return do(i) })
	}
	s.must(group.Wait())
}

func (s *stage) await(description string, done func() bool) {
	s.t.Helper()
	testkit.EventuallyWithin(s.t, patience, description, func() (string, bool) {
		return fmt.Sprintf("%d of the strangers' deliveries have arrived", s.sent.Load()), done()
	})
}

func (s *stage) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

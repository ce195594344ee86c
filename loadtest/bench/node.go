package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

type bench struct {
	binary string
	flags  []string // extra flags for nodes
	env    []string // extra environment for nodes: NAME=value

	before   string  // an earlier binary to compare with
	weddings int     // how many weddings to store
	rooms    int     // how many channels edge-rooms opens
	size     float64 // the factor for the size and the load of season and roles
	quiet    quietSize
	noShares bool // binary has no limits per owner
}

// node is a wedsync process under measurement.
type node struct {
	*nodeproc.Node
	api   *nodeproc.Client
	dir   string
	flags []string
	up    time.Duration // from its start until it was ready
}

// start starts a node with an empty store and without ClickHouse, and waits until it is ready.
func (b *bench) start(ctx context.Context, more ...string) (*node, error) {
	n, err := b.launch(more...)
	if err != nil {
		return nil, err
	}
	if err := n.await(ctx); err != nil {
		return nil, errors.Join(err, n.stop(ctx))
	}
	return n, nil
}

// onNode returns a measurement that runs on a new node.
func onNode(measure func(context.Context, *node) ([]row, error)) func(context.Context, *bench) ([]row, error) {
	return func(ctx context.Context, b *bench) ([]row, error) {
		n, err := b.start(ctx)
		if err != nil {
			return nil, err
		}
		defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
		return measure(ctx, n)
	}
}

// launch starts a node without waiting for it to be ready.
func (b *bench) launch(more ...string) (_ *node, err error) {
	n := &node{}
	if n.dir, err = os.MkdirTemp("", "wedsync-bench-*"); err != nil {
		return nil, err
	}
	n.flags = append([]string{"--clickhouse", "off", "--log-level", "error", "--insecure", "--set", "delivery.allowPrivate=127.0.0.0/8"}, slices.Concat(b.flags, more)...)
	if n.Node, err = nodeproc.Start(nodeproc.Config{Binary: b.binary, Dir: n.dir, Flags: n.flags, Env: b.env, Stderr: os.Stderr}); err != nil {
		return nil, errors.Join(err, os.RemoveAll(n.dir))
	}
	return n, nil
}

// restart starts a stopped node again, with the same address and data.
func (n *node) restart(ctx context.Context, b *bench) error {
	var err error
	if n.Node, err = nodeproc.Start(nodeproc.Config{Binary: b.binary, Dir: n.dir, Addr: n.address(), Flags: n.flags, Env: b.env, Stderr: os.Stderr}); err != nil {
		return err
	}
	return n.await(ctx)
}

// await waits until the node is ready.
func (n *node) await(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	err := n.Ready(limited)
	if err == nil {
		n.up = time.Since(n.Started())
		n.api, err = n.Client()
	}
	return err
}

// stop stops the node and removes its data.
func (n *node) stop(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return errors.Join(n.Stop(limited), os.RemoveAll(n.dir))
}

const signing = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

// connect adds an integration that delivers to address. It belongs to the supplier with the same ID.
func (n *node) connect(ctx context.Context, id, address string) error {
	return n.api.Connect(ctx, event.Integration{
		ID: id, Vendor: "studiocloud", Owner: map[string]string{"supplierId": id}, Settings: json.RawMessage(fmt.Sprintf(`{"url":%q}`, address)),
	}, secrets())
}

// connectMany adds count integrations, named s0, s1 and so on.
func (n *node) connectMany(ctx context.Context, count int, address string) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(32)
	for i := range count {
		g.Go(func() error { return n.connect(ctx, "s"+strconv.Itoa(i), address) })
	}
	return g.Wait()
}

func secrets() event.Secrets {
	secret := event.SecretOf(signing)
	return event.Secrets{"signing": {secret}, "webhook": {secret}}
}

func (n *node) mapAll(ctx context.Context) error {
	return n.api.Map(ctx, event.Mapping{
		ID: "all", Pattern: "supplier:dashboard:{supplierId}:**", Targets: []event.Target{{Category: event.PhotographyCRM}},
	})
}

const notes = "Grandmother Odile needs step-free access. The ceremony begins an hour later, since the registrar is held up. " +
	"Portraits move to the rose garden and are taken before it, at three. Dinner stays at seven; please tell the kitchen and the band. " +
	"Call Jonas if anything is uncertain."

// eventBody is an event whose payload has about 512 bytes and states no facts. Each channel has its own couple.
func eventBody(channel, id string) string {
	return messageBody(id, fmt.Sprintf("cpl_%08x", crc32.ChecksumIEEE([]byte(channel))))
}

// messageBody is like eventBody, for the given couple.
func messageBody(id, couple string) string {
	return fmt.Sprintf(`{"id":%q,"type":"client.message","payload":{"coupleId":%q,"from":"Amélie & Jonas",`+
		`"subject":"Château de Vaux, Orangerie","sentAt":"2027-06-19T16:00:00+02:00","inReplyToMessageSentAt":"2027-06-19T15:00:00+02:00",`+
		`"readers":140,"language":"en-GB","text":"`+notes+`"}}`, id, couple)
}

// publish appends an event for a supplier.
func (n *node) publish(ctx context.Context, supplier, lane, id string) error {
	return n.api.Publish(ctx, "supplier:dashboard:"+supplier+":"+lane, []byte(eventBody(supplier+":"+lane, id)))
}

// address is where the node listens: host and port.
func (n *node) address() string { return strings.TrimPrefix(n.URL(), "http://") }

// rss is the node's resident memory in MB.
func (n *node) rss() (float64, error) { return rssOf(n.PID()) }

func rssOf(pid int) (float64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, "VmRSS:"); ok {
			kb, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "kB")), 64)
			return kb / 1024, err
		}
	}
	return 0, errors.New("no VmRSS")
}

// cpu returns the CPU time that the node has used, with a resolution of 10 ms.
func (n *node) cpu() (time.Duration, error) { return cpuOf(n.PID()) }

func cpuOf(pid int) (time.Duration, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	var ticks int64
	for _, f := range fields[11:13] {
		t, err := strconv.ParseInt(f, 10, 64)
		if err != nil {
			return 0, err
		}
		ticks += t
	}
	return time.Duration(ticks) * 10 * time.Millisecond, nil
}

// ownCPU returns the CPU time of this process, which runs the load and the vendor.
func ownCPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

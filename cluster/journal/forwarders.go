package journal

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/journal/internal/cores"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/stream"
)

// This file forwards the former names of code that has moved to the internal packages. Delete it when no caller
// is left.

var (
	channelOfEvent = evsubject.Channel
	eventsSubject  = evsubject.Filter
)

const (
	markerFile = datadir.MarkerFile
	logDir     = datadir.LogDir
	beginWork  = datadir.BeginWork
	finishWork = datadir.FinishWork
)

type (
	directory struct {
		*datadir.Dir
		path string
	}
	disk struct {
		*datadir.Disk
		reserve int64
	}
)

func forwardDir(d *datadir.Dir) *directory { return &directory{d, d.Path} }
func forwardDisk(d *datadir.Disk) *disk    { return &disk{d, d.Reserve} }
func (d *directory) write(m marker) error  { return d.Replace(datadir.MarkerFile, m.encode) }
func (d *directory) replace(name string, write func(io.Writer) error) error {
	return d.Replace(name, write)
}
func (d *disk) available() int64              { return d.Available() }
func (d *disk) check(p datadir.Purpose) error { return d.Check(p) }

func (d *disk) Check(p datadir.Purpose) error {
	if d == nil {
		return nil
	}
	return d.Disk.Check(p)
}

const (
	minLag = jsclient.MinLag
)

var (
	wait          = jsclient.Pause
	from          = jsclient.From
	sequences     = jsclient.Sequences
	isFlowControl = jsclient.IsFlowControl
)

type (
	stored   = jsclient.Message
	position struct{ seq, pending uint64 }
	visitor  = func(*jetstream.RawStreamMsg)
)

type forwarders struct {
	resumed, elected *signal.Signal
	resumes          *atomic.Uint64
	leading          *sync.WaitGroup
	acked            *hubForwarder
	live             *hubForwarder
	recent, known    cacheForwarder
	moves            map[string]*atomic.Uint64
}

func (j *Journal) forwardBefore() {
	j.leading, j.recent, j.known = &j.background, cacheForwarder{j}, cacheForwarder{j}
	j.resumed, j.elected, j.resumes = &j.jet.Resumed, &j.jet.Elected, &j.jet.Resumes
}

func (j *Journal) forwardAfter() {
	j.jet.Moves, j.live = j.moves, &hubForwarder{j}
}

func (j *Journal) replicated() bool { return j.jet.Replicated() }

func (j *Journal) info(ctx context.Context, name string, subjects ...jetstream.StreamInfoOpt) (*jetstream.StreamInfo, error) {
	return j.jet.Info(ctx, name, subjects...)
}

func (j *Journal) count(ctx context.Context, name, subject string) (n, first, last uint64, err error) {
	return j.jet.Count(ctx, name, subject)
}

func (j *Journal) since(ctx context.Context, name, subject string, at time.Time) (uint64, error) {
	return j.jet.Since(ctx, name, subject, at)
}

func (j *Journal) newest(ctx context.Context, name, subject string) (uint64, error) {
	return j.jet.Newest(ctx, name, subject)
}

func (j *Journal) getFromLeader(ctx context.Context, name, which string) (stored, error) {
	return j.jet.GetFromLeader(ctx, name, which)
}

func (j *Journal) scan(ctx context.Context, name, subject string, after uint64, limit int, fn visitor) error {
	return j.jet.Scan(ctx, name, subject, after, limit, fn)
}

func (j *Journal) scanHere(ctx context.Context, name, subject string, after uint64, limit int, fn visitor) (int, uint64, error) {
	return j.jet.ScanReplica(ctx, name, subject, after, limit, fn)
}

func (j *Journal) scanLeader(ctx context.Context, name, subject string, after uint64, limit int, fn visitor) error {
	return j.jet.ScanLeader(ctx, name, subject, after, limit, fn)
}

func (j *Journal) page(ctx context.Context, name, subject string, after uint64, limit int, fn visitor) (int, position, error) {
	n, end, err := j.jet.Page(ctx, name, subject, after, limit, fn)
	return n, position{end.Seq, end.Pending}, err
}

type consumer struct {
	real               *jsclient.Consumer
	over               bool
	pending, delivered uint64
	lost               time.Time
}

func (j *Journal) consume(ctx context.Context, stream, filter string, policy map[string]any, receive func(string) (*nats.Subscription, error)) (*consumer, error) {
	c, err := j.jet.Consume(ctx, stream, filter, policy, receive)
	if err != nil {
		return nil, err
	}
	return &consumer{real: c, pending: c.Pending, lost: c.Deadline}, nil
}

func (c *consumer) close()      { c.real.Close() }
func (c *consumer) stale() bool { return c.real.Stale() }

func (c *consumer) take(m *nats.Msg) bool {
	ok := c.real.Take(m)
	c.over, c.delivered, c.lost = c.real.Over, c.real.Delivered, c.real.Deadline
	return ok
}

type (
	latest         = cacheReader
	hubForwarder   struct{ j *Journal }
	cacheForwarder struct{ j *Journal }
)

func newAcknowledged(j *Journal) *hubForwarder                                 { return &hubForwarder{j} }
func newRepublished(*nats.Conn, *stream.Retrier, zerolog.Logger) *hubForwarder { return nil }
func (h *hubForwarder) stored(m *nats.Msg, at stream.Ack)                      { h.j.follower.Acknowledged(m, at) }
func (h *hubForwarder) missed() uint64                                         { return h.j.hub.Dropped() }
func (cacheForwarder) stored(*nats.Msg, stream.Ack)                            {}
func (c cacheForwarder) follow(shard int) *latest                              { return c.j.readCache(shard) }
func (c cacheForwarder) expect(ev *event.Event, data []byte) func() {
	return c.j.follower.Cache.Expect(ev, data)
}
func (j *Journal) appended(ctx context.Context, id string) (uint64, error) {
	return j.follower.Lookup(ctx, id)
}

const globalAccount = cores.Account

func (j *Journal) serveProbes() error { return nil }

type authenticator struct{ server *server.Server }

func (a *authenticator) Check(c server.ClientAuthentication) bool {
	return (&natsserver.Authenticator{Server: a.server}).Check(c)
}

func (c *Cluster) clustered(opts *server.Options, auth *authenticator) error {
	err := c.network().Apply(opts, nil)
	opts.CustomClientAuthentication = auth
	return err
}

type serverLog struct {
	natsserver.Log
	log zerolog.Logger
}

func (l *serverLog) Warnf(format string, v ...any) {
	(&natsserver.Log{Logger: l.log}).Warnf(format, v...)
}
func (l *serverLog) Errorf(format string, v ...any) {
	(&natsserver.Log{Logger: l.log}).Errorf(format, v...)
}
func (l *serverLog) reason() string { return l.Fatal() }

func (j *Journal) readKnown(context.Context) error { return nil }
func (j *Journal) saveKnown(_ any, upTo uint64) error {
	return j.follower.SaveIndex(context.Background(), upTo)
}

func (c cacheForwarder) all() (any, uint64) {
	_, last, _ := c.j.jet.Bounds(context.Background(), streamEvents)
	return nil, last
}

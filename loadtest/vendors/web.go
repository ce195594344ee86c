package vendors

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/actors/event"
)

// maxCallBytes limits the size of a request body.
const maxCallBytes = 1 << 20

// web is the HTTP server that every simulator embeds. It applies faults, records receipts and serves /_sim/.
type web struct {
	*receipts
	name   string
	cfg    Config
	url    string
	faults *Faults
	mux    *http.ServeMux
	server *http.Server
	client *http.Client

	life    context.Context // done when the simulator is closing; the contexts of requests derive from it
	end     context.CancelFunc
	mu      sync.Mutex
	running sync.WaitGroup // servers and requests; incremented under mu, and only until life is done
}

// reply is a vendor's response.
type reply struct {
	status int
	header http.Header
	body   []byte
	taken  bool
}

// endpoint defines how a vendor handles requests to one path.
type endpoint struct {
	// read sets the receipt's ID, EventID and EventType if the request has them.
	read func(h http.Header, r *Receipt)
	// take validates the request and returns the response.
	take func(req *http.Request, body []byte) reply
	// fail returns the vendor's error response. Either status or code may be zero, to use a default.
	fail func(status int, code string) reply
	// later reports by webhook that an accepted message failed with code. It is nil if the vendor cannot do that.
	later func(ctx context.Context, to string, body []byte, code string) error
	// probe marks read-only requests, which are not counted.
	probe bool
}

// newWeb returns a server without routes, which does not listen yet.
func newWeb(name string, cfg Config) *web {
	cfg = cfg.WithDefaults()
	s := &web{
		receipts: &receipts{cfg: cfg, taken: map[string]int{}}, name: name, cfg: cfg, faults: &Faults{}, mux: http.NewServeMux(),
		client: &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 16}},
	}
	s.life, s.end = context.WithCancel(context.Background())
	s.server = &http.Server{Handler: s.mux, ReadHeaderTimeout: 10 * time.Second, BaseContext: func(net.Listener) context.Context { return s.life }}
	return s
}

// route serves a path of the vendor's API.
func (s *web) route(pattern string, t endpoint) { s.mux.HandleFunc(pattern, s.handle(t)) }

// direct serves a path that has neither faults nor receipts.
func (s *web) direct(pattern string, take func(*http.Request) reply) {
	s.mux.HandleFunc(pattern, func(w http.ResponseWriter, req *http.Request) { write(w, take(req)) })
}

// listen starts the simulator v, which embeds s, and returns it.
func listen[V Vendor](ctx context.Context, s *web, v V) (none V, err error) {
	if err := s.cfg.Validate(); err != nil {
		return none, err
	}
	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(s.cfg.Host, strconv.Itoa(s.cfg.Port)))
	if err != nil {
		return none, fmt.Errorf("start the %s simulator: %w", s.name, err)
	}
	s.url = "http://" + ln.Addr().String()
	control(s, v)
	s.serve(func() error { return s.server.Serve(ln) })
	return v, nil
}

// serve runs a server until it is closed.
func (s *web) serve(run func() error) {
	s.running.Go(func() {
		if err := run(); s.life.Err() == nil {
			s.cfg.Logger.Error().Err(err).Str("vendor", s.name).Msg("the simulator's server stopped unexpectedly")
		}
	})
}

// enter registers a request in progress, which must then call running.Done. It returns false if the simulator is closing.
func (s *web) enter() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.life.Err() == nil {
		s.running.Add(1)
	}
	return s.life.Err() == nil
}

// Name returns the vendor's adapter ID.
func (s *web) Name() string { return s.name }

// URL returns the simulator's HTTP address.
func (s *web) URL() string { return s.url }

// Faults returns the simulator's faults, which the caller can add to and clear.
func (s *web) Faults() *Faults { return s.faults }

// Close stops the simulator, releases hanging requests, and waits for its goroutines.
func (s *web) Close() error {
	s.shut()
	err := s.server.Close()
	s.client.CloseIdleConnections()
	s.running.Wait()
	return err
}

// shut marks the simulator as closing and releases hanging requests.
func (s *web) shut() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.end()
}

// handle returns the handler of an endpoint, which applies faults and records receipts.
func (s *web) handle(t endpoint) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		if !s.enter() {
			return
		}
		defer s.running.Done()
		body, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxCallBytes))
		if err != nil {
			w.WriteHeader(http.StatusRequestEntityTooLarge)
			return
		}
		r := &Receipt{At: s.cfg.Now(), Vendor: s.name, Body: body, Query: req.URL.RawQuery, Header: req.Header}
		if t.read != nil {
			t.read(req.Header, r)
		}
		delay, end := s.faults.pick(r, stageData, t.probe)
		answer, lost := reply{}, true
		if pause(req.Context(), delay) {
			answer, lost = s.answer(req, body, t, end)
		}
		r.Status, r.Taken = answer.status, answer.taken
		if lost {
			r.Status = 0
		}
		if !t.probe {
			s.add(r)
		}
		if lost {
			reset(w)
			return
		}
		w.Header().Set("Date", s.cfg.Now().UTC().Format(http.TimeFormat))
		write(w, answer)
		if end != nil && end.LaterTo != "" && answer.taken {
			s.afterwards(func(ctx context.Context) error { return t.later(ctx, end.LaterTo, body, end.Code) })
		}
	}
}

// afterwards calls run in the background, with a context that is cancelled when the simulator closes.
func (s *web) afterwards(run func(context.Context) error) {
	s.running.Go(func() {
		if err := run(s.life); err != nil {
			s.cfg.Logger.Error().Err(err).Str("vendor", s.name).Msg("could not send the webhook that reports a failed message")
		}
	})
}

// answer handles the request, applying the fault end if it is not nil. lost reports that the connection must be
// broken instead of responding.
func (s *web) answer(req *http.Request, body []byte, t endpoint, end *activeFault) (answer reply, lost bool) {
	switch {
	case end == nil, end.Hang && await(req.Context(), end.removed):
		return t.take(req, body), false
	case end.Hang, end.Reset:
		return reply{}, true
	case end.LaterTo != "" && t.later != nil:
		return t.take(req, body), false
	case end.LoseAnswer:
		return t.take(req, body), true
	}
	answer = t.fail(end.Status, end.Code)
	if end.RetryAfter > 0 {
		answer = answer.retryAfter(time.Duration(end.RetryAfter))
	}
	return answer, false
}

func write(w http.ResponseWriter, r reply) {
	maps.Copy(w.Header(), r.header)
	w.WriteHeader(r.status)
	_, _ = w.Write(r.body) // the client may have disconnected
}

// reset breaks the connection with a TCP reset, as a crashing server does.
func reset(w http.ResponseWriter) {
	if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
		breakOff(conn)
	}
}

func breakOff(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
	_ = conn.Close()
}

// request sends a webhook once.
func (s *web) request(ctx context.Context, method, to string, header http.Header, body []byte) (Sent, error) {
	req, err := http.NewRequestWithContext(ctx, method, to, bytes.NewReader(body))
	if err != nil {
		return Sent{}, fmt.Errorf("%s: send a webhook: %w", s.name, err)
	}
	req.Header = header
	resp, err := s.client.Do(req)
	if err != nil {
		return Sent{}, fmt.Errorf("%s: send a webhook: %w", s.name, err)
	}
	defer func() { _ = resp.Body.Close() }()
	answer, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	if err != nil {
		return Sent{}, fmt.Errorf("%s: read the response to a webhook: %w", s.name, err)
	}
	return Sent{Status: resp.StatusCode, Header: resp.Header, Body: answer}, nil
}

// sendSigned posts a webhook, twice if the Duplicate fault is set. sign returns the headers for one attempt, and
// must append wrong to its key.
func (s *web) sendSigned(ctx context.Context, to, id string, body []byte, sign func(at time.Time, wrong string) http.Header) ([]Sent, error) {
	fault := s.faults.webhooks()
	tries, wrong := 1, ""
	if fault.Duplicate {
		tries = 2
	}
	if fault.WrongSignature {
		wrong = "x"
	}
	var all []Sent
	for range tries {
		header := sign(s.cfg.Now().Add(-time.Duration(fault.Age)), wrong)
		header.Set("Content-Type", cmp.Or(header.Get("Content-Type"), "application/json"))
		sent, err := s.request(ctx, http.MethodPost, to, header, body)
		if err != nil {
			return all, err
		}
		sent.ID = id
		all = append(all, sent)
	}
	return all, nil
}

// jsonReply returns a response with v as its JSON body.
func jsonReply(status int, v any) reply {
	body, _ := json.Marshal(v) // it has only constants and what was decoded from JSON
	return reply{status: status, header: http.Header{"Content-Type": {"application/json"}}, body: body}
}

func textReply(status int, media, text string) reply {
	return reply{status: status, header: http.Header{"Content-Type": {media}}, body: []byte(text)}
}

// errorReply returns an error in the form of OAuth 2.0 (RFC 6749, section 5.2).
func errorReply(status int, code string) reply {
	return jsonReply(status, map[string]string{"error": code})
}

// takenReply is like jsonReply, for a request that the vendor has accepted.
func takenReply(status int, v any) reply {
	r := jsonReply(status, v)
	r.taken = true
	return r
}

// retryAfter returns the response with a Retry-After header.
func (r reply) retryAfter(d time.Duration) reply {
	r.header.Set("Retry-After", strconv.Itoa(int((d+time.Second-1)/time.Second)))
	return r
}

// hexMAC returns the HMAC-SHA256 of a text in hexadecimal.
func hexMAC(key, text string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil))
}

// randomHex returns 32 random hexadecimal digits.
func randomHex() string { return strings.ReplaceAll(uuid.New().String(), "-", "") }

// integrationOf builds an integration for this simulator.
func (s *web) integrationOf(id, name string, category event.Category, settings map[string]any) event.Integration {
	raw, _ := json.Marshal(settings) // they are strings and numbers
	return event.Integration{
		V: event.Version, ID: id, Name: name + " (simulator)", Vendor: s.name, Category: category, Settings: raw,
		Unencrypted: !strings.HasPrefix(s.url, "http://127."), // the simulators have no TLS
	}
}

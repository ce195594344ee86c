package node_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/imaptest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// mailroom is a node whose account "mail" has an ordinary mailbox, and neither a webhook nor a channel.
type mailroom struct {
	agency
	provider *imaptest.Provider
	wire     *wiretap
	sent     map[string]vendors.Receipt // by supplier
	markers  int
}

func openMailroom(t *testing.T) *mailroom {
	t.Helper()
	m := &mailroom{provider: imaptest.StartProvider(t), sent: map[string]vendors.Receipt{}}
	m.wire = tap(t, m.provider.Server)
	n := testnode.Start(t, testnode.RealTime("the IMAP server dates mail by the real time, and Settle does not wait for its reader"), func(c *node.Config) {
		c.Log.Shards, c.API.Key = 1, event.SecretOf(agencyKey)
		c.Portal.URL = "https://sync.test"
	})
	m.agency = agency{&office{Node: n, t: t, start: n.Now()}, agencyKey}
	m.setAccount("imap_host", "")
	m.call("PATCH /api/settings", `{"accounts":["mail"]}`)
	m.call("PATCH /api/weddings/w1", `{"couple":"Noor & Kim","start":%q}`, m.day(5))
	return m
}

// setAccount stores the account with some other settings, given as pairs.
func (m *mailroom) setAccount(changed ...string) {
	m.t.Helper()
	settings := m.provider.Settings()
	settings["imap_port"] = m.wire.port
	for pair := range slices.Chunk(changed, 2) {
		settings[pair[0]] = pair[1]
	}
	text, _ := json.Marshal(settings)
	m.call("PUT /api/integrations/mail", `{"vendor":"email","everybody":true,"settings":%s}`, text)
	m.call("PUT /api/integrations/mail/secrets", `{"password":%q,"imap_password":""}`, m.provider.Password)
}

// hire adds suppliers, and waits for the mail to each.
func (m *mailroom) hire(ids ...string) {
	m.t.Helper()
	for _, id := range ids {
		m.call("PUT /api/weddings/w1/participants/"+id, `{"name":%q,"email":"%[1]s@suppliers.test"}`, id)
	}
	for _, id := range ids {
		m.awaitRow(id, inState(tracking.Delivered))
		m.sent[id], _ = m.provider.SentTo(id + "@suppliers.test")
	}
}

// settle returns after a read of every folder that began after the call. It needs the supplier "marker".
func (m *mailroom) settle() {
	m.t.Helper()
	for range 2 { // the first may end a read that has already begun
		m.markers++
		text := fmt.Sprint("Marker number ", m.markers)
		m.provider.Put(imaptest.Inbox, imaptest.Reply(m.sent["marker"], text))
		m.awaitRow("marker", func(r messaging.Row) bool {
			return slices.ContainsFunc(r.Remarks, func(r answers.Remark) bool { return r.Text == text })
		})
	}
}

// interrupt stops the reader until the next setAccount, and pretends that it has last read the mailbox some time ago.
func (m *mailroom) interrupt(ago time.Duration) {
	m.t.Helper()
	m.call("PUT /api/integrations/mail/secrets", `{"imap_password":"changed"}`)
	m.awaitUnheard(readiness.UnheardRefused)
	seen, err := m.Journal.KV(m.t.Context(), "seen")
	m.must(err)
	stored, err := seen.Get(m.t.Context(), "mailbox.mail")
	m.must(err)
	var state map[string]any
	m.must(json.Unmarshal(stored.Data, &state))
	state["readAt"] = time.Now().Add(-ago)
	state["refusal"].(map[string]any)["count"] = 0 // which leaves only its wait
	data, _ := json.Marshal(state)
	_, err = seen.Put(m.t.Context(), stored.Key, data)
	m.must(err)
}

func (m *mailroom) wantRemarks(id string, want ...string) {
	m.t.Helper()
	var got []string
	for _, r := range m.row(id).Remarks {
		got = append(got, r.Text)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		m.t.Errorf("%s has the remarks %q, want %q", id, got, want)
	}
}

// awaitUnheard waits until the settings and preflight have a kind of problem with replies, or none.
func (m *mailroom) awaitUnheard(kind string) readiness.Unheard {
	m.t.Helper()
	return testkit.Eventually(m.t, "the problem "+kind, func() (readiness.Unheard, bool) {
		var settings, preflight struct{ Unheard readiness.Unheard }
		for path, into := range map[string]any{"settings": &settings, "preflight": &preflight} {
			_, text := m.try("GET /api/"+path, "")
			m.must(json.Unmarshal([]byte(text), into))
		}
		return settings.Unheard, settings.Unheard.Kind == kind && settings == preflight
	})
}

func (m *mailroom) wantTest(result string) {
	m.t.Helper()
	if got := m.call("POST /api/integrations/mail/test-mailbox", "").text; !strings.Contains(got, `"result":"`+result+`"`) {
		m.t.Fatalf("the test gave %s, want %s", got, result)
	}
}

// wiretap is a proxy that records what passes between the node and the IMAP server.
type wiretap struct {
	port                int
	commands, responses record
	fault               atomic.Pointer[fault]
}

// A fault returns the response that replaces the server's, or "". It gets a command and the open folder.
type fault func(folder, command string) string

// hangUp is the response that ends the connection.
const hangUp = "BYE"

func (w *wiretap) inject(f fault) { w.fault.Store(&f) }

func (w *wiretap) passCommands(upstream, client net.Conn) {
	defer func() { _, _ = upstream.Close(), client.Close() }()
	var folder string
	for lines := bufio.NewScanner(io.TeeReader(client, &w.commands)); lines.Scan(); {
		tag, command, _ := strings.Cut(lines.Text(), " ")
		if name, ok := strings.CutPrefix(command, "EXAMINE "); ok {
			folder = strings.Trim(name, `"`)
		}
		switch response := (*w.fault.Load())(folder, command); response {
		case hangUp:
			return
		case "":
			_, _ = io.WriteString(upstream, lines.Text()+"\r\n")
		default:
			_, _ = io.WriteString(client, tag+" "+response+"\r\n")
		}
	}
}

func noFault(_, _ string) string { return "" }

type record struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (r *record) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.Write(p)
}

func (r *record) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.String()
}

func tap(t *testing.T, server *imaptest.Server) *wiretap {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &wiretap{port: ln.Addr().(*net.TCPAddr).Port}
	w.inject(noFault)
	var running sync.WaitGroup
	pass := func(to, from net.Conn, seen *record) {
		_, _ = io.Copy(to, io.TeeReader(from, seen))
		_, _ = to.Close(), from.Close()
	}
	running.Go(func() {
		for client, err := ln.Accept(); err == nil; client, err = ln.Accept() {
			upstream, err := net.Dial("tcp", net.JoinHostPort(server.Host, fmt.Sprint(server.Port)))
			if err != nil {
				t.Error(err)
				return
			}
			running.Go(func() { w.passCommands(upstream, client) })
			running.Go(func() { pass(client, upstream, &w.responses) })
		}
	})
	t.Cleanup(func() {
		_ = ln.Close()
		running.Wait()
	})
	return w
}

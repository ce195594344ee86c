package main

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// bareFlag runs this program as the bare server, the baseline that a node is compared with.
const bareFlag = "-bare-server"

// bare starts the baseline server. It accepts events over HTTP, responds once they are in a log file, and posts each
// to a vendor with a signature. It provides neither ordering nor retries. If synced is true, it syncs its log before it
// responds, like a node with the default settings.
func (b *bench) bare(synced bool) *side {
	v := b.startVendor()
	cmd := exec.CommandContext(b.Ctx, must.Get(os.Executable()), bareFlag, v.url, b.tempDir(), strconv.FormatBool(synced))
	cmd.Stderr = os.Stderr
	out := must.Get(cmd.StdoutPipe())
	server := must.Get(nodeproc.StartProcess(cmd))
	b.Cleanup(server.Kill)
	t := target{pid: server.PID(), key: "none", body: eventBody}
	must.Get(fmt.Fscanln(out, &t.addr))
	return &side{[]target{t}, v}
}

// serveBareIfAsked runs the bare server if the arguments ask for it. It then does not return, and any failure ends the process.
func serveBareIfAsked() {
	if len(os.Args) != 5 || os.Args[1] != bareFlag {
		return
	}
	vendor, dir, synced := os.Args[2], os.Args[3], os.Args[4] == "true"
	log := &bareLog{file: must.Get(os.Create(dir + "/log")), synced: synced, more: make(chan struct{}, 1)}
	go log.write()
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 1000}}
	calls := make(chan bareEvent, 100_000)
	for range 100 {
		go func() {
			for p := range calls {
				if err := callVendor(client, vendor, p); err != nil {
					fmt.Fprintln(os.Stderr, "bare server:", err)
				}
			}
		}()
	}
	listener := must.Get(net.Listen("tcp", "127.0.0.1:0")) //nolint:noctx // loopback
	fmt.Println(listener.Addr())                           //nolint:forbidigo // the parent reads it
	must.Do(http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var p bareEvent
		body, err := io.ReadAll(r.Body)
		if err != nil || json.Unmarshal(body, &p) != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		log.append(body)
		w.WriteHeader(http.StatusAccepted)
		for range max(len(p.Channels), 1) {
			calls <- p
		}
	})))
}

// bareEvent is an event that the bare server has received.
type bareEvent struct {
	ID       string          `json:"id"`
	Channels []string        `json:"channels"` // it makes a call for each, or one if there are none
	Payload  json.RawMessage `json:"payload"`
}

func callVendor(client *http.Client, url string, p bareEvent) error {
	req := must.Get(http.NewRequest(http.MethodPost, url, bytes.NewReader(p.Payload))) //nolint:noctx // it lives as long as the process
	mac := hmac.New(sha256.New, []byte(signing))
	fmt.Fprintf(mac, "%s.%d.%s", p.ID, time.Now().Unix(), p.Payload)
	req.Header = http.Header{"Webhook-Signature": {"v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))}, "Wedsync-Event-Id": {p.ID}}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return errors.Join(err, resp.Body.Close())
}

// bareLog is an append-only file with group commit: concurrent appends share one write and, if synced is set, one
// fsync.
type bareLog struct {
	file   *os.File
	synced bool
	more   chan struct{}
	mu     sync.Mutex
	buf    []byte
	done   chan struct{}
}

func (l *bareLog) append(body []byte) {
	l.mu.Lock()
	l.buf = append(append(l.buf, body...), '\n')
	if l.done == nil {
		l.done = make(chan struct{})
	}
	done := l.done
	l.mu.Unlock()
	select {
	case l.more <- struct{}{}:
	default:
	}
	<-done
}

func (l *bareLog) write() {
	for range l.more {
		l.mu.Lock()
		buf, done := l.buf, l.done
		l.buf, l.done = nil, nil
		l.mu.Unlock()
		if done == nil {
			continue
		}
		must.Get(l.file.Write(buf))
		if l.synced {
			must.Do(l.file.Sync())
		}
		close(done)
	}
}

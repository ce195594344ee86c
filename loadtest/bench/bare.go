package main

import (
	"bufio"
	"bytes"
	"context"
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
)

// bareFlag runs this program as the bare server, the baseline that a node is compared with.
const bareFlag = "-bare-server"

// bare is the baseline server's process. It accepts events over HTTP, responds once they are in a log file,
// and posts each to a vendor with a signature. It provides neither ordering nor retries.
type bare struct {
	cmd  *exec.Cmd
	addr string
	dir  string
}

var _ target = (*bare)(nil)

// startBare starts the bare server. If synced is true, the server syncs its log before it responds.
func startBare(ctx context.Context, vendor string, synced bool) (*bare, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "wedsync-bench-*")
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, self, bareFlag, vendor, dir, strconv.FormatBool(synced))
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	addr, err := bufio.NewReader(out).ReadString('\n')
	return &bare{cmd: cmd, addr: string(bytes.TrimSpace([]byte(addr))), dir: dir}, err
}

func (s *bare) publisher() (*publisher, error) { return dialPublisher(s.addr, "none") }
func (s *bare) cpu() (time.Duration, error)    { return cpuOf(s.cmd.Process.Pid) }
func (s *bare) rss() (float64, error)          { return rssOf(s.cmd.Process.Pid) }

func (s *bare) stop(context.Context) error {
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait() // it was killed
	return os.RemoveAll(s.dir)
}

// serveBare is the bare server's main function.
func serveBare(vendor, dir string, synced bool) error {
	file, err := os.Create(dir + "/log")
	if err != nil {
		return err
	}
	log := &bareLog{file: file, synced: synced, more: make(chan struct{}, 1)}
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
	listener, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // loopback
	if err != nil {
		return err
	}
	fmt.Println(listener.Addr()) //nolint:forbidigo // the parent reads it
	return http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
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
	}))
}

// bareEvent is an event that the bare server has received.
type bareEvent struct {
	ID       string          `json:"id"`
	Channels []string        `json:"channels"` // it makes a call for each, or one if there are none
	Payload  json.RawMessage `json:"payload"`
}

func callVendor(client *http.Client, url string, p bareEvent) error {
	req, err := http.NewRequest(http.MethodPost, url, bytes.NewReader(p.Payload)) //nolint:noctx // it lives as long as the process
	if err != nil {
		return err
	}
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
		if _, err := l.file.Write(buf); err != nil {
			panic(err)
		}
		if l.synced {
			if err := l.file.Sync(); err != nil {
				panic(err)
			}
		}
		close(done)
	}
}

package testnode

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/cookiejar"
	"time"
)

// settleEvery is the real time between two settlings while a request is open.
const settleEvery = 100 * time.Millisecond

// Do calls a function that sends requests or runs a command, and then settles. It also settles while the function runs,
// because a deletion or a merge waits for jobs, which run only then. The clock does not advance.
func (n *Node) Do(request func()) {
	n.tb.Helper()
	if !n.clock.Manual() {
		request()
		return
	}
	responded := make(chan struct{})
	settled := make(chan error)
	go func() { settled <- n.settleUntil(responded) }()
	defer func() { // request may end the test
		close(responded)
		if err := <-settled; err != nil {
			n.tb.Error(err)
		}
	}()
	request()
}

// settleUntil settles repeatedly until responded is closed, and once more after that.
func (n *Node) settleUntil(responded <-chan struct{}) error {
	for {
		select {
		case <-responded:
			return n.drive(n.clock.Settle)
		case <-time.After(settleEvery):
			if err := n.drive(n.clock.Settle); err != nil {
				return err
			}
		}
	}
}

// Client returns a client with its own cookies, which sends each request through [Node.Do]. It reads the whole response
// before it returns, so it cannot follow a stream.
func (n *Node) Client() *http.Client {
	jar, _ := cookiejar.New(nil) // never fails
	return &http.Client{Transport: settlingTransport{n}, Jar: jar}
}

type settlingTransport struct{ node *Node }

// RoundTrip implements http.RoundTripper.
func (s settlingTransport) RoundTrip(req *http.Request) (res *http.Response, err error) {
	var body []byte
	s.node.Do(func() {
		res, err = http.DefaultTransport.RoundTrip(req) //nolint:bodyclose // It is closed below.
		if err == nil {
			body, err = io.ReadAll(res.Body)
			err = errors.Join(err, res.Body.Close())
		}
	})
	if err != nil {
		return nil, err
	}
	res.Body = io.NopCloser(bytes.NewReader(body))
	return res, nil
}

package natsserver

import (
	"crypto/tls"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/cluster"
)

// slowConn is a connection that delays its writes.
type slowConn struct {
	net.Conn
	delay time.Duration
}

func (f slowConn) Write(p []byte) (int, error) {
	<-time.After(f.delay)
	return f.Conn.Write(p)
}

// When two distant nodes connect at the same time, one delays the other's handshake.
func TestRouteHandshakesAreStaggered(t *testing.T) {
	t.Parallel()
	ring, err := cluster.NewKeyring(nil, cluster.GenerateKey())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		from, to     string
		delay, waits time.Duration
	}{
		{"n2", "n1", 100 * time.Millisecond, staggerDelay(200 * time.Millisecond)},
		{"n1", "n2", 100 * time.Millisecond, 0},
		{"n2", "n1", time.Millisecond, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			here, there := net.Pipe()
			connected := make(chan error)
			go func() {
				connected <- tls.Client(slowConn{here, c.delay}, staggerRoutes(ring.TLS(c.from), c.from)).HandshakeContext(t.Context())
			}()
			begun := time.Now()
			if err := tls.Server(slowConn{there, c.delay}, staggerRoutes(ring.TLS(c.to), c.to)).HandshakeContext(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := <-connected; err != nil {
				t.Error(err)
			}
			if took := time.Since(begun) - 3*c.delay; took != c.waits {
				t.Errorf("%s, %v away, lets %s wait for %v, want %v", c.to, c.delay, c.from, took, c.waits)
			}
		})
	}
}

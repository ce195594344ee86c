package natsserver

import (
	"crypto/tls"
	"time"
)

// staggerRoutes does not delay nodes whose handshake is faster than nearby. NATS already adds up to 0.1 s of
// random delay to reconnects, which is enough for them.
const nearby = 20 * time.Millisecond

// staggerRoutes makes sure that one route survives when two nodes reconnect to each other.
//
// Both nodes dial at the same time, and each closes the duplicate route that it learns of last (addRoute in
// nats-server's route.go). With a 200 ms round trip, each closes a different one, so neither survives, and this
// can repeat for 10 s or more. A node therefore delays incoming handshakes from nodes with a greater name, which
// lets its own route complete first.
func staggerRoutes(c *tls.Config, node string) *tls.Config {
	routes := c.Clone()
	routes.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) { // called only on the accepting side
		begun, accepting := time.Now(), c.Clone()
		accepting.VerifyConnection = func(s tls.ConnectionState) error {
			if err := c.VerifyConnection(s); err != nil {
				return err
			}
			if away := time.Since(begun); away > nearby && s.PeerCertificates[0].Subject.CommonName > node {
				<-time.After(staggerDelay(away))
			}
			return nil
		}
		return accepting, nil
	}
	return routes
}

// staggerDelay returns how long to delay a handshake, given the round-trip time.
func staggerDelay(away time.Duration) time.Duration {
	return min(100*time.Millisecond+3*away, tlsTimeout/2)
}

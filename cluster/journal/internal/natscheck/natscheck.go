// Package natscheck finds out whether an external NATS server or cluster offers what the log needs. It uses only
// requests that an ordinary account may make, stores nothing, and starts no goroutines.
package natscheck

import (
	"fmt"

	"github.com/nats-io/nats.go"
)

// The oldest supported NATS version, which is the first with atomic batch publishing.
const (
	oldestMajor = 2
	oldestMinor = 12
)

// Problem is a requirement that NATS does not meet.
type Problem struct {
	What, Remedy string
	// Kind is the sentinel error for the problem, if one applies.
	Kind error
}

func (p Problem) String() string { return p.What + "; " + p.Remedy }

// TooOld reports whether a server's version is older than the log supports.
func TooOld(version string) bool {
	var major, minor int
	n, _ := fmt.Sscanf(version, "%d.%d", &major, &minor)
	older := major < oldestMajor || major == oldestMajor && minor < oldestMinor
	return n == 2 && older
}

// Versions checks the version of each server.
func Versions(servers []Server) (problems []Problem) {
	for _, s := range servers {
		if TooOld(s.Version) {
			problems = append(problems, Problem{
				What:   fmt.Sprintf("the NATS server %s has version %s", s.Name, s.Version),
				Remedy: fmt.Sprintf("use %d.%d or newer", oldestMajor, oldestMinor),
			})
		}
	}
	return problems
}

// Payload checks that the connected server accepts messages of the given size.
func Payload(nc *nats.Conn, size int64) []Problem {
	if nc.MaxPayload() >= size {
		return nil
	}
	return []Problem{{
		What:   fmt.Sprintf("max_payload is %d, but a dead letter can have %d bytes", nc.MaxPayload(), size),
		Remedy: fmt.Sprintf("set max_payload: %dMB on every server, and remove any lower limit from the account and the user", size>>20),
	}}
}

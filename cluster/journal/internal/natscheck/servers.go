package natscheck

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// CensusSubject reaches every server of the cluster. Each one responds with its name and version, and with the
// account's statistics (accPingReqSubj in nats-server's events.go).
const CensusSubject = "$SYS.REQ.ACCOUNT.PING.STATZ"

const censusRequest = `{"include_unused":true}`

// Census waits censusTimeout for the first response, and censusQuiet for each further one.
const (
	censusTimeout = 10 * time.Second
	censusQuiet   = 300 * time.Millisecond
)

// Server describes one NATS server.
type Server struct {
	Name      string `json:"name"`
	Version   string `json:"ver"`
	JetStream bool   `json:"jetstream"`
}

// Connected describes the server that nc is connected to. It leaves JetStream unset.
func Connected(nc *nats.Conn) Server {
	return Server{Name: nc.ConnectedServerName(), Version: nc.ConnectedServerVersion()}
}

// Census returns the servers that respond promptly, sorted by name. It returns none if the user may not ask.
func Census(nc *nats.Conn) (servers []Server) {
	before := nc.LastError()
	responses, stop, err := jsclient.Ask(nc, CensusSubject, []byte(censusRequest))
	if err != nil {
		return nil
	}
	defer stop()
	if nc.Flush() != nil || refusal(nc, before) != "" {
		return nil
	}
	for wait := censusTimeout; ; wait = censusQuiet {
		m, err := responses.NextMsg(wait)
		if err != nil {
			break
		}
		var response struct{ Server Server }
		if json.Unmarshal(m.Data, &response) == nil && response.Server.Name != "" {
			servers = append(servers, response.Server)
		}
	}
	slices.SortFunc(servers, func(a, b Server) int { return cmp.Compare(a.Name, b.Name) })
	return slices.Compact(servers)
}

// Count returns the number of servers that respond, including the connected one. It stops counting at limit, or when
// no other server responds within timeout.
func Count(nc *nats.Conn, limit int, timeout time.Duration) (n int) {
	responses, stop, err := jsclient.Ask(nc, CensusSubject, []byte(censusRequest))
	if err != nil {
		return 0
	}
	defer stop()
	for ; n < limit; n++ {
		if _, err := responses.NextMsg(timeout); err != nil {
			break
		}
	}
	return n
}

// Enough checks that there is a server for each replica.
func Enough(servers []Server, replicas int) []Problem {
	var names []string
	for _, s := range servers {
		if s.JetStream {
			names = append(names, s.Name)
		}
	}
	if len(names) >= replicas {
		return nil
	}
	return []Problem{{
		What:   fmt.Sprintf("%d replicas need %d servers with JetStream, but only %q responded", replicas, replicas, names),
		Remedy: "start or add servers, or lower log.replicas",
	}}
}

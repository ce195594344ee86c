package cores

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// replicaStateTimeout limits one poll of the servers, because a server that is down never responds.
const replicaStateTimeout = 2 * time.Second

// MissingReplicas describes a stream that has fewer complete replicas than the event log is configured for, or returns ""
// if there is none.
func (a *Admin) MissingReplicas(ctx context.Context) (string, error) {
	events, err := a.JS.Stream(ctx, a.Client.Main)
	if err != nil {
		return "", err
	}
	marks, err := a.lastSequences(ctx, a.Streams) // read first, so that an up-to-date replica has at least these
	if err != nil {
		return "", err
	}
	return a.behind(ctx, marks, events.CachedInfo().Config.Replicas)
}

// lastSequences returns the last sequence of each named stream.
func (a *Admin) lastSequences(ctx context.Context, names []string) (map[string]uint64, error) {
	last := map[string]uint64{}
	for _, name := range names {
		s, err := a.JS.Stream(ctx, name)
		if err != nil {
			return nil, err
		}
		last[name] = s.CachedInfo().State.LastSeq
	}
	return last, nil
}

// behind describes a stream of which fewer than the wanted replicas have reached its mark, or returns "" if there is none.
// It asks each server what it has stored. Raft's "current" flag is not enough: it means only that a replica knows what
// it still has to fetch.
func (a *Admin) behind(ctx context.Context, marks map[string]uint64, wanted int) (string, error) {
	nc, err := a.DialSystem()
	if err != nil {
		return "", err
	}
	defer nc.Close()
	body, _ := json.Marshal(server.JSzOptions{Account: Account, Streams: true}) // strings and booleans always encode
	answers, stop, err := jsclient.Ask(nc, "$SYS.REQ.SERVER.PING.JSZ", body)
	if err != nil {
		return "", err
	}
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, replicaStateTimeout)
	defer cancel()
	complete := map[string]int{} // replicas, by stream
	for range a.allCores() {
		m, err := answers.NextMsgWithContext(ctx)
		if ctx.Err() != nil {
			break
		}
		var answer struct{ Data server.JSInfo }
		if err == nil {
			err = json.Unmarshal(m.Data, &answer)
		}
		if err != nil {
			return "", err
		}
		for _, account := range answer.Data.AccountDetails {
			for _, s := range account.Streams {
				if s.State.LastSeq >= marks[s.Name] { // replicas are filled in order
					complete[s.Name]++
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(marks)) {
		if complete[name] < wanted {
			return fmt.Sprintf("only %d of %d replicas of %s are complete", complete[name], wanted, name), nil
		}
	}
	return "", nil
}

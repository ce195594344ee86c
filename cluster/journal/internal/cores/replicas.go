package cores

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

// replicaStateTimeout limits one poll of the servers, because a server that is down never responds.
const replicaStateTimeout = 2 * time.Second

// MissingReplicas describes a named stream that has too few complete replicas, or returns "" if there is none. It asks
// each server what it has stored. Raft's "current" flag is not enough: it means only that a replica knows what
// it still has to fetch.
func (a *Admin) MissingReplicas(ctx context.Context, names []string) (string, error) {
	nc, err := a.DialSystem()
	if err != nil {
		return "", err
	}
	defer nc.Close()
	last := map[string]uint64{} // read first, so that an up-to-date replica has at least these sequences
	for _, name := range names {
		s, err := a.JS.Stream(ctx, name)
		if err != nil {
			return "", err
		}
		last[name] = s.CachedInfo().State.LastSeq
	}
	states, err := a.statesOf(ctx, nc)
	if err != nil {
		return "", err
	}
	for _, name := range names {
		replicas := 0
		for _, server := range states {
			if has, ok := server[name]; ok && has.LastSeq >= last[name] { // replicas are filled in order
				replicas++
			}
		}
		if replicas < a.Replicas {
			return fmt.Sprintf("only %d of %d replicas of %s are complete", replicas, a.Replicas, name), nil
		}
	}
	return "", nil
}

// statesOf polls the servers for the state of their streams. It returns after Replicas responses or a
// timeout.
func (a *Admin) statesOf(ctx context.Context, nc *nats.Conn) ([]map[string]server.StreamState, error) {
	answers, err := nc.SubscribeSync(nc.NewInbox())
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(server.JSzOptions{Account: Account, Streams: true})
	if err != nil {
		return nil, err
	}
	if err := nc.PublishRequest("$SYS.REQ.SERVER.PING.JSZ", answers.Subject, body); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, replicaStateTimeout)
	defer cancel()
	var all []map[string]server.StreamState
	for len(all) < a.Replicas {
		m, err := answers.NextMsgWithContext(ctx)
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			return nil, err
		}
		var answer server.ServerAPIJszResponse
		if err := json.Unmarshal(m.Data, &answer); err != nil {
			return nil, err
		}
		has := map[string]server.StreamState{}
		if answer.Data != nil {
			for _, account := range answer.Data.AccountDetails {
				for _, s := range account.Streams {
					has[s.Name] = s.State
				}
			}
		}
		all = append(all, has)
	}
	return all, nil
}

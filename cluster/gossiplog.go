package cluster

import (
	"slices"
	"strings"
	"time"

	"github.com/rs/zerolog"
)

// gossipLog forwards memberlist's warnings and errors to zerolog. memberlist writes one line per message, with
// the level in brackets. Each level is rate limited, because a node with the wrong key retries indefinitely.
type gossipLog struct {
	log     zerolog.Logger
	stopped <-chan struct{} // memberlist's Shutdown does not wait for a probe, which then fails
}

func newGossipLog(log zerolog.Logger, stopped <-chan struct{}) gossipLog {
	limit := func() zerolog.Sampler { return &zerolog.BurstSampler{Burst: 30, Period: time.Minute} }
	return gossipLog{log.Sample(zerolog.LevelSampler{DebugSampler: limit(), WarnSampler: limit(), ErrorSampler: limit()}), stopped}
}

func (l gossipLog) Write(line []byte) (int, error) {
	select {
	case <-l.stopped:
		return len(line), nil
	default:
	}
	_, text, found := strings.Cut(string(line), "[")
	level, text, closed := strings.Cut(text, "]")
	if !found || !closed {
		return len(line), nil
	}
	text = strings.TrimPrefix(strings.TrimSpace(text), "memberlist: ")
	switch level {
	case "WARN":
		l.log.Warn().Msg(text)
	case "ERR", "ERROR":
		l.log.WithLevel(gossipErrorLevel(text)).Msg(text)
	}
	return len(line), nil
}

// gossipErrorLevel returns the level for a message that memberlist calls an error. It goes by the cause, because any
// exchange can fail for any cause. Only a cause that an operator must remove is an error. Gossip itself handles a slow or
// absent node, and a node whose name is taken logs its own error.
func gossipErrorLevel(text string) zerolog.Level {
	mentions := func(causes ...string) bool {
		return slices.ContainsFunc(causes, func(cause string) bool { return strings.Contains(text, cause) })
	}
	switch {
	case mentions("keys could decrypt", "encryption is not configured", "too many open files"):
		return zerolog.ErrorLevel
	case mentions("timeout", "connection refused", "connection reset", "broken pipe", "EOF"):
		return zerolog.DebugLevel
	}
	return zerolog.WarnLevel
}

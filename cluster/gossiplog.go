package cluster

import (
	"strings"
	"time"

	"github.com/rs/zerolog"
)

// gossipLog forwards memberlist's warnings and errors to zerolog. memberlist writes one line per message, with
// the level in brackets. The output is rate limited, because a node with the wrong key retries indefinitely.
type gossipLog struct {
	log     zerolog.Logger
	stopped <-chan struct{} // memberlist's Shutdown does not wait for a probe, which then fails
}

func newGossipLog(log zerolog.Logger, stopped <-chan struct{}) gossipLog {
	return gossipLog{log.Sample(&zerolog.BurstSampler{Burst: 30, Period: time.Minute}), stopped}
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
		l.log.Error().Msg(text)
	}
	return len(line), nil
}

package natscheck

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
)

// probe replaces the wildcards of a subject. It is not the name of a stream, a shard or a node.
const probe = "wedsync=probe"

// Permissions tries to publish and to subscribe to the given subjects, which may have wildcards, and reports the ones
// that the server refuses. Streams reject the messages, because they name another stream as their destination.
func Permissions(nc *nats.Conn, publish, subscribe []string) (problems []Problem, err error) {
	for _, action := range []struct {
		name     string
		subjects []string
		try      func(nc *nats.Conn, subject string) error
	}{{"publish", publish, tryPublish}, {"subscribe", subscribe, trySubscribe}} {
		var denied []string
		for _, pattern := range action.subjects {
			subject := strings.NewReplacer("*", probe, ">", probe).Replace(pattern)
			before := nc.LastError()
			if err := action.try(nc, subject); err != nil {
				return nil, err
			}
			if err := nc.Flush(); err != nil { // a refusal arrives before the response to this
				return nil, err
			}
			if strings.Contains(refusal(nc, before), strconv.Quote(subject)) {
				denied = append(denied, pattern)
			}
		}
		if len(denied) > 0 {
			slices.Sort(denied)
			problems = append(problems, Problem{
				What:   fmt.Sprintf("the NATS user may not %s to %s", action.name, strings.Join(denied, ", ")),
				Remedy: "give wedsync an account of its own, and a user without subject permissions",
			})
		}
	}
	return problems, nil
}

// refusal returns the text of the last error that the server sent, or "" if that is still before.
func refusal(nc *nats.Conn, before error) string {
	if last := nc.LastError(); last != nil && last != before { //nolint:errorlint // each refusal is a new value
		return last.Error()
	}
	return ""
}

func tryPublish(nc *nats.Conn, subject string) error {
	return nc.PublishMsg(&nats.Msg{Subject: subject, Header: nats.Header{nats.ExpectedStreamHdr: {probe}}})
}

func trySubscribe(nc *nats.Conn, subject string) error {
	sub, err := nc.SubscribeSync(subject)
	if err != nil {
		return err
	}
	return sub.Unsubscribe()
}

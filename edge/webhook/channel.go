package webhook

import (
	"encoding/json"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// channelOf fills in the integration's channel template. Variables come from the owner variables first, then
// from the payload's top-level strings and numbers.
func channelOf(in event.Integration, payload json.RawMessage) (string, error) {
	template, err := event.ParseTemplate(in.Channel)
	if err != nil {
		return "", noChannel(in, err)
	}
	var fields map[string]json.RawMessage
	name, err := template.Fill(func(name string) (string, bool) {
		if v, ok := in.Owner[name]; ok {
			return v, true
		}
		if fields == nil && json.Unmarshal(payload, &fields) != nil {
			return "", false
		}
		return scalar(fields[name])
	})
	if bad, ok := errors.AsType[*event.ChannelError](err); ok {
		return "", problem.New(problem.ChannelUnfilled, "channel %q: %s; provide the value as an owner variable or in the webhook", in.Channel, bad.Reason)
	}
	return name, err
}

// noChannel returns the problem for an integration whose channel is empty or cannot be parsed.
func noChannel(in event.Integration, cause error) *problem.Problem {
	return problem.New(problem.ChannelUnset, "the integration %q has no channel for incoming events; ask an admin to set one", in.ID).Because(cause)
}

// mayPublish checks that a channel matches the integration's template with the owner variables filled in.
func mayPublish(in event.Integration, channel string) error {
	pattern, err := event.ParsePattern(in.Channel)
	if err != nil {
		return noChannel(in, err)
	}
	vars, ok := pattern.Match(channel)
	for name, v := range vars {
		if own, given := in.Owner[name]; given && own != v {
			ok = false
		}
	}
	if !ok {
		return problem.New(problem.ChannelNotAllowed, "the integration %q may publish only on its owner's channels that match %q, which excludes %.300q", in.ID, in.Channel, channel)
	}
	return nil
}

// ownChannel rejects a channel that belongs to a different owner. The values in a template come from the sender
// and cannot be trusted.
func (h *Handler) ownChannel(in event.Integration, channel string) error {
	party, ok := h.cfg.Directory.Find(in.ID)
	if !ok || party.Strays == nil {
		return nil
	}
	if of := party.Strays(channel); of != "" {
		return problem.New(problem.ChannelNotAllowed, "the channel %.300q belongs to %s, but the integration %q has a different owner", channel, of, in.ID)
	}
	return nil
}

// scalar converts a JSON string or number to a Go string.
func scalar(raw json.RawMessage) (text string, ok bool) {
	if len(raw) > 0 && raw[0] == '"' {
		err := json.Unmarshal(raw, &text)
		return text, err == nil
	}
	var n json.Number
	err := json.Unmarshal(raw, &n)
	return n.String(), err == nil && n != ""
}

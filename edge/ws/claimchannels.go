package ws

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// CheckClaimPath validates the path of a claim, such as app_metadata.channels. Its errors are phrased to follow the value.
func CheckClaimPath(path string) error {
	names := strings.Split(path, ".")
	switch {
	case slices.Contains(names, "user_metadata"):
		return errors.New("uses user_metadata, which users can edit themselves; use app_metadata")
	case slices.Contains(names, "") || strings.ContainsAny(path, "{} "):
		return errors.New("must name a claim, with dots between nested names, such as app_metadata.channels")
	}
	return nil
}

// CheckChannelTemplate validates an item of Config.ChannelTemplates. Its errors are phrased to follow the value.
func CheckChannelTemplate(template string) error {
	segments := strings.Split(template, ":")
	for i, segment := range segments {
		if path, ok := placeholder(segment); ok {
			if err := CheckClaimPath(path); err != nil {
				return err
			}
			segments[i] = "x"
		}
	}
	filled := strings.Join(segments, ":")
	if _, err := event.ParsePattern(filled); err != nil || filled == template {
		return errors.New("must be a channel or a pattern with a claim as a whole segment, such as couple:updates:{app_metadata.weddings}")
	}
	return nil
}

// placeholder returns the claim that a template's segment names.
func placeholder(segment string) (path string, ok bool) {
	path, opens := strings.CutPrefix(segment, "{")
	path, closes := strings.CutSuffix(path, "}")
	return path, opens && closes
}

// addOtherClaims adds what Config.ChannelsClaim and Config.ChannelTemplates select from a verified token to its claims.
func (a *authority) addOtherClaims(token string, c *claims) error {
	if a.cfg.ChannelsClaim == "" && len(a.cfg.ChannelTemplates) == 0 {
		return nil
	}
	payload, err := a.parser.DecodeSegment(strings.Split(token, ".")[1])
	if err != nil {
		return err
	}
	var all any
	d := json.NewDecoder(bytes.NewReader(payload))
	d.UseNumber() // a float would round long IDs
	if err := d.Decode(&all); err != nil {
		return err
	}
	for _, value := range claimValues(all, a.cfg.ChannelsClaim) {
		pattern, ok := value.(string)
		if !ok {
			return fmt.Errorf("the %s claim must be a list of strings", a.cfg.ChannelsClaim)
		}
		c.Channels = append(c.Channels, pattern)
	}
	for _, template := range a.cfg.ChannelTemplates {
		c.Channels = append(c.Channels, fillTemplate(template, all)...)
	}
	if c.Viewer == nil {
		c.Viewer, err = viewerAt(all, viewerPath(a.cfg.ChannelsClaim))
	}
	return err
}

// viewerPath returns the path of the weddingViewer claim beside a channels claim. That claim is either nested, as in
// app_metadata.channels, or has a namespace, as in https://example.com/channels or custom:channels.
func viewerPath(channelsClaim string) string {
	return channelsClaim[:strings.LastIndexAny(channelsClaim, "./:")+1] + "weddingViewer"
}

// viewerAt returns the viewer at a path, or nil if there is none. An invalid one is an error, because no owner bounds
// the channels of a client without a viewer.
func viewerAt(claims any, path string) (*viewer, error) {
	value := claimValue(claims, path)
	if value == nil {
		return nil, nil
	}
	text, err := json.Marshal(value)
	v := new(viewer)
	if err != nil || json.Unmarshal(text, v) != nil {
		return nil, fmt.Errorf(`the %s claim must be an object such as {"owner": {"supplierId": "42"}}, with the ID as a string`, path)
	}
	return v, nil
}

// claimValue returns the value at a path, or nil. A name may itself contain dots, as a URL does.
func claimValue(claims any, path string) any {
	object, _ := claims.(map[string]any)
	if object == nil || path == "" {
		return nil
	}
	if value := object[path]; value != nil {
		return value
	}
	name, rest, _ := strings.Cut(path, ".")
	return claimValue(object[name], rest)
}

// claimValues returns the value at a path or, if that is a list, its items.
func claimValues(claims any, path string) []any {
	switch value := claimValue(claims, path).(type) {
	case nil:
		return nil
	case []any:
		return value
	default:
		return []any{value}
	}
}

// fillTemplate returns a pattern for each combination of the claims' values. It skips values that are not a valid segment,
// so that a value cannot add a wildcard or reach another channel. It stops when there are too many for a token.
func fillTemplate(template string, claims any) []string {
	filled := []string{""}
	for segment := range strings.SplitSeq(template, ":") {
		texts := []string{segment}
		if path, ok := placeholder(segment); ok {
			texts = nil
			for _, value := range claimValues(claims, path) {
				text, _ := value.(string)
				if number, ok := value.(json.Number); ok {
					text = number.String()
				}
				if event.CheckChannel(text) == nil && !strings.Contains(text, ":") {
					texts = append(texts, text)
				}
			}
		}
		var longer []string
		for _, prefix := range filled {
			for _, text := range texts[:min(len(texts), maxPatterns+1-len(longer))] {
				longer = append(longer, strings.TrimPrefix(prefix+":"+text, ":"))
			}
		}
		filled = longer
	}
	return filled
}

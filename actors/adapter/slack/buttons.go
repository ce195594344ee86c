package slack

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// slackInteraction is what Slack posts after a click
// (docs.slack.dev/reference/interaction-payloads/block_actions-payload).
type slackInteraction struct {
	User struct {
		ID       string `json:"id"`
		Username string `json:"username"`
	} `json:"user"`
	ResponseURL string `json:"response_url"`
	Actions     []struct {
		Value string `json:"value"`
		TS    string `json:"action_ts"`
		Text  struct {
			Text string `json:"text"`
		} `json:"text"`
	} `json:"actions"`
}

// decodeSlackActions returns a signal for each button that confirms or declines. Slack requires status 200, also for a
// button that only opens a URL.
func decodeSlackActions(body []byte) (contract.Reception, error) {
	var click slackInteraction
	if err := json.Unmarshal(body, &click); err != nil {
		return contract.Reception{}, &contract.DecodeError{Reason: "the body is not a block_actions payload: " + payload.JSONReason(err)}
	}
	got := contract.Reception{Reply: []byte{}}
	for _, action := range click.Actions {
		s, ok := protocol.ReadButton(action.Value)
		if !ok {
			continue
		}
		if action.TS != "" {
			s.ID = click.User.ID + ":" + action.TS
		}
		s.By = cmp.Or(click.User.Username, click.User.ID)
		s.Call = slackAcknowledgement(click.ResponseURL, action.Text.Text)
		got.Signals = append(got.Signals, s)
	}
	return got, nil
}

// slackAcknowledgement repeats a button's label, which is in the reader's language, to the person who pressed it.
func slackAcknowledgement(responseURL, label string) *event.Call {
	body := payload.MustJSON(map[string]any{"response_type": "ephemeral", "replace_original": false, "text": "✓ " + plain.Shorten(label, 75)})
	if settings.CheckURL(responseURL) != "" {
		return nil
	}
	return &event.Call{HTTP: &event.HTTPCall{
		Method: http.MethodPost, URL: responseURL, Header: http.Header{"Content-Type": {"application/json"}}, Body: body,
	}}
}

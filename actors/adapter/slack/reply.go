package slack

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// slackQuotation matches a quoted line.
var slackQuotation = regexp.MustCompile(`(?m)^>.*\n?`)

// slackAuthorization names the user as whom the app is installed.
type slackAuthorization struct {
	User string `json:"user_id"`
	Bot  bool   `json:"is_bot"`
}

// ours reports whether wedsync may be the author of a message. What an incoming webhook posts has no author.
func (e *slackEnvelope) ours(author string) bool {
	return author == "" || slices.Contains(e.Authorizations, slackAuthorization{User: author, Bot: true})
}

// replies returns a signal if the event m is addressed to wedsync: a reaction or a reply to one of its messages, a
// mention or a direct message. What people say to each other in a channel is none of the planner's business.
func (e *slackEnvelope) replies(ev *slackEvent, m *event.Message) []contract.Signal {
	s := contract.Signal{ID: m.ID, Kind: contract.SignalReply, At: m.OccurredAt}
	if m.Type == event.TypeReactionReceived {
		if !e.ours(ev.ItemUser) {
			return nil
		}
		s.Address, s.By, s.Text = slackAddress(ev.Item.Channel, ev.User), ev.User, "[reaction] :"+ev.Reaction+":"
		return []contract.Signal{s}
	}
	_, post := ev.subject()
	inThread := post.ThreadTS != "" && post.ThreadTS != post.TS && e.ours(post.ParentUser)
	forOthers := !inThread && ev.Type != "app_mention" && ev.ChannelType != "im"
	if m.Type == event.TypeMessageDeleted || forOthers {
		return nil
	}
	text := slackPlain(post.Text)
	s.Address, s.By, s.Token = slackAddress(ev.Channel, post.User), post.User, protocol.TokenIn(text)
	s.Text = cmp.Or(protocol.Words(slackQuotation.ReplaceAllString(text, ""), post.attachments()), "[quotation]")
	if m.Type == event.TypeMessageEdited {
		s.Text = "[edited] " + s.Text
	}
	return []contract.Signal{s}
}

// slackAddress returns the address to which wedsync posts in a conversation. For direct messages, that is the member's ID.
func slackAddress(channel, user string) string {
	if strings.HasPrefix(channel, "D") {
		return user
	}
	return channel
}

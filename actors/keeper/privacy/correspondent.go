package privacy

import (
	"encoding/json"
	"maps"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// correspondent is an address at one account.
type correspondent struct {
	account string
	key     string // see [address.Key]
}

// soleAddresses returns the subject's addresses to which only its agency writes, and since when it has them.
func (s *Service) soleAddresses(who *Subject) map[correspondent]time.Time {
	own, shared := map[correspondent]time.Time{}, map[string]bool{"": true}
	for _, in := range s.Registry.Integrations() {
		for to := range strings.SplitSeq(s.Weddings.AddressBook().ContactAt(&in, tracking.Address{}), ",") {
			c := correspondent{in.Account, address.Key(to)}
			switch since, known := own[c]; {
			case !who.Custody.HasOwner(in.Owner):
				shared[c.key] = true
			case known && since.Before(in.Created):
			case who.All[0].IsAgency() || who.in(to):
				own[c] = in.Created
			}
		}
	}
	for _, m := range s.Registry.Mappings() {
		for _, t := range m.Targets {
			for _, to := range t.Recipients {
				shared[address.Key(to)] = true
			}
		}
	}
	maps.DeleteFunc(own, func(c correspondent, _ time.Time) bool { return shared[c.key] })
	return own
}

// InReply reports whether an event is a message to one of the installation's accounts that can only be meant for the
// subject's agency. Such an event names no wedding, and is not on the agency's channels.
func (who *Subject) InReply(ev *event.Event) bool {
	account, received := strings.CutPrefix(ev.Source, event.WebhookSource)
	if !received || len(who.sole) == 0 {
		return false
	}
	if ev.WeddingID != "" || event.AgencyIn(ev.Channel) != "" {
		return false
	}
	var message struct{ From string }
	_ = json.Unmarshal(ev.Payload, &message) // other events have no sender
	since, sole := who.sole[correspondent{account, address.Key(message.From)}]
	return sole && ev.AcceptedAt.After(since)
}

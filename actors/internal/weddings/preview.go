package weddings

import (
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Notification is a delivery that a patch would cause, for one recipient.
type Notification struct {
	wedding.Address
	Owner   wedding.Owner // of the integration
	Channel string
	Type    string
}

// PreviewPatch applies the events of a [Client.Patch] to w, which is the caller's copy of the record, and returns the
// deliveries that the current mappings would send. It publishes and stores nothing.
func (c *Client) PreviewPatch(w *wedding.Wedding, events []*event.Event, channels []string) (all []Notification) {
	now := c.s.Now()
	var statements []*wedding.Statement
	for _, ev := range (&Keeper{Service: c.s, w: w}).copies(&Patch{Events: events, Channels: channels}) {
		if st := c.s.Statement(ev); st != nil && w.Admits(st.Author) {
			statements = append(statements, st)
		}
		for _, match := range c.s.Registry.Resolve(ev) {
			d, skipped, err := c.s.Router.Route(match, ev, now)
			if err != nil || skipped != "" {
				continue
			}
			for _, to := range c.s.addresses(d) {
				all = append(all, Notification{to, match.Entry.Integration.Owner, ev.Channel, ev.Type})
			}
		}
	}
	w.Merge(now, statements...)
	return all
}

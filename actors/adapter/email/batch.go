package email

import (
	"encoding/json"
	"net/mail"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/event"
)

// encodeBatch builds a mail about several weddings, with the calendar entry that each one's own mail would have.
func (c *emailConn) encodeBatch(events []*event.Event, groups [][]*event.Event) (json.RawMessage, error) {
	var entries []*invitation
	for _, group := range groups {
		_, _, i, err := c.digest(group)
		if err != nil {
			return nil, err
		}
		if i != nil {
			entries = append(entries, i)
		}
	}
	n, p, err := c.builder.BuildDigest(events)
	if err != nil {
		return nil, err
	}
	return c.mail(events[len(events)-1], n, p, nil, entries...)
}

// publish serializes the entries of several weddings or days as one iCalendar object. A REQUEST must have a single UID, so it uses
// PUBLISH, which has no attendees (RFC 5546, 3.2.1). The entries keep the UIDs of their invitations.
func publish(entries []*invitation, in calendarSource, from *mail.Address) string {
	cal := newCalendar(ics.MethodPublish)
	for _, i := range entries {
		i.addTo(cal, in, from)
		for _, day := range i.otherDays() {
			day.addTo(cal, in, from)
		}
	}
	return cal.Serialize(ics.WithNewLine("\r\n"))
}

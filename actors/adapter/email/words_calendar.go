package email

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event/address"
)

// rsvpBytes is the size of the largest calendar reply that is read.
const rsvpBytes = 256 << 10

// rsvp is a response to an invitation: a REPLY or a COUNTER (RFC 5546, sections 3.2.3 and 3.2.7).
type rsvp struct {
	*ics.VEvent
	method, product string
}

// readRSVP returns nil unless the part is a response about one event, with an attendee.
func readRSVP(part *mailPart) *rsvp {
	defer func() { _ = recover() }() // the library is not written for hostile input
	if part == nil || len(part.data) > rsvpBytes {
		return nil
	}
	// A line may be folded within a character, so it is unfolded before it is decoded.
	unfolded := strings.NewReplacer("\r\n ", "", "\r\n\t", "", "\n ", "", "\n\t", "").Replace(string(part.data))
	cal, err := ics.ParseCalendar(strings.NewReader(decodeText([]byte(unfolded), part.charset)))
	if err != nil || len(cal.Events()) != 1 {
		return nil
	}
	r := &rsvp{VEvent: cal.Events()[0]}
	for _, p := range cal.CalendarProperties {
		switch p.IANAToken {
		case string(ics.PropertyMethod):
			r.method = strings.ToUpper(p.Value)
		case string(ics.PropertyProductId):
			r.product = p.Value
		}
	}
	if r.method != string(ics.MethodReply) && r.method != string(ics.MethodCounter) || len(r.Attendees()) == 0 {
		return nil
	}
	return r
}

// complete adds the response to a signal that has the mail's sender. A proposal of another time counts as a maybe. Any other
// response that is neither yes, no nor maybe stays a SignalReply, and one on somebody else's behalf is unverified.
func (r *rsvp) complete(s *contract.Signal, m *inboundMail, c *comparison) {
	all := r.Attendees()
	attendee := all[max(0, slices.IndexFunc(all, func(a *ics.Attendee) bool { return address.Same(mailboxOf(a), s.By) }))]
	if named := mailboxOf(attendee); !address.Same(named, s.By) {
		s.Unverified, s.Proof = true, ""
		if a, err := address.ParseEmail(named); err == nil {
			s.Address = a.Value
		}
	}
	s.UID = r.property(ics.ComponentPropertyUniqueId)
	s.Sequence, _ = strconv.Atoi(r.property(ics.ComponentPropertySequence))            // 0 matches no version
	s.At, _ = time.Parse("20060102T150405Z", r.property(ics.ComponentPropertyDtstamp)) // zero means now
	status := strings.ToUpper(strings.Join(attendee.ICalParameters[string(ics.ParameterParticipationStatus)], ","))
	s.ID = fmt.Sprint(s.UID, " ", s.Sequence, " ", s.By, " ", status, " ", s.At.Unix(), " ", m.header.Get("Message-Id"))

	// Google puts the note in a parameter. Most calendars write the mail's text themselves, but Outlook leaves it to the person.
	s.Text = new(comparison).ownWords(cmp.Or(r.property(ics.ComponentPropertyComment), strings.Join(attendee.ICalParameters["X-RESPONSE-COMMENT"], ",")))
	mayHaveOwnText := strings.Contains(r.product, "Microsoft") || status != "ACCEPTED" && !strings.Contains(r.product, "Google")
	if s.Text == "" && mayHaveOwnText {
		s.Text = c.ownText(m)
	}
	uid := s.UID
	switch s.UID = protocol.MainUID(uid); {
	case r.method == string(ics.MethodCounter): // whatever its status, she does not agree to the time
		s.Kind, s.Declined = contract.SignalCalendar, status == "DECLINED" && s.UID == uid
		s.Tentative = !s.Declined
		s.Text = plain.Join("\n", "[proposed another time"+r.start()+"]", s.Text)
	case s.UID != uid: // it says nothing about the wedding as a whole, so the planner must read it
		verb := cmp.Or(map[string]string{"ACCEPTED": "accepted", "DECLINED": "declined", "TENTATIVE": "tentatively accepted"}[status], "replied to")
		s.Text = plain.Join("\n", "["+verb+" the calendar entry for one day"+r.start()+"]", s.Text)
	case status == "ACCEPTED", status == "DECLINED", status == "TENTATIVE":
		s.Kind, s.Declined, s.Tentative = contract.SignalCalendar, status == "DECLINED", status == "TENTATIVE"
	case status == "DELEGATED":
		s.Text = plain.Join("\n", "[passed the calendar invitation on to someone else]", s.Text)
	default:
		s.Text = plain.Join("\n", "[replied to the calendar invitation without accepting it]", s.Text)
	}
}

// start returns the event's start after a colon, or "". The zone is only named, because Outlook's names are its own.
func (r *rsvp) start() string {
	value, utc := strings.CutSuffix(r.property(ics.ComponentPropertyDtStart), "Z")
	at, err := time.Parse("20060102T150405", value)
	if err != nil {
		return ""
	}
	zone := "UTC"
	if !utc {
		zone = protocol.WithoutLinks(plain.OneLine(strings.Join(r.GetProperty(ics.ComponentPropertyDtStart).ICalParameters["TZID"], ",")))
	}
	return ": " + plain.Join(" ", at.Format("2006-01-02 15:04"), plain.Shorten(zone, 60))
}

func (r *rsvp) property(name ics.ComponentProperty) string {
	if p := r.GetProperty(name); p != nil {
		return strings.TrimSpace(p.Value)
	}
	return ""
}

func mailboxOf(a *ics.Attendee) string {
	_, mailbox, _ := strings.Cut(a.Value, ":")
	return mailbox
}

// SentInvitation reports whether uid identifies the connection's invitations to a wedding.
func (c *emailConn) SentInvitation(uid, wedding string) bool {
	i := invitation{UID: protocol.WeddingKey(wedding)}
	return uid == i.uid(c.calendar, domainOf(c.from.Address))
}

package event

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// AuthorChannel is the only key of Event.Author if the sender speaks for the owner of a channel. Its value is the
// channel's name.
const AuthorChannel = "channel"

// Origin describes the event that a forwarded event was copied from.
type Origin struct {
	Source     string            `json:"source"`
	Author     map[string]string `json:"author,omitempty"`
	AcceptedAt time.Time         `json:"acceptedAt"`
	Intent     *Intent           `json:"intent,omitempty"`
}

// Wedding returns the first of WeddingIDs, or "" if the event is not about a wedding.
func (ev *Event) Wedding(vars map[string]string) string {
	if ev.WeddingID != "" {
		return ev.WeddingID
	}
	if ids := ev.WeddingIDs(vars); len(ids) > 0 {
		return ids[0]
	}
	return ""
}

// WeddingIDs returns the one or two IDs by which the event names its wedding: its weddingId and its coupleId. The
// channel supplies an ID that the event leaves out. vars holds the variables that a mapping's pattern captured from
// the channel, and may be nil.
func (ev *Event) WeddingIDs(vars map[string]string) []string {
	wedding, couple := ev.statedIDs()
	onChannel := cmp.Or(vars["coupleId"], coupleOn(ev.Channel, vars))
	first := cmp.Or(ev.WeddingID, vars["weddingId"], vars["coupleId"], wedding, couple, onChannel)
	second := cmp.Or(couple, onChannel) // an event may be about another couple than its channel
	if second == first {
		second = vars["weddingId"]
	}
	return slices.DeleteFunc(slices.Compact([]string{first, second}), func(id string) bool { return id == "" })
}

// idOf reads an ID that is a JSON string or number. It returns "" for any other value and for an oversized ID.
func idOf(raw json.RawMessage) string {
	var id string
	numeric := len(raw) > 0 && strings.IndexByte("-0123456789", raw[0]) >= 0
	if len(raw) > 0 && Decode(raw, &id) != nil && numeric {
		id = string(raw)
	}
	if len(id) > MaxIDBytes {
		return ""
	}
	return id
}

// Stamp orders the statements about a wedding. Times are microseconds since the Unix epoch.
type Stamp struct {
	At       int64  // when the event occurred, but no later than Accepted
	Accepted int64  // when the event was accepted; it is the same on every channel of one publish
	Seq      uint64 // the event's position in the log
}

// Stamp returns the stamp of the event's statements. A forwarded event has the times of its original.
func (ev *Event) Stamp() Stamp {
	source, accepted := ev.Source, ev.AcceptedAt
	if ev.Origin != nil {
		source, accepted = ev.Origin.Source, ev.Origin.AcceptedAt
	}
	at := ev.OccurredAt
	switch delay := accepted.Sub(at); {
	case at.IsZero(), delay <= clientSkew && strings.HasPrefix(source, "client:"):
		at = accepted
	case at.Nanosecond() == 0 && delay < roundedFor:
		at = at.Add(time.Second - time.Microsecond)
	}
	return Stamp{At: min(at.UnixMicro(), accepted.UnixMicro()), Accepted: accepted.UnixMicro(), Seq: ev.Seq}
}

const (
	// clientSkew is how far a device's clock may be behind, including the time in transit, before its event counts as late.
	clientSkew = 10 * time.Second
	// roundedFor is how long a time without a fraction counts as the end of its second, so that it does not lose against
	// an earlier event in that second. After that, the event is late anyway and keeps the time that it states.
	roundedFor = 10 * time.Second
)

// Compare returns -1, 0 or +1 if s is older than, equal to or newer than other.
func (s Stamp) Compare(other Stamp) int {
	return cmp.Or(cmp.Compare(s.At, other.At), cmp.Compare(s.Accepted, other.Accepted), cmp.Compare(s.Seq, other.Seq))
}

// After reports whether s is newer than other.
func (s Stamp) After(other Stamp) bool { return s.Compare(other) > 0 }

// Time returns At as a time in UTC.
func (s Stamp) Time() time.Time { return time.UnixMicro(s.At).UTC() }

// MarshalText returns the text that AppendText appends.
func (s Stamp) MarshalText() ([]byte, error) { return s.AppendText(nil) }

// AppendText appends three numbers in base 36, because a wedding's record has hundreds of stamps.
func (s Stamp) AppendText(text []byte) ([]byte, error) {
	text = append(strconv.AppendInt(text, s.At, 36), '.')
	text = append(strconv.AppendInt(text, s.Accepted-s.At, 36), '.')
	return strconv.AppendUint(text, s.Seq, 36), nil
}

// UnmarshalText parses the result of MarshalText.
func (s *Stamp) UnmarshalText(text []byte) error {
	first, rest, _ := strings.Cut(string(text), ".")
	second, third, _ := strings.Cut(rest, ".")
	at, err1 := strconv.ParseInt(first, 36, 64)
	delay, err2 := strconv.ParseInt(second, 36, 64)
	seq, err3 := strconv.ParseUint(third, 36, 64)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return fmt.Errorf("invalid stamp %.60q: %w", text, err)
	}
	*s = Stamp{At: at, Accepted: at + delay, Seq: seq}
	return nil
}

// Fact is the value that an event states for one fact of a wedding, such as its start.
type Fact struct {
	Name  string `json:"n"`
	Value string `json:"v"`
	Stamp Stamp  `json:"s"`
}

// Content is what a delivery says about one wedding.
type Content struct {
	Wedding string   `json:"wedding"` // the ID of the wedding's record
	Events  []uint64 `json:"events"`  // the positions of its events in the log
	Facts   []Fact   `json:"facts"`
	Keep    bool     `json:"keep,omitempty"` // the delivery is never superseded
	// Correction is the delivery's ID if it is a correction, which can be in flight together with its event.
	Correction string `json:"correction,omitempty"`
	// Unsaid is like WeddingSummary.Unsaid, once this delivery has arrived.
	Unsaid []string `json:"unsaid,omitempty"`
}

// WeddingSummary holds a wedding's current facts, for messages to people. Unknown facts are empty.
type WeddingSummary struct {
	ID       string `json:"id"` // never changes, so that it can identify a calendar entry
	Version  uint64 `json:"version"`
	Sequence int    `json:"sequence"` // an iCalendar sequence number that rises with Version

	Agency     string `json:"agency,omitempty"`
	Couple     string `json:"couple,omitempty"`
	Start      string `json:"start,omitempty"` // local to the wedding; see ReadMoment
	End        string `json:"end,omitempty"`
	TimeZone   string `json:"timeZone,omitempty"`
	Place      string `json:"place,omitempty"`   // the venue, followed by the room
	Address    string `json:"address,omitempty"` // the venue's
	GuestCount string `json:"guestCount,omitempty"`
	Cancelled  bool   `json:"cancelled,omitempty"`
	// PostponedFrom is the former start of a wedding that has been postponed without a new date. Start is then empty.
	PostponedFrom string   `json:"postponedFrom,omitempty"`
	Cleared       []string `json:"cleared,omitempty"` // the facts that have had a value, and now have none

	// The remaining fields relate to the event and the recipient of the message.
	Withdrawn bool         `json:"withdrawn,omitempty"` // the recipient is a supplier whose bookings are all cancelled
	ToCouple  bool         `json:"toCouple,omitempty"`  // the recipient is the couple, who cannot decline
	Outdated  []string     `json:"outdated,omitempty"`  // the payload fields for which the wedding has other, newer values
	Changes   []FactChange `json:"changes,omitempty"`   // the facts that the event changed, or that are new to the recipient; a schedule has no values
	From      string       `json:"from,omitempty"`      // the participant or the couple who made the change; empty for the planner
	At        time.Time    `json:"at,omitzero"`         // when the message is expected to be sent
	Occasion  Occasion     `json:"occasion,omitempty"`  // for a WeddingUpdate
	Decline   Decline      `json:"decline,omitempty"`
	Sheet     *CallSheet   `json:"sheet,omitempty"` // nil if the wedding has no schedule
	// Net is set if Changes and Sheet lead from what the recipient was last told to the current facts. The message then follows
	// the summary, whatever the type of its event.
	Net bool `json:"net,omitempty"`
	// Minor names the facts in Changes that would not have caused a message, so that it does not open with them.
	Minor []string `json:"minor,omitempty"`
	// Confirmed is set if the recipient's confirmation still holds, so that the message asks for none.
	Confirmed bool `json:"confirmed,omitempty"`
	// Unsaid names the facts, and the items as "item:ID", that earlier messages to the address had only behind their link.
	Unsaid []string `json:"unsaid,omitempty"`
	// Invite is set if the recipient's calendar is outdated, so that a mail needs an invitation whatever else it says.
	Invite bool `json:"invite,omitempty"`
	// Duplicates are the entries of the wedding's former duplicates, which that invitation withdraws.
	Duplicates []CalendarEntry `json:"duplicates,omitempty"`
	// Token lets the recipient confirm the facts, and Link is the page for that. Both are empty if the recipient is not
	// asked to.
	Token string `json:"token,omitempty"`
	Link  string `json:"link,omitempty"`
}

// Occasion says why a person gets a message that no event has been routed for.
type Occasion string

// The occasions.
const (
	Introduction Occasion = "introduction" // the address has had nothing about the wedding; the changes have no previous values
	Difference   Occasion = "difference"   // the address has other values than the wedding
	Delayed      Occasion = "delayed"      // the day runs late, and the planner has finished adjusting it
	Removal      Occasion = "removal"      // the recipient no longer works on the wedding
	CalendarOnly Occasion = "calendar"     // another method has told the change, but the calendar entry at this address is outdated
	Incomplete   Occasion = "incomplete"   // the recipient has said yes to messages that did not have all the details
)

// Decline says whether a person has said that they cannot make it. The zero value means that they have not.
type Decline string

// The values of a Decline that has not been withdrawn.
const (
	DeclinedThisDate  Decline = "this_date"
	DeclinedOtherDate Decline = "other_date" // the person is asked whether they can make the new date
)

// FactChange is a change of one fact of a wedding. Value is empty if the fact has been cleared.
type FactChange struct {
	Fact     string `json:"fact"`
	Value    string `json:"value"`
	Previous string `json:"previous,omitempty"`
}

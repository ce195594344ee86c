package event

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strings"
)

// IDKind says whether an ID is a wedding's or a couple's. A product may number the two separately.
type IDKind string

// The kinds of IDs. A bare ID has no kind: it names the wedding with that ID, or else the couple.
const (
	BareID    IDKind = ""
	WeddingID IDKind = "wedding"
	CoupleID  IDKind = "couple"
)

// WeddingName is an ID together with its kind.
type WeddingName struct {
	Kind IDKind `json:"kind,omitempty"`
	ID   string `json:"id"`
}

// ParseWeddingName parses an ID that may be in one of the explicit forms, wedding:8 and couple:8.
func ParseWeddingName(id string) WeddingName { return named(BareID, id) }

// named is like ParseWeddingName, for an ID that has the given kind unless it states its own.
func named(kind IDKind, id string) WeddingName {
	if prefix, rest, _ := strings.Cut(id, ":"); rest != "" && (prefix == string(WeddingID) || prefix == string(CoupleID)) {
		return WeddingName{IDKind(prefix), rest}
	}
	return WeddingName{kind, id}
}

// String returns the explicit form of the name, or the ID if it is bare.
func (n WeddingName) String() string {
	if n.Kind == BareID {
		return n.ID
	}
	return string(n.Kind) + ":" + n.ID
}

// IsNumber reports whether the ID consists of digits. Two counters produce the same numbers, so a number of one kind
// says nothing about the other kind. Any other ID is unlikely to be used twice.
func (n WeddingName) IsNumber() bool { return n.ID != "" && strings.Trim(n.ID, "0123456789") == "" }

// WeddingNames is like [Event.WeddingIDs], but includes the kinds. If there are two names, they are the wedding's and
// the couple's, in that order.
func (ev *Event) WeddingNames(vars map[string]string) []WeddingName {
	if intent := ev.OwnIntent(); intent.Wedding != "" {
		return []WeddingName{ParseWeddingName(intent.Wedding)}
	}
	wedding, couple := ev.statedIDs()
	channelWedding, channelCouple := vars["weddingId"], vars["coupleId"]
	if id := coupleOn(ev.Channel, vars); KindOfChannel(ev.Channel) == WeddingID && id != channelCouple {
		channelWedding = cmp.Or(channelWedding, id)
	} else if id != channelWedding {
		channelCouple = cmp.Or(channelCouple, id)
	}
	if couple != "" { // an event may be about another couple than its channel
		channelWedding = vars["weddingId"]
	}
	c := named(CoupleID, cmp.Or(couple, channelCouple))
	w := named(WeddingID, cmp.Or(wedding, channelWedding))
	// The envelope's ID is a copy of one of the others, unless the sender has set it.
	if own := ev.WeddingID; own != "" && own != w.ID && own != cmp.Or(couple, channelCouple) {
		if w = named(WeddingID, own); c.ID == "" {
			w = ParseWeddingName(own)
		}
	}
	switch {
	case w.ID == "" && c.ID == "":
		return nil
	case w.ID == "":
		return []WeddingName{c}
	case c.ID == "" || w.Kind != WeddingID || c.Kind != CoupleID:
		return []WeddingName{w}
	}
	return []WeddingName{w, c}
}

// statedIDs returns the payload's weddingId and coupleId.
func (ev *Event) statedIDs() (wedding, couple string) {
	var stated struct {
		Wedding json.RawMessage `json:"weddingId"`
		Couple  json.RawMessage `json:"coupleId"`
	}
	if bytes.Contains(ev.Payload, []byte(`Id"`)) || bytes.Contains(ev.Payload, []byte(`\u`)) {
		_ = Decode(ev.Payload, &stated) // a payload that is not an object states nothing
	}
	return idOf(stated.Wedding), idOf(stated.Couple)
}

// Intent says how to read an event that wedsync has composed or amended, where its payload would mislead.
type Intent struct {
	// Wedding names the wedding in place of the payload and the channel; see ParseWeddingName.
	Wedding string `json:"wedding,omitempty"`
	// Repeats has the facts that the event includes only for context, each with the stamp of the statement that it repeats.
	Repeats map[string]Stamp `json:"repeats,omitempty"`
	// Proposes has, by fact, the values that the sender may not set. Only an event on ProposalsChannel has any.
	Proposes map[string]string `json:"proposes,omitempty"`
	// Submission is set if the payload is not the one that the sender has submitted; see [Event.Submission].
	Submission string `json:"submission,omitempty"`
	// Approved is set if the planner has settled a conflict. The event then changes facts whoever owns them.
	Approved bool `json:"approved,omitempty"`
	// Combine is set if the event is one of many, as in an import. People then get one message for all of them.
	Combine bool `json:"combine,omitempty"`
	// Together makes a message wait briefly for the other events of the same edit. With Combine, that edit has several weddings.
	Together bool `json:"together,omitempty"`
	// Items has the new values of the facts that make up the run sheet. An empty value removes one.
	Items map[string]string `json:"items,omitempty"`
	// Derived is set if the payload's schedule follows from the run sheet, and does not replace it.
	Derived bool `json:"derived,omitempty"`
	// Person is the ID of the signed-in person who made the edit, if any. Subscribers see it, so it is not her name.
	Person string `json:"person,omitempty"`
	// Relay is set if the event stands for a wedding's own introduction, repair, reminder or removal.
	Relay *Relay `json:"relay,omitempty"`
	// Cause is set if the wedding has published the event, to pass on what an event on another channel has changed.
	Cause *Cause `json:"cause,omitempty"`
	// Confirm is set if the change names who must confirm it. It is minor for everybody else.
	Confirm *Audience `json:"confirm,omitempty"`
	// Covering is set if the payload's notes explain the change. People whom that does not concern then get no message.
	Covering bool `json:"covering,omitempty"`
	// Silent is set if the event is no news to people, as in a first load. Only systems get it.
	Silent bool `json:"silent,omitempty"`
	// ChangedBy is the kind of sender if the source and the author do not show it: "outbox", "planner", or "wedsync" for a correction.
	ChangedBy string `json:"changedBy,omitempty"`
	// Declared is set if the product had declared that the event's type states facts.
	Declared bool `json:"declared,omitempty"`
	// Aside has no effect. Release 1.8 has stored it during a rolling upgrade, and the API still shows it.
	Aside bool `json:"aside,omitempty"`
	// Problems has, by fact, why an event that could not be refused does not change it.
	Problems map[string]string `json:"problems,omitempty"`
}

// Audience is some of a wedding's people, or none of them.
type Audience struct {
	People []string `json:"people,omitempty"` // hashes, because subscribers see them
}

// Relay describes the delivery of a wedding's own message, for the delivery status of its causes and for a late failure.
type Relay struct {
	Causes      []Cause `json:"causes"`
	Integration string  `json:"integration"`
	Delivery    string  `json:"delivery"`
	Kind        string  `json:"kind,omitempty"`   // see Delivery.Kind
	Repeat      bool    `json:"repeat,omitempty"` // the delivery has no News
}

// FromFacts reports whether wedsync has built the event's payload from a wedding's facts, so that it has none of the product's own fields.
func (ev *Event) FromFacts() bool {
	edit := ev.Intent != nil && ev.Intent.Wedding != "" && ev.Origin == nil && !strings.HasPrefix(ev.Channel, ProposalsChannel)
	return edit || ev.Composed
}

// OwnIntent returns the event's intent or, for a forwarded event, that of its original. It is zero if there is none.
func (ev *Event) OwnIntent() Intent {
	switch {
	case ev.Intent != nil:
		return *ev.Intent
	case ev.Origin != nil && ev.Origin.Intent != nil:
		return *ev.Origin.Intent
	}
	return Intent{}
}

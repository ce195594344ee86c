package webhook

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// A bridge is a service that enters signed webhooks in the system of a vendor that publishes no API. An event's fields are
// stored when it is routed, and each attempt lays the current wedding over them.

// dialect describes the bodies that one vendor's bridge gets.
type dialect struct {
	words words
	// rules has the fields that a body takes from its event, by event type.
	rules map[string][]convert.Rule
	// statusTypes are the event types that are sent only if they concern the record's status.
	statusTypes []string
	format      *record.Format
	// write and read convert between a body and its parts.
	write func(*bridgeBody) (json.RawMessage, error)
	read  func(json.RawMessage) (*bridgeBody, error)
}

// words maps the names of payload fields to a vendor's field names.
type words map[string]string

// The payload fields with the venue's address and the wedding's ID.
const (
	fieldAddress = "venueAddress"
	fieldWedding = "weddingId"
)

// rule returns the rule for an optional field.
func (w words) rule(ours string, read func(json.RawMessage) (any, string)) convert.Rule {
	theirs, ok := w[ours]
	if !ok {
		panic("adapter: a bridge has no field name for " + ours)
	}
	return convert.Rule{Theirs: theirs, Ours: ours, Read: read}
}

// need returns the rule for a required field.
func (w words) need(ours string, read func(json.RawMessage) (any, string)) convert.Rule {
	r := w.rule(ours, read)
	r.Required = true
	return r
}

// bridgeBody has the parts of a request. A dialect may send only the data.
type bridgeBody struct {
	Type      string         `json:"type"`
	Timestamp string         `json:"timestamp"` // RFC 3339
	Data      payload.Object `json:"data"`      // with the vendor's field names
}

// describeBridge completes the description of a bridged vendor. example is an example of its URL.
func describeBridge(d contract.Description, example string, incoming map[string][]convert.Rule) contract.Description {
	d.Receives = slices.Sorted(maps.Keys(incoming))
	d.Samples = sample.Events(d.Sends...)
	d.Settings = signedSettings(example)
	d.Secrets = signedSecrets(true)
	return d
}

// bridgeConn exchanges signed webhooks with one integration's bridge.
type bridgeConn struct {
	*signedConn
	dialect *dialect
	owner   map[string]string
}

var _ contract.RecordWriter = (*bridgeConn)(nil)

var errSameStatus = fmt.Errorf("%w: the event does not change the record's status", contract.ErrUnsupported)

func connectBridge(f *settings.Form, in *event.Integration, d *dialect, incoming map[string][]convert.Rule) *bridgeConn {
	signed := &signedConn{
		rules: incoming, sentFields: slices.Collect(maps.Values(d.words)), incoming: readIncoming(f), url: f.Address("url"),
		signing: keys(f.Secret("signing", checkSecret)), webhook: keys(f.Secret("webhook", checkSecret)),
	}
	return &bridgeConn{signedConn: signed, dialect: d, owner: in.Owner}
}

// Format implements contract.RecordWriter.
func (c *bridgeConn) Format() *record.Format { return c.dialect.format }

// Encode translates the payload with the rules for the event's type. Other fields are dropped, unless they state a fact.
func (c *bridgeConn) Encode(ev *event.Event) (json.RawMessage, error) {
	rules, ok := c.dialect.rules[ev.Type]
	if !ok {
		return nil, contract.ErrUnsupported
	}
	p, err := payload.Read(ev)
	if err != nil {
		return nil, err
	}
	if ev.Type == event.TypeBookingCancelled && c.namesOtherSupplier(p) {
		return nil, errSameStatus
	}
	if couple := c.owner[payload.CoupleID]; ev.Test && couple != "" { // the sample must not overwrite the couple's record
		p.SetText(payload.CoupleID, "test-"+couple)
	}
	data, err := c.dialect.translate(ev, p, rules)
	if err != nil {
		return nil, err
	}
	c.dialect.addStatedFacts(data, p)
	if !ev.Test { // a sample must not name a real wedding either
		c.dialect.setWedding(data, ev.Wedding(nil))
	}
	c.dialect.setStatus(data, statusIn(ev, p), false)
	return c.dialect.write(&bridgeBody{Type: ev.Type, Timestamp: ev.OccurredAt.Format(time.RFC3339), Data: data})
}

func (c *bridgeConn) namesOtherSupplier(p payload.Object) bool {
	own, named := c.owner["supplierId"], p.Scalar("supplierId")
	return own != "" && named != "" && named != own
}

// translate returns the fields of a payload under the vendor's names.
func (d *dialect) translate(ev *event.Event, p payload.Object, rules []convert.Rule) (payload.Object, error) {
	data := make(payload.Object, len(rules))
	for _, rule := range rules {
		if !p.Has(rule.Ours) {
			switch cleared := clears(p, rule.Ours); {
			case !rule.Required:
			case !cleared && !d.weddingMayHave(ev, rule.Ours):
				return nil, &contract.EncodeError{Field: rule.Ours, Reason: contract.ReasonMissing}
			case cleared && rule.Ours != payload.CeremonyTime: // a cleared start shows in the status
				data[rule.Theirs] = json.RawMessage(`null`)
			}
			continue
		}
		value, reason := rule.Read(p[rule.Ours])
		if reason != "" {
			return nil, &contract.EncodeError{Field: rule.Ours, Reason: reason}
		}
		var err error
		if data[rule.Theirs], err = payload.WriteJSON(value); err != nil {
			return nil, err
		}
	}
	return data, nil
}

// weddingMayHave reports whether an attempt may find the value of a field that an event lacks.
func (d *dialect) weddingMayHave(ev *event.Event, field string) bool {
	if !contract.MayComplete(ev) || ev.Undated && field == payload.CeremonyTime {
		return false
	}
	return field == payload.CoupleID || slices.ContainsFunc(d.format.Facts, func(name string) bool {
		f, declared := fact.Named(name)
		return declared && f.Field == field
	})
}

// missing returns a payload field that a request of a type requires and lacks, or "".
func (d *dialect) missing(eventType string, data payload.Object) string {
	postponed := data.Scalar(d.words[payload.Status]) == string(record.Postponed)
	for _, rule := range d.rules[eventType] {
		mayLack := !rule.Required || postponed && rule.Ours == payload.CeremonyTime
		if !mayLack && data[rule.Theirs] == nil {
			return rule.Ours
		}
	}
	return ""
}

// Call builds the request for an event's own values, which no wedding has completed.
func (c *bridgeConn) Call(d *event.Delivery, now time.Time) (*event.Call, error) {
	if body, err := c.dialect.read(d.Body); err == nil && d.WeddingID != "" { // Encode has checked any other event
		if field := c.dialect.missing(d.EventType, body.Data); field != "" {
			return nil, &contract.EncodeError{Field: field, Reason: contract.ReasonMissing}
		}
	}
	return c.signedConn.Call(d, now)
}

// CallFor implements contract.RecordWriter.
func (c *bridgeConn) CallFor(d *event.Delivery, w *record.Wedding, now time.Time) (*event.Call, error) {
	calledOff := w.Status == record.Cancelled || w.Status == record.Removed
	if slices.Contains(c.dialect.statusTypes, d.EventType) && !calledOff && !w.Marked {
		return nil, errSameStatus
	}
	body, err := c.dialect.read(d.Body)
	if err != nil || body.Data == nil {
		return nil, fmt.Errorf("the stored body %.40q was not written by this adapter", d.Body)
	}
	if w.Couple != "" {
		body.Data.Complete(c.dialect.words[payload.CoupleID], w.Couple)
	}
	c.dialect.setWedding(body.Data, w.Key)
	c.dialect.setFacts(body.Data, w)
	c.dialect.setStatus(body.Data, w.Status, w.Marked)
	w.State, w.HasMessage = c.dialect.stateIn(body.Data), c.dialect.hasNotes(body.Data)
	neverDated := w.Status == record.Planned && !body.Data.Has(c.dialect.words[payload.CeremonyTime])
	if d.EventType == event.TypeWeddingDateChanged && neverDated && !w.Marked { // there is nothing to postpone
		return nil, errSameStatus
	}
	if field := c.dialect.missing(d.EventType, body.Data); field != "" {
		return nil, fmt.Errorf("%w: the wedding has no %s yet, or the mappings hold it back", contract.ErrUnsupported, field)
	}

	sent := *d
	if cancels(d.EventType) && !calledOff { // a bridge may act on the type alone
		sent.EventType = event.TypeWeddingDateChanged
	}
	body.Type = sent.EventType
	if sent.Body, err = c.dialect.write(body); err != nil {
		return nil, err
	}
	return c.signedConn.Call(&sent, now)
}

// addStatedFacts adds the facts of a payload that its type has no rule for, so that a preview shows them too.
func (d *dialect) addStatedFacts(data, p payload.Object) {
	for _, name := range d.format.Facts {
		f, declared := fact.Named(name)
		if field := d.words[f.Field]; declared && p.Has(f.Field) && !data.Has(field) {
			if value, err := f.Type.Read(p[f.Field]); err == nil && value != "" {
				data[field] = f.Type.Encode(value)
			}
		}
	}
}

// setWedding states the wedding's ID, if there is one.
func (d *dialect) setWedding(data payload.Object, id string) {
	if id != "" {
		data.SetText(d.words[fieldWedding], id)
	}
}

// setFacts replaces an event's values with the wedding's.
func (d *dialect) setFacts(data payload.Object, w *record.Wedding) {
	for _, name := range d.format.Facts {
		f, declared := fact.Named(name)
		field := d.words[f.Field]
		value, known := w.Values[name]
		switch {
		case !declared, !known, w.Rewritten[name] && data.Has(field):
		case value != "":
			data[field] = f.Type.Encode(value)
		case name != record.FactStart:
			data[field] = clearedValue(f)
		case w.PostponedFrom != "": // bridges require a start, so the marked record stays on its former date
			data.SetText(field, w.PostponedFrom)
		}
	}
}

// stateIn returns the fields that describe the wedding, in a fixed order. The notes and the previous values belong to the event.
func (d *dialect) stateIn(data payload.Object) (state []byte) {
	ofEvent := []string{d.words[payload.Notes], d.words[payload.PreviousCeremonyTime], d.words[payload.PreviousGuestCount]}
	for _, field := range slices.Sorted(maps.Keys(data)) {
		if !slices.Contains(ofEvent, field) {
			state = append(append(state, field...), data[field]...)
		}
	}
	return state
}

// hasNotes reports whether the notes have more than a status's mark.
func (d *dialect) hasNotes(data payload.Object) bool {
	field := d.words[payload.Notes]
	return record.Planned.Marked(cmp.Or(data.Scalar(field), string(data.Raw(field)))) != ""
}

// clearedValue returns the value that erases a fact, because a system keeps a field that is left out.
func clearedValue(f *fact.Declaration) json.RawMessage {
	switch {
	case f.Name == record.FactPlace:
		return json.RawMessage(`"To be announced"`)
	case f.Type == fact.List:
		return json.RawMessage(`[]`)
	}
	return json.RawMessage(`null`)
}

// setStatus states the status, and puts its mark before the notes, where it shows even if the bridge knows no status.
// wasMarked says that the record may have an earlier mark, which empty notes then remove.
func (d *dialect) setStatus(data payload.Object, status record.Status, wasMarked bool) {
	data.SetText(d.words[payload.Status], string(status))
	field := d.words[payload.Notes]
	notes := cmp.Or(data.Scalar(field), string(data.Raw(field)))
	switch marked := status.Marked(notes); {
	case marked == "" && !wasMarked:
		delete(data, field)
	case marked == "" || marked != strings.TrimSpace(notes):
		data.SetText(field, marked)
	}
}

// readCoupleID reads a couple's ID from a webhook. A wedding without a couple is sent with its explicit name in that place.
func readCoupleID(raw json.RawMessage) (any, string) {
	text, _ := payload.Scalar(raw)
	if name := event.ParseWeddingName(text); name.Kind == event.WeddingID && event.ValidSegment(name.ID) {
		return text, ""
	}
	return convert.ID(raw)
}

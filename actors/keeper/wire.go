package keeper

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
)

// wireMessage is a request between nodes, such as {"id":"w1","command":{"ifVersion":3,"merge":"w2"}}.
type wireMessage struct {
	Key     string      `json:"id"`
	Request wireRequest `json:"command"`
}

// wireRequest is a JSON object with some options and one field for the command.
type wireRequest struct {
	Request
	notify     *bool  // belongs to a RemoveParticipant
	checkpoint bool   // makes a Report a Checkpoint
	unknown    string // the last field that decoding has skipped
}

// wireField is a field of a wireRequest.
type wireField struct {
	name  string
	value any // a pointer
	omit  bool
}

func (w *wireRequest) options() []wireField {
	return []wireField{
		{name: "name", value: &w.Name, omit: w.Name == event.WeddingName{}},
		{name: "notify", value: &w.notify, omit: w.notify == nil},
		{name: "checkpoint", value: &w.checkpoint, omit: !w.checkpoint},
		{name: "ifVersion", value: &w.IfVersion, omit: w.IfVersion == nil},
		{name: "waited", value: &w.Waited, omit: w.Waited == 0},
		{name: "bulk", value: &w.Bulk, omit: !w.Bulk},
		{name: "commandId", value: &w.CommandID, omit: w.CommandID == ""},
	}
}

// EncodeRequest encodes a request to the wedding with a key, for another node.
func EncodeRequest(key string, r Request) ([]byte, error) {
	w := wireRequest{Request: r}
	switch c := r.Command.(type) {
	case *RemoveParticipant:
		w.notify = c.Notify
	case *Checkpoint:
		w.checkpoint = true
	}
	return event.Encode(&wireMessage{Key: key, Request: w})
}

// MarshalJSONTo implements json.MarshalerTo.
func (w *wireRequest) MarshalJSONTo(enc *jsontext.Encoder) error {
	declared, err := commands.of(w.Command)
	if err != nil {
		return err
	}
	if err := enc.WriteToken(jsontext.BeginObject); err != nil {
		return err
	}
	for _, f := range append(w.options(), wireField{name: declared.field, value: declared.value(w.Command)}) {
		if f.omit {
			continue
		}
		if err := enc.WriteToken(jsontext.String(f.name)); err != nil {
			return err
		}
		if err := json.MarshalEncode(enc, f.value); err != nil {
			return err
		}
	}
	return enc.WriteToken(jsontext.EndObject)
}

// DecodeRequest is the inverse of [EncodeRequest]. It fails unless data has exactly one known command, and that is valid.
// It ignores other fields, because they may be options of a newer release.
func DecodeRequest(data []byte) (key string, r Request, err error) {
	var m wireMessage
	if err := event.Decode(data, &m); err != nil {
		return "", Request{}, err
	}
	w := &m.Request
	r = w.Request
	switch c := w.Command.(type) {
	case nil:
		if w.unknown != "" {
			return "", Request{}, fmt.Errorf("%w %.80q", ErrUnknownCommand, w.unknown)
		}
	case *RemoveParticipant:
		c.Notify = w.notify
	case *Report:
		if w.checkpoint {
			r.Command = (*Checkpoint)(c)
		}
	}
	if err := r.validate(); err != nil {
		return "", Request{}, err
	}
	return m.Key, r, nil
}

// UnmarshalJSONFrom implements json.UnmarshalerFrom.
func (w *wireRequest) UnmarshalJSONFrom(dec *jsontext.Decoder) error {
	first, err := dec.ReadToken()
	if err != nil {
		return err
	}
	if first.Kind() != '{' {
		return fmt.Errorf("%w: it is not an object", ErrInvalidCommand)
	}
	for dec.PeekKind() != '}' {
		field, err := dec.ReadToken()
		if err != nil {
			return err
		}
		if err := w.decodeField(dec, field.String()); err != nil {
			return err
		}
	}
	_, err = dec.ReadToken()
	return err
}

func (w *wireRequest) decodeField(dec *jsontext.Decoder, field string) error {
	for _, option := range w.options() {
		if option.name == field {
			return json.UnmarshalDecode(dec, option.value)
		}
	}
	declared := commands.byField[field]
	if declared == nil {
		w.unknown = field
		return dec.SkipValue()
	}
	if kind := dec.PeekKind(); kind == 'n' || kind == 'f' { // null and false mean that the command is absent
		return dec.SkipValue()
	}
	if w.Command != nil {
		return fmt.Errorf("%w %q: the request already has a command", ErrInvalidCommand, field)
	}
	w.Command = declared.create()
	return json.UnmarshalDecode(dec, declared.value(w.Command))
}

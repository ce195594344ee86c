package outbox

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

const (
	// maxRowBytes limits the size of a row's event, as text; if exceeded: the row is set aside. The largest payload fits with its channels.
	maxRowBytes = 2 * event.MaxPayloadBytes
	// maxChannels limits the channels of a row's event; if exceeded: the row is set aside. The API has the same limit.
	maxChannels = 1000
)

// row is a pending row of the outbox.
type row struct {
	Seq      int64
	ID       string
	Created  int64   // in Unix microseconds
	Age      float64 // in seconds, by the database's clock
	Position *uint64 // the log's position before the first attempt; nil if there was none
	Size     int
	Event    string  // empty if Size exceeds maxRowBytes
	Writes   bool    // it has a write instead of an event
	Change   *string // the same for the writes that take effect together
	Subject  string  // the wedding or contact that a write is about
	Quiet    bool    // nobody is notified of the write
	Mark     string  // "change" or "load" if the row is a mark; see schema.sql
	Error    string  // why the row is set aside, if it is
	Waiting  string  // the removals that it keeps, as JSON; see waiting.go
	Approved bool    // those removals may take effect
	Tables   string  // the committed rows of its subject; only the first result of [table.subject] has them

	wait      wait      // from Waiting
	inserted  time.Time // by this node's clock
	oneOfMany bool      // its transaction changes other weddings too
}

func (r row) isMark() bool { return r.Mark != "" }

func (r row) notifies() bool { return !r.Quiet }

// pendingSince returns when the row's lag and latency began. The wait for a person is neither, so an approved row has just arrived.
func (r row) pendingSince() time.Time {
	if r.Approved {
		return time.Now()
	}
	return r.inserted
}

func (r row) checkSize() error {
	if r.Size > maxRowBytes {
		return fmt.Errorf("the event is %d bytes; the limit is %d, and %d for its payload", r.Size, maxRowBytes, event.MaxPayloadBytes)
	}
	return nil
}

// decode reads the row's JSON into v. Its error names no Go types.
func (r row) decode(v any) error {
	d := json.NewDecoder(strings.NewReader(r.Event))
	d.DisallowUnknownFields()
	err := d.Decode(v)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("%s is a JSON %s", cmp.Or(strings.TrimPrefix(wrong.Field, "."), "the event"), wrong.Value)
	}
	if wrong, ok := errors.AsType[*time.ParseError](err); ok {
		return fmt.Errorf("occurredAt is %q", wrong.Value)
	}
	return err
}

// write is the content of a row that has an operation. Package mirror validates the values.
type write struct {
	Operation string                     `json:"operation"`
	Wedding   id                         `json:"wedding"`
	ID        id                         `json:"id"`
	Fields    map[string]json.RawMessage `json:"fields"`
	Unchanged map[string]json.RawMessage `json:"unchanged"`
	Quiet     bool                       `json:"quiet"`
	Change    id                         `json:"change"`
	Waiting   json.RawMessage            `json:"waiting"`
	Approved  bool                       `json:"approved"`
	BlockedAt *uint64                    `json:"heldAt"`
}

func (w write) forMirror() mirror.Write {
	return mirror.Write{Operation: w.Operation, ID: string(w.ID), Fields: w.Fields, Unchanged: w.Unchanged}
}

func (r row) write() (w write, _ error) {
	if err := r.checkSize(); err != nil {
		return w, err
	}
	if err := r.decode(&w); err != nil {
		return w, fmt.Errorf(`%.300w; insert writes with the functions from "wedsync outbox init"`, err)
	}
	return w, nil
}

// id is a string or a number, as the keys of a table are.
type id string

func (x *id) UnmarshalJSON(data []byte) error {
	var number json.Number
	if json.Unmarshal(data, &number) == nil {
		*x = id(number)
		return nil
	}
	return json.Unmarshal(data, (*string)(x))
}

// broadcast decodes the row's event. Package ingest validates the values.
func (r row) broadcast() (ingest.Broadcast, error) {
	if err := r.checkSize(); err != nil {
		return ingest.Broadcast{}, err
	}
	var e struct {
		Channels      []string        `json:"channels"`
		Type          string          `json:"type"`
		Payload       json.RawMessage `json:"payload"`
		OccurredAt    time.Time       `json:"occurredAt"`
		WeddingID     id              `json:"weddingId"`
		CorrelationID string          `json:"correlationId"`
	}
	if err := r.decode(&e); err != nil {
		return ingest.Broadcast{}, fmt.Errorf("%.300w; the event must be an object with a list of channels, a type and a payload, "+
			"and may have a weddingId, a correlationId and an occurredAt such as 2027-06-12T16:00:00+02:00", err)
	}
	if n := len(e.Channels); n == 0 || n > maxChannels {
		return ingest.Broadcast{}, fmt.Errorf("the event has %d channels; it must have 1 to %d", n, maxChannels)
	}
	if e.Payload == nil {
		return ingest.Broadcast{}, errors.New("the event has no payload; use {} for an empty one")
	}
	slices.Sort(e.Channels)
	return ingest.Broadcast{Channels: slices.Compact(e.Channels), Draft: ingest.Draft{
		ID: r.ID, Type: e.Type, Payload: e.Payload, OccurredAt: cmp.Or(e.OccurredAt, time.UnixMicro(r.Created)),
		WeddingID: string(e.WeddingID), CorrelationID: e.CorrelationID, Unattended: true, Verbatim: true, Source: "api", // the product itself
		Publisher: event.OutboxPublisher,
	}}, nil
}

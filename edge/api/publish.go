package api

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"net/http"
	"reflect"
	"time"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// followed is the response to a publish request. It has a Settlement if the request has the wait parameter.
type followed struct {
	ingest.Receipt
	Warnings []string `json:"warnings,omitempty" doc:"The facts that the event leaves unchanged, because its sender can only propose them, or because the wedding has newer values."`
	*deliveries.Settlement
}

// requestedWait returns how long the publisher wants to wait for deliveries, or 0 for no wait. It refuses any other parameter.
func requestedWait(who *access.Caller, r *http.Request) (time.Duration, error) {
	if r.URL.RawQuery == "" {
		return 0, nil
	}
	if err := checkQuery(r, deliveries.WaitParam); err != nil {
		return 0, err
	}
	wait, err := deliveries.ParseWait(r.URL.Query().Get(deliveries.WaitParam))
	if err == nil && wait > 0 {
		err = op.Allow(who, access.DeliveriesRead)
	}
	return wait, err
}

// Publication is the body of a publish request.
type Publication struct {
	Type          string          `json:"type" example:"timeline.updated" doc:"The event type. It begins with a letter and may contain a-z 0-9 . _ and -."`
	Payload       json.RawMessage `json:"payload" doc:"An object of at most 256 KiB, 16 levels and 1000 keys. Markup and control characters are removed from strings."`
	ID            string          `json:"id,omitempty" maxLength:"128" doc:"Makes the request safe to retry. Default: a new UUIDv7."`
	OccurredAt    string          `json:"occurredAt,omitempty" format:"date-time" doc:"Default: now."`
	CorrelationID string          `json:"correlationId,omitempty" maxLength:"128" doc:"Links the event to everything that it causes. Default: the event id."`
	WeddingID     looseID         `json:"weddingId,omitempty" maxLength:"128" doc:"The wedding that the event belongs to. Default: the payload's weddingId or coupleId."`
}

// publisher carries out a publish request, and returns the status and the body of its response.
type publisher func(who *access.Caller, w http.ResponseWriter, r *http.Request, wait time.Duration) (status int, answer any, err error)

// publishing authenticates the caller, checks the publish scope, the wait parameter and any channel in the path, and
// then calls publish. It honors an idempotency key.
func (a *API) publishing(publish publisher) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var wait time.Duration
		who, err := a.authenticate(r)
		if err == nil {
			err = op.Allow(who, access.ChannelsPublish)
		}
		if err == nil {
			wait, err = requestedWait(who, r)
		}
		if channel := r.PathValue("name"); err == nil && channel != "" {
			err = visible.ReachChannel(who, channel)
		}
		if err != nil {
			problem.Write(w, r, err)
			return
		}
		access.StrangerOf(r).Known()
		if key, given := idempotencyKey(r); given {
			a.once(w, r, attempt{who: who, key: key}, func(w http.ResponseWriter, r *http.Request) { publish.serve(who, w, r, wait) })
			return
		}
		publish.serve(who, w, r, wait)
	}
}

func (publish publisher) serve(who *access.Caller, w http.ResponseWriter, r *http.Request, wait time.Duration) {
	status, answer, err := publish(who, w, r, wait)
	if err != nil {
		problem.Write(w, r, err)
		return
	}
	w.Header()["Content-Type"] = []string{"application/json"}
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(answer) // fails only if the client has disconnected
}

// readObject reads a request's body, which must be a JSON object within the limits.
func readObject(w http.ResponseWriter, r *http.Request, limits ingest.Limits) ([]byte, error) {
	body, err := problem.ReadBody(w, r, int64(limits.Bytes))
	if err != nil {
		return nil, err
	}
	body = bytes.TrimPrefix(body, []byte("\uFEFF"))
	return body, ingest.CheckObject(body, limits)
}

// publishOne handles POST /api/channels/{name}/publish.
func (a *API) publishOne(who *access.Caller, w http.ResponseWriter, r *http.Request, wait time.Duration) (status int, answer any, err error) {
	body, err := readObject(w, r, a.limits)
	if err != nil {
		return 0, nil, err
	}
	p := &Publication{}
	if err := decodeStrictly(body, p, ""); err != nil {
		return 0, nil, err
	}
	if len(p.Payload) == 0 {
		return 0, nil, problem.New(problem.FieldInvalid, "payload is missing")
	}
	draft, err := p.draft(who, r)
	if err != nil {
		return 0, nil, err
	}
	draft.Channel = r.PathValue("name")
	receipt, err := a.cfg.Publisher.Publish(r.Context(), draft)
	if err != nil {
		return 0, nil, err
	}
	places := []deliveries.Place{{Seq: receipt.Seq, Duplicate: receipt.Duplicate}}
	return statusOf(places), followed{receipt, warningsOf(receipt.Warning), a.Deliveries.ProgressOf(r.Context(), who, places, wait)}, nil
}

// warningsOf returns the list for a warning that may be empty.
func warningsOf(warning string) []string {
	if warning == "" {
		return nil
	}
	return []string{warning}
}

// draft converts the publication to a draft. The caller sets the channel.
func (p *Publication) draft(who *access.Caller, r *http.Request) (ingest.Draft, error) {
	var at time.Time
	if p.OccurredAt != "" {
		var err error
		if at, err = time.Parse(time.RFC3339, p.OccurredAt); err != nil {
			return ingest.Draft{}, problem.New(problem.FieldInvalid, "occurredAt %.60q is not an RFC 3339 time", p.OccurredAt)
		}
	}
	return ingest.Draft{
		Type: p.Type, Payload: p.Payload, ID: p.ID, OccurredAt: at, Source: "api", Sender: op.SenderOf(who), Author: op.AuthorOf(who),
		Publisher: who.Publisher(), CorrelationID: p.CorrelationID, TraceParent: r.Header.Get(problem.TraceHeader), WeddingID: string(p.WeddingID),
		Verbatim: !who.Bound(),
	}, nil
}

// decodeStrictly decodes a well-formed JSON object and rejects unknown fields. others lists the valid fields
// beyond those of Publication, for the error message.
func decodeStrictly(body []byte, into any, others string) error {
	err := input.Strict(body, into)
	if err == nil {
		return nil
	}
	if kind, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		field, want := kind.Field, "a string"
		switch kind.Type.Kind() {
		case reflect.Slice:
			want = "a list"
		case reflect.Struct:
			field, want = "an event", "an object"
		}
		return problem.New(problem.FieldInvalid, "%s cannot be a %s; it must be %s", field, kind.Value, want)
	}
	return problem.New(problem.FieldInvalid, "%v; valid fields are %stype, payload, id, occurredAt, correlationId and weddingId", err, others)
}

// looseID is an ID that can also be given as a whole number, as a database's IDs often are.
type looseID string

// UnmarshalJSONFrom implements [jsonv2.UnmarshalerFrom].
func (id *looseID) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	if d.PeekKind() != '0' {
		return errors.ErrUnsupported
	}
	number, err := d.ReadValue()
	if bytes.ContainsAny(number, ".eE") {
		return &jsonv2.SemanticError{JSONKind: '0'}
	}
	*id = looseID(number)
	return err
}

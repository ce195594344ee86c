package api

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// Local gives in-process callers, such as the admin page, access to the API without HTTP. It runs the same
// handlers, with the same scope checks, access checks and audit records. Its errors are problems. It is safe
// for concurrent use.
//
// Most methods call one operation, which their comment names by its OpenAPI operation id. When a page needs
// something new, add a method next to the operation's handler.
type Local struct {
	api *API
	who caller
}

// Live is the response of the live operation.
type Live = liveReport

// Delivered is a delivery with its outcomes, attempts and receipts.
type Delivered = traced

// As returns the API for a caller. The request supplies the client address for audit records. Mount must have
// been called.
func (a *API) As(who *access.Caller, r *http.Request) Local {
	c := caller{Caller: a.empower(who), from: a.cfg.Source(r)}
	if c.Plans() {
		c.changedBy = byPlanner
	}
	return Local{a, c}
}

// Caller returns the caller that l acts for.
func (l Local) Caller() *access.Caller { return l.who.Caller }

// Audit records an action, or a rejected attempt, that the caller made outside the API.
func (l Local) Audit(ctx context.Context, action, target, detail string, err error) {
	l.api.audit(context.WithValue(ctx, callerKey{}, l.who), nil, action, target, detail, err)
}

// run calls f as the named operation: it checks the caller's scopes and applies the timeout.
func run[T any](ctx context.Context, l Local, operation string, f func(context.Context) (T, error)) (none T, err error) {
	op := l.api.operations[operation]
	if op == nil {
		panic("api: there is no operation " + operation)
	}
	limit, _ := op.Metadata[timeoutKey].(time.Duration)
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, callerKey{}, l.who), cmp.Or(limit, maxWork))
	defer cancel()
	if err := allowOperation(l.who.Caller, op); err != nil {
		l.api.audit(ctx, nil, "access.refuse", operation, "", err)
		return none, err
	}
	out, err := f(ctx)
	if err != nil {
		return none, problemOf(err)
	}
	return out, nil
}

// call is like run, for an operation's handler. It also validates the body. The response is never nil.
func call[I, O any](ctx context.Context, l Local, operation string, f func(context.Context, *I) (*O, error), in *I) (*O, error) {
	out, err := run(ctx, l, operation, func(ctx context.Context) (*O, error) {
		if err := checkBody(in); err != nil {
			return nil, err
		}
		return f(ctx, in)
	})
	return cmp.Or(out, new(O)), err
}

// checkBody validates an input's Body field against its schema, as huma does for an HTTP request.
func checkBody(in any) error {
	field := reflect.ValueOf(in).Elem().FieldByName("Body")
	if !field.IsValid() {
		return nil
	}
	text, err := json.Marshal(field.Interface())
	if err != nil {
		return err
	}
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		return err
	}
	if wrong := huma.NewModelValidator().Validate(field.Type(), value); len(wrong) > 0 {
		p := problem.New(problem.FieldInvalid, "some fields are missing or invalid")
		for _, err := range wrong {
			if d, ok := err.(*huma.ErrorDetail); ok { //nolint:errorlint // huma does not wrap it
				p.Errors = append(p.Errors, problem.Field{Field: d.Location, Reason: d.Message})
			}
		}
		return p
	}
	return nil
}

// bodyOf unwraps a response body.
func bodyOf[T any](b *body[T], err error) (T, error) { return cmp.Or(b, &body[T]{}).Body, err }

func errOf[T any](_ *T, err error) error { return err }

func items[T any](b *body[page[T]], err error) ([]T, error) { return b.Body.Items, err }

func paged[T any](b *body[page[T]], err error) ([]T, string, error) {
	return b.Body.Items, b.Body.Next, err
}

func taggedBody[T any](out *tagged[T], err error) (T, error) {
	return cmp.Or(out, &tagged[T]{}).Body, err
}

// Healths returns the health of all integrations (integrations-health).
func (l Local) Healths(ctx context.Context) ([]event.Health, error) {
	return items(call(ctx, l, "integrations-health", l.api.healths, &healthsInput{Limit: 1 << 30}))
}

// Health returns an integration's health (integration-health).
func (l Local) Health(ctx context.Context, id string) (event.Health, error) {
	return bodyOf(call(ctx, l, "integration-health", l.api.health, &idInput{id}))
}

// SLO returns the SLO report (slo).
func (l Local) SLO(ctx context.Context, by analytics.Dimension, since string, limit int) (analytics.SLOReport, error) {
	return l.FindSLO(ctx, SLOSought{By: string(by), Since: since}, limit, false)
}

// FindSLO is like SLO, but also takes an end time, and can compare with the previous period.
func (l Local) FindSLO(ctx context.Context, what SLOSought, limit int, compare bool) (analytics.SLOReport, error) {
	return bodyOf(call(ctx, l, "slo", l.api.slo, &sloInput{SLOSought: what, Limit: limit, Compare: compare}))
}

// SLOSeries returns one group's SLO results over time (slo-series).
func (l Local) SLOSeries(ctx context.Context, by analytics.Dimension, key, since string) (analytics.SLOSeries, error) {
	return l.FindSLOSeries(ctx, SLOSought{By: string(by), Since: since}, key)
}

// FindSLOSeries is like SLOSeries, but also takes an end time.
func (l Local) FindSLOSeries(ctx context.Context, what SLOSought, key string) (analytics.SLOSeries, error) {
	return bodyOf(call(ctx, l, "slo-series", l.api.series, &seriesInput{what, key}))
}

// Live returns the counts for the last minutes (live). If minutes is true, it includes the counts for each minute.
func (l Local) Live(ctx context.Context, by analytics.Dimension, key string, last int, minutes bool) (Live, error) {
	return bodyOf(call(ctx, l, "live", l.api.live, &liveInput{string(by), key, last, minutes}))
}

// FindDeliveries returns a page of finished deliveries and the cursor of the next page (find-deliveries).
func (l Local) FindDeliveries(ctx context.Context, what Sought) ([]analytics.DeliveryRow, string, error) {
	return paged(call(ctx, l, "find-deliveries", l.api.findDeliveries, &what))
}

// Delivery returns a delivery (get-delivery).
func (l Local) Delivery(ctx context.Context, id string) (Delivered, error) {
	return bodyOf(call(ctx, l, "get-delivery", l.api.getDelivery, &deliveryInput{id}))
}

// History returns a channel's newest events (history).
func (l Local) History(ctx context.Context, channel string, limit int) ([]Logged, error) {
	h, err := bodyOf(call(ctx, l, "history", l.api.history, &historyInput{Name: channel, Limit: limit}))
	return h.Events, err
}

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

// Integration is the API representation of an integration.
type Integration = integration

// Live is the response of the live operation.
type Live = liveReport

// LiveRow is a row of a [Live] report.
type LiveRow = liveRow

// Delivered is a delivery with its outcomes, attempts and receipts.
type Delivered = traced

// As returns the API for a caller. The request supplies the client address for audit records. Mount must have
// been called.
func (a *API) As(who *access.Caller, r *http.Request) Local {
	return Local{a, caller{a.empower(who), a.cfg.Source(r)}}
}

// Caller returns the caller that l acts for.
func (l Local) Caller() *access.Caller { return l.who.Caller }

// Audit records an action, or a rejected attempt, that the caller made outside the API.
func (l Local) Audit(ctx context.Context, action, target, detail string, err error) {
	l.api.audit(context.WithValue(ctx, callerKey{}, l.who), nil, action, target, detail, err)
}

// call runs f as the named operation: it checks the caller's scopes, validates the body and applies the timeout.
func call[I, O any](ctx context.Context, l Local, operation string, f func(context.Context, *I) (*O, error), in *I) (*O, error) {
	op := l.api.operations[operation]
	if op == nil {
		panic("api: there is no operation " + operation)
	}
	limit, _ := op.Metadata[timeoutKey].(time.Duration)
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, callerKey{}, l.who), cmp.Or(limit, maxWork))
	defer cancel()
	if err := allowOperation(l.who.Caller, op); err != nil {
		l.api.audit(ctx, nil, "access.refuse", operation, "", err)
		return nil, err
	}
	if err := checkBody(in); err != nil {
		return nil, err
	}
	out, err := f(ctx, in)
	if err != nil {
		return nil, problemOf(err)
	}
	return out, nil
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
func bodyOf[T any](b *body[T], err error) (T, error) {
	if err != nil {
		var none T
		return none, err
	}
	return b.Body, nil
}

func errOf[T any](_ *T, err error) error { return err }

func items[T any](b *body[page[T]], err error) ([]T, error) {
	p, err := bodyOf(b, err)
	return p.Items, err
}

func taggedBody[T any](out *tagged[T], err error) (T, error) {
	if err != nil {
		var none T
		return none, err
	}
	return out.Body, nil
}

// valueOf dereferences the result of a function that has no HTTP endpoint.
func valueOf[T any](out *T, err error) (T, error) {
	if err != nil {
		var none T
		return none, err
	}
	return *out, nil
}

// Integrations returns up to limit integrations whose ids follow after (list-integrations).
func (l Local) Integrations(ctx context.Context, after string, limit int) ([]Integration, error) {
	return items(call(ctx, l, "list-integrations", l.api.listIntegrations, &listInput{After: after, Limit: limit}))
}

// Integration returns an integration (get-integration).
func (l Local) Integration(ctx context.Context, id string) (Integration, error) {
	return taggedBody(call(ctx, l, "get-integration", l.api.getIntegration, &idInput{id}))
}

// Healths returns the health of all integrations (integrations-health).
func (l Local) Healths(ctx context.Context) ([]event.Health, error) {
	return items(call(ctx, l, "integrations-health", l.api.healths, &healthsInput{Limit: 1 << 30}))
}

// Health returns an integration's health (integration-health).
func (l Local) Health(ctx context.Context, id string) (event.Health, error) {
	return bodyOf(call(ctx, l, "integration-health", l.api.health, &idInput{id}))
}

// DefaultLimits returns the node's limits, which apply if neither an integration nor its vendor sets one.
func (l Local) DefaultLimits() event.Limits { return l.api.cfg.Limits }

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

// Sought is the filter for [Local.FindDeliveries]. Empty fields match everything.
type Sought = deliveriesInput

// FindDeliveries returns a page of finished deliveries and the cursor of the next page (find-deliveries).
func (l Local) FindDeliveries(ctx context.Context, what Sought) ([]analytics.DeliveryRow, string, error) {
	p, err := bodyOf(call(ctx, l, "find-deliveries", l.api.findDeliveries, &what))
	return p.Items, p.Next, err
}

// Delivery returns a delivery (get-delivery).
func (l Local) Delivery(ctx context.Context, id string) (Delivered, error) {
	return bodyOf(call(ctx, l, "get-delivery", l.api.getDelivery, &deliveryInput{id}))
}

// Logged is a stored event with its sequence number.
type Logged = logged

// History returns a channel's newest events (history).
func (l Local) History(ctx context.Context, channel string, limit int) ([]Logged, error) {
	h, err := bodyOf(call(ctx, l, "history", l.api.history, &historyInput{Name: channel, Limit: limit}))
	return h.Events, err
}

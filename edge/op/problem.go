package op

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

// AnalyticsFailed converts the error of a query, if there is one.
func AnalyticsFailed(err error) error {
	if err == nil {
		return nil
	}
	return problem.New(problem.AnalyticsFailed, "ClickHouse did not respond; see the node's log for details").Because(err)
}

// ProblemOf converts a backend error to the problem that the caller sees.
func ProblemOf(err error) *problem.Problem {
	var invalid *registry.InvalidError
	var channel *event.ChannelError
	var field *event.FieldError
	var settings *contract.SettingsError
	var limit *event.OwnerLimitError
	var overload *event.OverloadError
	var full *layout.FullError
	switch {
	case errors.As(err, &overload):
		return problem.New(problem.LogUnavailable, "%v", overload).After(overload.RetryAfter).Because(err)
	case errors.As(err, &limit):
		return problem.New(problem.OwnerLimited, "%v", limit).Because(err)
	case errors.As(err, &invalid):
		return InvalidProblem(invalid)
	case errors.As(err, &settings):
		return WithFields(problem.New(problem.IntegrationBroken, "some %s settings or secrets are missing or invalid", settings.Vendor), FieldsOf(settings)...)
	case errors.As(err, &field):
		p := problem.New(problem.FieldInvalid, "%v", field)
		if field.Field != "" {
			p.Errors = []problem.Field{FieldOf(field)}
		}
		return p
	case errors.As(err, &channel):
		if strings.ContainsAny(channel.Name, "*{}") {
			return problem.New(problem.ChannelWildcard, "%q contains wildcards; use the channel's full name", channel.Name)
		}
		return problem.New(problem.ChannelInvalid, "%v", channel)
	case errors.Is(err, routing.ErrUnknown):
		return problem.New(problem.IntegrationUnknown, "there is no such integration").Because(err)
	case errors.Is(err, delivery.ErrNoLeaseholder):
		return problem.New(problem.EngineUnavailable, "no reachable node owns the integration right now; try again").After(time.Second).Because(err)
	case errors.Is(err, registry.ErrChanged), errors.Is(err, facts.ErrChanged):
		return problem.New(problem.PreconditionFailed, "another request has just changed this resource; fetch it again and retry").Because(err)
	case errors.Is(err, registry.ErrConflict), errors.Is(err, stream.ErrConflict):
		return problem.New(problem.Conflict, "another request changed this resource; fetch it again and retry").Because(err)
	case errors.Is(err, registry.ErrSeal):
		return problem.New(problem.SecretsUnreadable, "this node's master key cannot decrypt the stored secrets; start the node with the key that encrypted them, or delete the integration").Because(err)
	case errors.Is(err, registry.ErrClosed), errors.Is(err, access.ErrClosed), errors.Is(err, stream.ErrClosed):
		return problem.New(problem.ShuttingDown, "the node is shutting down").After(5 * time.Second).Because(err)
	case errors.As(err, &full):
		return problem.New(problem.LogFull, "the log is full: %v", full).After(30 * time.Second).Because(err)
	case errors.Is(err, stream.ErrFull):
		return problem.New(problem.LogFull, "the log is full").After(30 * time.Second).Because(err)
	case errors.Is(err, logerr.ErrDamaged):
		return problem.New(problem.LogUnavailable, "%v", err).After(30 * time.Second).Because(err)
	case errors.Is(err, keeper.ErrOutcomeUnknown):
		return problem.New(problem.LogUnavailable, "the change was interrupted, and may or may not have been saved; check the wedding before you try again").After(time.Second).Because(err)
	case errors.Is(err, stream.ErrUnavailable), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return problem.New(problem.LogUnavailable, "the log did not respond in time; the operation may still have succeeded").After(time.Second).Because(err)
	}
	return problem.Of(err)
}

// WithFields adds invalid fields to p, and returns it.
func WithFields(p *problem.Problem, fields ...problem.Field) *problem.Problem {
	p.Errors = append(p.Errors, fields...)
	return p
}

// FieldOf converts an invalid field for a problem.
func FieldOf(e *event.FieldError) problem.Field {
	return problem.Field{Field: e.Field, Reason: e.Reason}
}

// InvalidProblem converts a validation error to a problem that lists the invalid fields.
func InvalidProblem(invalid *registry.InvalidError) *problem.Problem {
	code := problem.IntegrationInvalid
	if invalid.What == "mapping" {
		code = problem.MappingInvalid
	}
	p := problem.New(code, "%v", invalid.Err)
	if expression, ok := errors.AsType[*registry.ExpressionError](invalid); ok {
		p.Detail = "the mapping has an invalid expression"
		p.Errors = []problem.Field{{
			Field: expression.Field, Reason: expression.At.Error(), Line: expression.At.Line, Column: expression.At.Column, Text: expression.At.Text,
		}}
	}
	if field, ok := errors.AsType[*event.FieldError](invalid); ok {
		p.Errors = []problem.Field{FieldOf(field)}
	}
	if settings, ok := errors.AsType[*contract.SettingsError](invalid); ok {
		p.Detail = "some " + settings.Vendor + " settings or secrets are missing or invalid"
		p.Errors = FieldsOf(settings)
	}
	return p
}

// FieldsOf converts the invalid settings of an integration for a problem.
func FieldsOf(e *contract.SettingsError) []problem.Field {
	return lists.Map(e.Problems, func(f contract.Problem) problem.Field { return problem.Field{Field: f.Field, Reason: f.Reason} })
}

// RequireAnalytics returns the analytics store s, or a problem if it is nil.
func RequireAnalytics[S comparable](s S, starting bool) (none S, _ error) {
	switch {
	case s != none:
		return s, nil
	case starting:
		return none, problem.New(problem.AnalyticsMissing, "ClickHouse is starting; try again in a moment").After(time.Second)
	}
	return none, problem.New(problem.AnalyticsMissing, "this node has no ClickHouse; records stay in the log until it has one (see docs/operate/install.md). The overview and the objectives still cover the last hour")
}

package op_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type auditLog []event.Audit

func (l *auditLog) Audit(a event.Audit) { *l = append(*l, a) }

func newSet(log *auditLog) *op.Set { return &op.Set{Audit: &op.Audit{Log: log, Now: time.Now}} }

func asAdmin(t *testing.T) context.Context {
	t.Helper()
	return op.WithCaller(t.Context(), op.Caller{Caller: access.Everybody("admin")})
}

type note struct {
	Text string `json:"text" maxLength:"3"`
}

func TestAnOperationChecksItsScopesAndItsBody(t *testing.T) {
	t.Parallel()
	var log auditLog
	var stored []string
	put := op.AddAction(newSet(&log).Under("notes"), "put-note", op.NoRoute, func(_ context.Context, in *op.Body[note]) error {
		stored = append(stored, in.Body.Text)
		return nil
	}, op.Needs(access.WeddingsWrite), "")

	if err := put(t.Context(), op.BodyOf(note{"no"})); problem.Of(err).Code != problem.ScopeMissing {
		t.Errorf("without a caller: %v", err)
	}
	if len(log) != 1 || log[0].Action != "access.refuse" || log[0].Target != "put-note" {
		t.Errorf("audited %+v", log)
	}
	p := problem.Of(put(asAdmin(t), op.BodyOf(note{"long"})))
	if p.Code != problem.FieldInvalid || len(p.Errors) != 1 || p.Errors[0].Field != "text" {
		t.Errorf("with a long text: %+v", p)
	}
	if err := put(asAdmin(t), op.BodyOf(note{"yes"})); err != nil {
		t.Error(err)
	}
	if !slices.Equal(stored, []string{"yes"}) {
		t.Errorf("stored %q", stored)
	}
}

func TestAnErrorBecomesAProblemWithoutAResult(t *testing.T) {
	t.Parallel()
	get := op.Add(newSet(nil).Under("notes"), "get-note", op.NoRoute, func(context.Context, *op.None) (*note, error) {
		return &note{"old"}, registry.ErrConflict
	}, op.Needs(), "")
	out, err := get(asAdmin(t), op.None{})
	if out.Text != "" || problem.Of(err).Code != problem.Conflict || !errors.Is(err, registry.ErrConflict) {
		t.Errorf("got %+v, %v", out, err)
	}
}

func TestANestedOperationHasTheOuterTimeLimit(t *testing.T) {
	t.Parallel()
	r := newSet(nil).Under("notes")
	inner := op.Add(r, "inner", op.NoRoute, func(ctx context.Context, _ *op.None) (*time.Time, error) {
		deadline, _ := ctx.Deadline()
		return &deadline, nil
	}, op.Needs(), "")
	outer := op.Add(r, "outer", op.NoRoute, func(ctx context.Context, _ *op.None) (*time.Time, error) {
		deadline, err := inner(ctx, op.None{})
		return &deadline, err
	}, op.Needs(), "", op.Timeout(time.Hour))

	for limit, call := range map[time.Duration]op.Func[op.None, time.Time]{op.MaxWork: inner, time.Hour: outer} {
		began := time.Now()
		deadline, err := call(asAdmin(t), op.None{})
		if err != nil || deadline.Before(began.Add(limit)) || time.Until(deadline) > limit {
			t.Errorf("got a limit of %v, want %v: %v", deadline.Sub(began), limit, err)
		}
	}
}

func TestAChangeHasAnETagAndMayBeIncomplete(t *testing.T) {
	t.Parallel()
	type change struct {
		Pending bool `query:"pending"`
	}
	set := newSet(nil)
	outcome := func(c *change) op.Outcome { return op.Outcome{Version: 7, Incomplete: c.Pending} }
	op.Add(set.Under("notes"), "change-note", "POST /note", func(_ context.Context, in *change) (*change, error) {
		return in, nil
	}, op.Needs(), "", op.Changes(outcome))
	mux, spec := http.NewServeMux(), set.Routes[0]
	spec.Register(humago.New(mux, huma.DefaultConfig("notes", "1")), huma.Operation{Method: spec.Method, Path: spec.Path})

	for pending, status := range map[bool]int{false: http.StatusOK, true: http.StatusAccepted} {
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/note?pending="+strconv.FormatBool(pending), http.NoBody))
		if etag := w.Header().Get("ETag"); w.Code != status || etag != `"7"` {
			t.Errorf("pending %v: status %d, ETag %s", pending, w.Code, etag)
		}
	}
}

package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/problem"
)

type eventTypeInput struct {
	Name string `path:"name" doc:"The event type, such as ceremony.moved."`
}

type putEventTypeInput struct {
	Name string `path:"name" doc:"The event type, such as ceremony.moved."`
	Body eventtypes.Type
}

func (a *API) routeEventTypes(h huma.API) {
	const path, item = "/api/event-types", "/api/event-types/{name}"
	op := func(id, method, path, summary string, scopes ...access.Scope) huma.Operation {
		return huma.Operation{OperationID: id, Method: method, Path: path, Tags: []string{"channels"}, Summary: summary, Security: needs(scopes...)}
	}
	handle(h, op("event-types", http.MethodGet, path, "List event types"), func(context.Context, *struct{}) (*body[page[eventtypes.Type]], error) {
		return &body[page[eventtypes.Type]]{page[eventtypes.Type]{Items: a.cfg.EventTypes.All()}}, nil
	})
	handle(h, op("event-type", http.MethodGet, item, "Get an event type"), func(_ context.Context, in *eventTypeInput) (*body[eventtypes.Type], error) {
		t, err := a.cfg.EventTypes.Get(in.Name)
		return &body[eventtypes.Type]{t}, noType(err)
	})
	handle(h, op("put-event-type", http.MethodPut, item, "Create or replace an event type", access.Admin), a.putEventType)
	remove := op("delete-event-type", http.MethodDelete, item, "Delete an event type, or reset a built-in type to its default", access.Admin)
	handle(h, remove, func(ctx context.Context, in *eventTypeInput) (*struct{}, error) {
		err := noType(a.cfg.EventTypes.Delete(ctx, in.Name))
		a.audit(ctx, nil, "event-type.delete", in.Name, "", err)
		return nil, err
	})
}

func (a *API) putEventType(ctx context.Context, in *putEventTypeInput) (_ *body[eventtypes.Type], err error) {
	defer func() { a.audit(ctx, nil, "event-type.put", in.Name, "", err) }()
	if in.Body.Name != "" && in.Body.Name != in.Name {
		return nil, problem.New(problem.FieldInvalid, "the name %.80q in the body does not match %.80q in the path", in.Body.Name, in.Name)
	}
	in.Body.Name = in.Name
	if err := a.cfg.EventTypes.Put(ctx, in.Body); err != nil {
		return nil, err
	}
	t, err := a.cfg.EventTypes.Get(in.Name)
	return &body[eventtypes.Type]{t}, err
}

func noType(err error) error {
	if errors.Is(err, eventtypes.ErrUnknown) {
		return problem.New(problem.EventTypeUnknown, "%v", err)
	}
	return err
}

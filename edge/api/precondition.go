package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/visible"
)

const ifMatchHeader = "If-Match"

// matcher returns a resource's stored revision, or a problem unless it satisfies an If-Match header.
type matcher func(ctx context.Context, id, ifMatch string) (uint64, error)

// matcherFor returns the resource with an ETag that a path belongs to. match is nil if there is none.
func (a *API) matcherFor(path string) (noun string, match matcher) {
	switch collection, _, _ := strings.Cut(path, "{id}"); collection {
	case "/api/weddings/":
		return "wedding", a.matchWedding
	case "/api/integrations/":
		return "integration", a.Integrations.Match
	case "/api/mappings/", mappings.ChannelConfigPath + "/":
		return "mapping", a.Mappings.Match
	}
	return "", nil
}

// conditional documents and enforces If-Match for a write to a resource with an ETag, unless its input has that header.
func (a *API) conditional(spec *op.Spec, operation *huma.Operation, h http.HandlerFunc) http.HandlerFunc {
	noun, match := a.matcherFor(operation.Path)
	declared := slices.ContainsFunc(operation.Parameters, func(p *huma.Param) bool { return p.Name == ifMatchHeader })
	if !declared && (match == nil || !spec.Writes()) {
		return h
	}
	operation.Responses["412"] = &huma.Response{Description: "The precondition failed, and nothing was changed", Content: operation.Responses["default"].Content}
	if declared {
		return h
	}
	operation.Parameters = append(operation.Parameters, &huma.Param{
		Name: ifMatchHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString}, Description: "The ETag that the " + noun + " must still have.",
	})
	return func(w http.ResponseWriter, r *http.Request) {
		p := op.Precondition{Header: strings.Join(r.Header.Values(ifMatchHeader), ",")}
		if p.Header == "" {
			h(w, r)
			return
		}
		revision, err := match(r.Context(), r.PathValue("id"), p.Header)
		if err != nil {
			problem.Write(w, r, op.ProblemOf(err))
			return
		}
		if p.Header != "*" {
			p.Revision = &revision
		}
		h(w, r.WithContext(op.WithPrecondition(r.Context(), p)))
	}
}

func (a *API) matchWedding(ctx context.Context, id, ifMatch string) (uint64, error) {
	w, _, err := visible.ReadWedding(ctx, a.cfg.Weddings, id)
	if errors.Is(err, facts.ErrNotFound) && op.CheckVersion(ifMatch, 0, false) == nil {
		return 0, nil
	}
	if errors.Is(err, facts.ErrNotFound) {
		return 0, visible.UnknownWedding(id)
	}
	if err != nil {
		return 0, err
	}
	stored := w.Version
	if err := a.cfg.Weddings.AddUnapplied(ctx, w); err != nil {
		return 0, err
	}
	return stored, op.CheckVersion(ifMatch, w.Version, true)
}

package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/problem"
)

const ifMatchHeader = "If-Match"

// precondition is an If-Match header that held when the request began. An operation that changes its resource's ETag
// must also pass the revision to the store, which compares it as it writes.
type precondition struct {
	header   string
	revision *uint64 // the stored one that matched; nil if any will do
}

type preconditionKey struct{}

func preconditionOf(ctx context.Context) precondition {
	p, _ := ctx.Value(preconditionKey{}).(precondition)
	return p
}

// matcher returns a resource's stored revision, or a problem unless it satisfies an If-Match header.
type matcher func(ctx context.Context, id, ifMatch string) (uint64, error)

// matcherFor returns the resource with an ETag that a path belongs to. match is nil if there is none.
func (a *API) matcherFor(path string) (noun string, match matcher) {
	switch collection, _, _ := strings.Cut(path, "{id}"); collection {
	case "/api/weddings/":
		return "wedding", a.matchWedding
	case "/api/integrations/":
		return "integration", a.matchIntegration
	case "/api/mappings/", channelConfig + "/":
		return "mapping", a.matchMapping
	}
	return "", nil
}

// conditional documents and enforces If-Match for a write to a resource with an ETag, unless its input has that header.
func (a *API) conditional(op *huma.Operation, h http.HandlerFunc) http.HandlerFunc {
	noun, match := a.matcherFor(op.Path)
	declared := slices.ContainsFunc(op.Parameters, func(p *huma.Param) bool { return p.Name == ifMatchHeader })
	if !declared && (match == nil || !writes(op)) {
		return h
	}
	op.Responses["412"] = &huma.Response{Description: "The precondition failed, and nothing was changed", Content: op.Responses["default"].Content}
	if declared {
		return h
	}
	op.Parameters = append(op.Parameters, &huma.Param{
		Name: ifMatchHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString}, Description: "The ETag that the " + noun + " must still have.",
	})
	return func(w http.ResponseWriter, r *http.Request) {
		p := precondition{header: strings.Join(r.Header.Values(ifMatchHeader), ",")}
		if p.header == "" {
			h(w, r)
			return
		}
		revision, err := match(r.Context(), r.PathValue("id"), p.header)
		if err != nil {
			problem.Write(w, r, problemOf(err))
			return
		}
		if p.header != "*" {
			p.revision = &revision
		}
		h(w, r.WithContext(context.WithValue(r.Context(), preconditionKey{}, p)))
	}
}

func (a *API) matchWedding(ctx context.Context, id, ifMatch string) (uint64, error) {
	w, _, err := a.readWedding(ctx, id)
	if errors.Is(err, facts.ErrNotFound) && checkVersion(ifMatch, 0, false) == nil {
		return 0, nil
	}
	if errors.Is(err, facts.ErrNotFound) {
		return 0, unknownWedding(id)
	}
	if err != nil {
		return 0, err
	}
	stored := w.Version
	if err := a.cfg.Weddings.AddUnapplied(ctx, w); err != nil {
		return 0, err
	}
	return stored, checkVersion(ifMatch, w.Version, true)
}

func (a *API) matchIntegration(ctx context.Context, id, ifMatch string) (uint64, error) {
	e, err := a.entry(ctx, id)
	if err != nil {
		return 0, err
	}
	return e.Revision, checkRevision(ifMatch, "integration", e.Revision)
}

func (a *API) matchMapping(ctx context.Context, id, ifMatch string) (uint64, error) {
	m, err := a.mapping(ctx, id)
	return m.Revision, cmp.Or(err, checkRevision(ifMatch, "mapping", m.Revision))
}

func checkRevision(ifMatch, noun string, revision uint64) error {
	if ifMatch == "*" || slices.Contains(revisionsIn(ifMatch), revision) {
		return nil
	}
	return problem.New(problem.PreconditionFailed, "the %s has the ETag %s, but If-Match has %.80s; fetch it again and retry", noun, etag(revision), ifMatch)
}

// revisionsIn returns the numbers of the ETags in an If-Match header that can be from this API.
func revisionsIn(ifMatch string) (all []uint64) {
	for tag := range strings.SplitSeq(ifMatch, ",") {
		digits := strings.Trim(strings.TrimPrefix(strings.TrimSpace(tag), "W/"), `"`)
		if n, err := strconv.ParseUint(digits, 10, 64); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// configWriter makes the changes of integrations and mappings whose input has no revision.
type configWriter interface {
	Delete(ctx context.Context, id string) error
	Pause(ctx context.Context, id string, p event.Pause) error
	Resume(ctx context.Context, id string) error
	DeleteMapping(ctx context.Context, id string) error
}

// configWriter returns a writer that enforces the request's precondition.
func (a *API) configWriter(ctx context.Context) configWriter {
	if revision := preconditionOf(ctx).revision; revision != nil && a.registry != nil {
		return a.registry.At(*revision)
	}
	return struct {
		Integrations
		Controls
		Mappings
	}{a.cfg.Integrations, a.cfg.Controls, a.cfg.Mappings}
}

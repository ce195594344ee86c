package api

import (
	"context"

	"github.com/wedsync/wedsync/actors"
)

// Mapping is the API representation of a mapping.
type Mapping = mapping

// Create creates an integration with a generated id (create-integration).
func (l Local) Create(ctx context.Context, in Integration) (Integration, error) {
	return taggedBody(call(ctx, l, "create-integration", l.api.createIntegration, &createInput{in}))
}

// CreateMapping creates a mapping with a generated id (create-mapping).
func (l Local) CreateMapping(ctx context.Context, m Mapping) (Mapping, error) {
	return taggedBody(call(ctx, l, "create-mapping", l.api.createMapping, &createMappingInput{m}))
}

// CompareMapping shows how the mapping would change the deliveries of the last events (preview-mapping).
func (l Local) CompareMapping(ctx context.Context, m Mapping, last int) (actors.Comparison, error) {
	in := &previewMappingInput{}
	in.Body.Mapping, in.Body.Last = m, last
	return bodyOf(call(ctx, l, "preview-mapping", l.api.previewMapping, in))
}

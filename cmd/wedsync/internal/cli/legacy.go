package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/problem"
)

// lacksEndpoint reports whether a node has refused a request because its release has no such endpoint. Every release words that
// in the same way. A wrong --addr or an empty ID also leads to no endpoint, but not with such a path.
func lacksEndpoint(p *api.Problem) bool {
	return strings.HasPrefix(p.Detail, `no endpoint at "/api/`) && !strings.Contains(p.Detail, `/"`)
}

// lacksImportOption reports whether a node has refused an option of an import that release 1.3 does not have.
func lacksImportOption(p *api.Problem) bool {
	return slices.ContainsFunc(p.Errors, func(f api.Field) bool {
		return f.Reason == "unexpected property" && slices.Contains([]string{"body.basic", "body.overwrite", "body.fresh", "body.exact", "body.skip"}, f.Field)
	})
}

// earlierRelease returns the problem that an upgraded node would report in place of the client's node.
func (c *Client) earlierRelease() *ProblemError {
	kind := problem.Lookup(problem.UpgradeUnfinished)
	return &ProblemError{
		Status: kind.Status, Code: problem.UpgradeUnfinished, Title: kind.Title,
		Detail: fmt.Sprintf("finish the upgrade first: the node at %s runs an earlier release than this command", c.base),
	}
}

// AwaitsUpgrade reports whether err says that a node is too old for a request.
func AwaitsUpgrade(err error) bool {
	p, ok := errors.AsType[*ProblemError](err)
	return ok && p.Code == problem.UpgradeUnfinished
}

// RequireImports returns an error if the node runs release 1.2, which ignores the parameters that it does not know. Later
// releases have the endpoint for imports, and respond to a GET with 405.
func (c *Client) RequireImports(ctx context.Context) error {
	resp, err := c.API.Do(ctx, http.MethodGet, "/api/imports", nil, nil)
	if err == nil {
		_ = resp.Body.Close()
	}
	if err := c.Explain(err); AwaitsUpgrade(err) {
		return err
	}
	return nil // the command's own request reports any other failure
}

// Backfill replaces BackfillIntegration of [Client.Raw], which omits empty fields. The node accepts a repeated idempotency key
// only with the same bytes, so that method could not resume a run that an earlier release has begun.
func (c *Client) Backfill(ctx context.Context, id string, body map[string]any, header ...string) error {
	resp, err := c.raw.Do(ctx, http.MethodPost, "/api/integrations/"+url.PathEscape(id)+"/backfill", nil, body, header...)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

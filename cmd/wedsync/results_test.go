package main

import (
	"context"
	"encoding/json"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/edge/access"
)

// The tests decode the output of the commands into types of their own, as a script would.

// connection says how to reach ClickHouse as the read-only user.
type connection struct {
	DSN      string `json:"dsn"`
	URL      string `json:"url,omitempty"` // of the HTTP interface, if it is known
	User     string `json:"user"`
	Password string `json:"password"`
	Database string `json:"database"`
}

// createdKey is the response of POST /api/keys.
type createdKey struct {
	access.Key
	Text string `json:"key"`
}

// backfillSum holds the totals of a run.
type backfillSum struct {
	Run        string                 `json:"run"`
	Since      time.Time              `json:"since"`
	Until      time.Time              `json:"until"`
	Start      time.Time              `json:"start"`
	DryRun     bool                   `json:"dryRun"`
	Sent       int                    `json:"sent"` // deliveries
	Superseded int                    `json:"superseded"`
	Dead       int                    `json:"dead"`
	Events     []resend.BackfillCount `json:"events"`
}

const supersededText = "superseded by a newer update to the same recipient"

// dataCounts counts the stored items about a couple or a person.
type dataCounts struct {
	eraser.Erased
	Weddings, Contacts, Calendars, Portal, Rows int
}

func (w dataCounts) none() bool { return w == dataCounts{} }

type eraseResult struct {
	Analytics     bool
	Removed, Left dataCounts
	Settings      []struct{ Kind, ID string }
	Elsewhere     []struct{ What, Until string }
}

// retriedWarning is printed when the erase request had to be retried.
const retriedWarning = "the request was retried, so these counts omit data removed by earlier attempts; the audit log has those counts"

func integrationPath(id, action string) string {
	return strings.TrimSuffix("/api/integrations/"+url.PathEscape(id)+"/"+action, "/")
}

// The actions of a plan.
const (
	actionCreate    = "create"
	actionChange    = "change"
	actionDelete    = "delete"
	actionUnchanged = "unchanged"
)

// applyStep is one step of a plan: the action for one integration, mapping or event type.
type applyStep struct {
	Kind    string   `json:"kind"`
	ID      string   `json:"id"`
	Action  string   `json:"action"`
	Changes []string `json:"changes,omitempty"` // such as `settings.url: "a" -> "b"`
	Secrets []string `json:"secrets,omitempty"` // names of the secrets to set; the plan cannot know whether their values change
}

func (a *applyStep) idle() bool { return a.Action == actionUnchanged && len(a.Secrets) == 0 }

// manifest is a file for "wedsync apply".
type manifest struct {
	Integrations []struct {
		event.Integration
		Secrets map[string]string `json:"secrets"`
	}
	Mappings []event.Mapping
}

// fetchJSON sends any request, and returns the response both as a T and as JSON.
func fetchJSON[T any](ctx context.Context, c *cli.Client, method, path string, query url.Values, in any) (T, json.RawMessage, error) {
	resp, err := c.API.Do(ctx, method, path, query, in)
	if err != nil {
		return cli.Decode[T](cli.Response{Err: c.Explain(err)})
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return cli.Decode[T](cli.Response{JSON: text, Err: err})
}

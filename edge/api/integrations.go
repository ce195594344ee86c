package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"iter"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// integration is the API representation of an integration. A response can be sent back as a request.
type integration struct {
	V             int               `json:"v,omitempty" doc:"The record's format version. Ignored in requests."`
	ID            string            `json:"id,omitempty" doc:"1 to 64 characters from A-Za-z0-9_-. In a request, it must match the id in the path."`
	Name          string            `json:"name,omitempty" maxLength:"128"`
	Vendor        string            `json:"vendor" doc:"See /api/vendors. Cannot be changed."`
	Category      event.Category    `json:"category,omitempty" doc:"Defaults to the vendor's category. Required if the vendor has none: a built-in category or a name of your own, such as florist, of up to 64 characters from a-z 0-9 and -."`
	Owner         map[string]string `json:"owner,omitempty" minProperties:"1" doc:"Such as supplierId=42. The integration gets no events whose channel or payload names a different owner."`
	Everybody     bool              `json:"everybody,omitempty" doc:"True if the integration has no owner and gets all owners' events. A system without an owner must set this; an account for email, SMS, WhatsApp or Slack need not."`
	Unencrypted   bool              `json:"unencrypted,omitempty" doc:"True if the integration may call a public address without TLS. Without it, such an address is refused unless the integration already has it."`
	Account       string            `json:"account,omitempty" doc:"The id of another integration with the same vendor, whose settings and secrets this one shares. This integration then sets only to and language."`
	Settings      json.RawMessage   `json:"settings,omitempty" doc:"An object. See /api/vendors for each vendor's fields."`
	Channel       string            `json:"channel,omitempty" doc:"The channel that incoming webhooks are published on, such as couple:{coupleId}."`
	Limits        event.Limits      `json:"limits,omitzero"`
	Disabled      bool              `json:"disabled,omitempty" doc:"A disabled integration neither sends nor receives. Its deliveries are skipped."`
	Paused        *event.Pause      `json:"paused,omitempty" doc:"Set while the integration is paused and its deliveries are queued. Omitting it in a request keeps an existing pause."`
	Revision      uint64            `json:"revision,omitempty" doc:"If set in a request, the request fails unless this is still the stored revision."`
	Contact       string            `json:"contact,omitempty" doc:"The id of the contact that the integration belongs to; change it there. Ignored in requests."`
	Problems      []problem.Field   `json:"problems,omitempty" doc:"Missing or invalid settings that prevent the integration from working. Ignored in requests."`
	Warnings      []problem.Field   `json:"warnings,omitempty" doc:"Settings that work but may not do what you expect. Ignored in requests."`
	Secrets       []string          `json:"secretNames,omitempty" doc:"The names of the secrets that are set. Omitted from lists and ignored in requests."`
	OldSecrets    []string          `json:"oldSecrets,omitempty" doc:"The names of rotated secrets whose previous value is still valid. Omitted from lists and ignored in requests."`
	OldSecretsEnd time.Time         `json:"oldSecretsEnd,omitzero" doc:"When the previous values expire. Omitted if they stay valid until retired. Ignored in requests."`

	InSettings bool `json:"inSettings,omitempty" doc:"True if the settings of the installation or an agency name the integration in accounts. Ignored in requests."`

	ownerName string // from the owner's contact; may be empty
}

func (a *API) view(e *registry.Entry) integration {
	in := e.Copy()
	problems, warnings := diagnose(e)
	return integration{
		V: in.V, ID: in.ID, Name: in.Name, Vendor: in.Vendor, Category: in.Category, Owner: in.Owner, Everybody: in.Everybody, Account: in.Account, Settings: in.Settings,
		Channel: in.Channel, Limits: in.Limits, Unencrypted: in.Unencrypted, Disabled: in.Disabled, Paused: in.Paused, Revision: e.Revision,
		Problems: problems, Warnings: warnings, Contact: a.cfg.Contacts.OfIntegration(&in), ownerName: a.cfg.Contacts.NameOf(in.Owner),
		InSettings: a.inSettings(&in),
	}
}

// event converts the request body to an integration with the given id.
func (in *integration) event(id string) event.Integration {
	return event.Integration{
		ID: id, Name: in.Name, Vendor: in.Vendor, Category: in.Category, Owner: in.Owner, Everybody: in.Everybody, Account: in.Account, Settings: in.Settings,
		Channel: in.Channel, Limits: in.Limits, Unencrypted: in.Unencrypted, Disabled: in.Disabled, Paused: in.Paused, Revision: in.Revision,
	}
}

// viewWithSecretNames is like view, but also lists the secrets' names, which requires decrypting them.
func (a *API) viewWithSecretNames(e *registry.Entry) integration {
	in := a.view(e)
	in.Secrets, _ = e.SecretNames() // a decryption error is already in Problems
	in.OldSecrets, in.OldSecretsEnd = e.OldSecrets(), e.Integration.OldSecretsEnd
	return in
}

// diagnose returns the problems that stop an integration from working, and any warnings about its settings.
func diagnose(e *registry.Entry) (problems, warnings []problem.Field) {
	conn, err := e.Callable()
	if warner, ok := conn.(contract.Warner); ok && err == nil {
		for _, w := range warner.Warnings() {
			warnings = append(warnings, problem.Field{Field: w.Field, Reason: w.Reason})
		}
	}
	if account := e.Integration.Account; account != "" {
		return withoutAccount(connectProblems(err), account), slices.DeleteFunc(warnings, ofAccount)
	}
	for _, to := range e.Plain() {
		warnings = append(warnings, problem.Field{Field: "settings", Reason: "events are sent to " + to + " without TLS, so anyone on the network path can read them"})
	}
	return connectProblems(err), warnings
}

// ofAccount reports whether a field of an integration that shares an account comes from that account.
func ofAccount(f problem.Field) bool {
	return !slices.Contains([]string{"account", "settings.to", "settings.language", "settings.time_zone"}, f.Field)
}

// withoutAccount replaces the problems of a shared account with a reference to it, because they can quote its
// settings. The account's own view lists them.
func withoutAccount(problems []problem.Field, account string) []problem.Field {
	if !slices.ContainsFunc(problems, ofAccount) {
		return problems
	}
	return append(slices.DeleteFunc(problems, ofAccount), problem.Field{Field: "account", Reason: "the shared account " + account + " has missing or invalid settings; ask its admin to fix them"})
}

// connectProblems converts an error from connecting an integration to a list of invalid fields.
func connectProblems(err error) []problem.Field {
	if err == nil {
		return nil
	}
	if settings, ok := errors.AsType[*contract.SettingsError](err); ok {
		return fieldsOf(settings)
	}
	return []problem.Field{{Field: "vendor", Reason: problemOf(err).Detail}}
}

type idInput struct {
	ID string `path:"id" doc:"The integration."`
}

type putInput struct {
	ID      string `path:"id" doc:"The integration."`
	IfMatch string `header:"If-Match" doc:"The ETag of the version to replace."`
	Body    integration
}

type listInput struct {
	After    string         `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit    int            `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
	Vendor   string         `query:"vendor" doc:"Filters by vendor."`
	Category event.Category `query:"category" doc:"Filters by category."`
}

func (a *API) routeIntegrations(r router) {
	handle(r, "list-integrations", "GET /api/integrations", a.listIntegrations, needs(access.IntegrationsRead),
		"List integrations")
	handle(r, "get-integration", "GET /api/integrations/{id}", a.getIntegration, needs(access.IntegrationsRead),
		"Get an integration")
	handle(r, "create-integration", "POST /api/integrations", a.createIntegration, needs(access.IntegrationsWrite),
		"Create an integration with a generated id", responds(http.StatusCreated))
	handle(r, "put-integration", "PUT /api/integrations/{id}", a.putIntegration, needs(access.IntegrationsWrite),
		"Create or replace an integration",
		details("Secrets are set in a separate request. Until then, the problems field lists the missing ones. An API key that is bound to an owner "+
			"can only replace existing integrations here, and must use POST to create one."))
	handle(r, "delete-integration", "DELETE /api/integrations/{id}", a.deleteIntegration, needs(access.IntegrationsWrite),
		"Delete an integration and its secrets",
		details("Its pending deliveries are skipped."))
}

// entry returns an integration if it exists and the caller can access it.
func (a *API) entry(ctx context.Context, id string) (*registry.Entry, error) {
	if e, ok := a.cfg.Integrations.Lookup(id); ok && callerOf(ctx).manages(&e.Integration) {
		return e, nil
	}
	return nil, noIntegration(id)
}

func noIntegration(id string) error {
	return problem.New(problem.IntegrationUnknown, "there is no integration %.80q", id)
}

func (a *API) listIntegrations(ctx context.Context, in *listInput) (*body[page[integration]], error) {
	c, out := callerOf(ctx), page[integration]{Items: []integration{}}
	for e := range a.integrationsAfter(event.Integration{ID: in.After, Vendor: in.Vendor, Category: in.Category, Owner: c.Owner()}, in.Limit+1) {
		if !c.manages(&e.Integration) {
			continue
		}
		if len(out.Items) == max(in.Limit, 1) {
			out.Next = out.Items[len(out.Items)-1].ID
			break
		}
		out.Items = append(out.Items, a.view(e))
	}
	return &body[page[integration]]{out}, nil
}

// integrationsAfter calls [registry.Registry.IntegrationsAfter]. If the integrations are kept elsewhere, it ignores like.Owner.
func (a *API) integrationsAfter(like event.Integration, expected int) iter.Seq[*registry.Entry] {
	if a.registry != nil {
		return a.registry.IntegrationsAfter(like, expected)
	}
	return func(yield func(*registry.Entry) bool) {
		for _, x := range a.cfg.Integrations.Integrations() {
			otherVendor := like.Vendor != "" && x.Vendor != like.Vendor
			otherCategory := like.Category != "" && x.Category != like.Category
			if x.ID <= like.ID || otherVendor || otherCategory {
				continue
			}
			if e, ok := a.cfg.Integrations.Lookup(x.ID); ok && !yield(e) {
				return
			}
		}
	}
}

// paginate returns the page that follows the id after. The list must be sorted by id.
func paginate[T any](all []T, after string, limit int, id func(T) string) (items []T, next string) {
	from, found := slices.BinarySearchFunc(all, after, func(x T, after string) int { return cmp.Compare(id(x), after) })
	if found {
		from++
	}
	all = all[from:]
	if len(all) <= limit {
		return all, ""
	}
	return all[:limit], id(all[limit-1])
}

func etag(revision uint64) string { return `"` + strconv.FormatUint(revision, 10) + `"` }

func (a *API) getIntegration(ctx context.Context, in *idInput) (*tagged[integration], error) {
	e, err := a.entry(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	return &tagged[integration]{etag(e.Revision), a.viewWithSecretNames(e)}, nil
}

func (a *API) putIntegration(ctx context.Context, in *putInput) (_ *tagged[integration], err error) {
	defer a.onIntegration(ctx, "integration.put", in.ID)("", &err)
	if err := a.mayPut(callerOf(ctx), in.ID, in.Body.ID, in.IfMatch, &in.Body.Revision); err != nil {
		return nil, err
	}
	return a.storeIntegration(ctx, in.ID, &in.Body)
}

func (a *API) createIntegration(ctx context.Context, in *body[integration]) (_ *tagged[integration], err error) {
	id := idFor(ctx, registry.GeneratedPrefix)
	defer a.onIntegration(ctx, "integration.put", id)("", &err)
	if in.Body.ID != "" || in.Body.Revision != 0 {
		return nil, problem.New(problem.FieldInvalid, "id and revision are assigned by the server; use PUT to choose your own id")
	}
	return a.storeIntegration(ctx, id, &in.Body)
}

// newID returns a random id.
func newID(prefix string) string { return prefix + strings.ToLower(rand.Text()[:16]) }

func (a *API) storeIntegration(ctx context.Context, id string, b *integration) (*tagged[integration], error) {
	wanted := b.event(id)
	if err := a.admit(callerOf(ctx), &wanted); err != nil {
		return nil, err
	}
	stored, err := a.put(ctx, wanted)
	if err != nil {
		return nil, err
	}
	e, err := a.entry(ctx, id)
	if err != nil {
		return nil, err // another request has already deleted it
	}
	return &tagged[integration]{etag(stored.Revision), a.viewWithSecretNames(e)}, nil
}

// admit sets the owner of an integration that the caller wants to store, and checks that the caller may store it.
func (a *API) admit(c caller, in *event.Integration) error {
	if err := assignOwner(c, in); err != nil {
		return err
	}
	if in.Account != "" && !a.reachable(c, in.Account) {
		return problem.New(problem.IntegrationInvalid, "account: there is no integration %.80q", in.Account)
	}
	if c.Agency() != "" && a.cfg.Contacts.Verified(in) {
		return problem.New(problem.IntegrationInvalid, "%s is an address that its owner has verified, so only she can change it, in her portal", in.ID)
	}
	a.chargeIntegration(c, in)
	return cmp.Or(a.checkCeilings(c, in), a.checkRedirect(c, *in))
}

// put stores an integration, and keeps an existing pause unless the request sets one. If the request has no
// revision, put retries on conflicts.
func (a *API) put(ctx context.Context, in event.Integration) (event.Integration, error) {
	asked, pause := in.Revision, in.Paused
	for {
		e, exists := a.cfg.Integrations.Lookup(in.ID)
		switch {
		case exists && !callerOf(ctx).manages(&e.Integration):
			return in, noIntegration(in.ID)
		case asked > 0 && (!exists || e.Revision != asked):
			return in, problem.New(problem.PreconditionFailed, "the integration %q is not at revision %d", in.ID, asked)
		case exists:
			in.Revision = e.Revision
			if pause == nil {
				in.Paused = e.Copy().Paused
			}
		}
		if err := a.checkExposure(callerOf(ctx), &in, nil); err != nil {
			return in, err
		}
		stored, err := a.cfg.Integrations.Put(ctx, in)
		if !errors.Is(err, registry.ErrConflict) {
			return stored, err
		}
		if asked > 0 {
			return stored, registry.ErrChanged
		}
		if err := ctx.Err(); err != nil {
			return stored, err
		}
	}
}

// checkPut checks that the ids in the path and the body match, and sets revision from If-Match.
func checkPut(path, body, ifMatch string, revision *uint64) error {
	if body != "" && body != path {
		return problem.New(problem.FieldInvalid, "the id %.80q in the body does not match %.80q in the path", body, path)
	}
	switch path {
	case "health", "channel-config":
		return problem.New(problem.FieldInvalid, "the id %q is reserved by the API; choose another", path)
	}
	if ifMatch == "" || ifMatch == "*" {
		return nil
	}
	wanted := revisionsIn(ifMatch)
	if len(wanted) != 1 || wanted[0] == 0 {
		return problem.New(problem.PreconditionFailed, "If-Match %.80q is not an ETag from this API", ifMatch)
	}
	*revision = wanted[0]
	return nil
}

func (a *API) deleteIntegration(ctx context.Context, in *idInput) (*struct{}, error) {
	return control(ctx, a, "integration.delete", in.ID, a.configWriter(ctx).Delete, func(context.Context, *idInput) (*struct{}, error) { return nil, nil })
}

// notFoundAsProblem converts the registry's ErrNotFound to a problem.
func notFoundAsProblem(err error, id string) error {
	if errors.Is(err, registry.ErrNotFound) {
		return noIntegration(id)
	}
	return err
}

// Integration is the API representation of an integration.
type Integration = integration

// Integrations returns up to limit integrations whose ids follow after (list-integrations).
func (l Local) Integrations(ctx context.Context, after string, limit int) ([]Integration, error) {
	return items(call(ctx, l, "list-integrations", l.api.listIntegrations, &listInput{After: after, Limit: limit}))
}

// Integration returns an integration (get-integration).
func (l Local) Integration(ctx context.Context, id string) (Integration, error) {
	return taggedBody(call(ctx, l, "get-integration", l.api.getIntegration, &idInput{id}))
}

// DefaultLimits returns the node's limits, which apply if neither an integration nor its vendor sets one.
func (l Local) DefaultLimits() event.Limits { return l.api.cfg.Limits }

// Put creates or replaces an integration (put-integration). If it has a revision, that must match the stored one.
func (l Local) Put(ctx context.Context, in Integration) (Integration, error) {
	return taggedBody(call(ctx, l, "put-integration", l.api.putIntegration, &putInput{ID: in.ID, Body: in}))
}

// Create creates an integration with a generated id (create-integration).
func (l Local) Create(ctx context.Context, in Integration) (Integration, error) {
	return taggedBody(call(ctx, l, "create-integration", l.api.createIntegration, &body[integration]{in}))
}

// DeleteIntegration deletes an integration and its secrets (delete-integration).
func (l Local) DeleteIntegration(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "delete-integration", l.api.deleteIntegration, &idInput{id}))
}

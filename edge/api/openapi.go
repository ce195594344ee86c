package api

import (
	"cmp"
	"net/http"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
)

const (
	openAPIPath  = "/api/openapi"
	schemaPrefix = "#/components/schemas/"
)

// OpenAPI returns the document that a node serves at /api/openapi.json, with the version "dev".
func OpenAPI() ([]byte, error) {
	return New(Config{}).mount(http.NewServeMux()).MarshalJSON()
}

func config(version string) huma.Config {
	format := huma.Format{Marshal: encodeResponse, Unmarshal: input.Unmarshal}
	return huma.Config{
		OpenAPI: &huma.OpenAPI{
			OpenAPI: "3.1.0",
			Info: &huma.Info{
				Title: "wedsync", Version: cmp.Or(version, "dev"),
				Description: "Connects the channels of a wedding-planning product with the systems of its vendors. " +
					"Errors are RFC 9457 problems; their codes are listed at /api/problems.",
			},
			Components: &huma.Components{
				Schemas: huma.NewMapRegistry(schemaPrefix, schemaName),
				SecuritySchemes: map[string]*huma.SecurityScheme{
					securityScheme: {Type: "http", Scheme: "bearer", Description: "An API key. Each operation lists the scopes that it requires. " +
						`/api/scopes lists all scopes, and admin includes them all. A key that is bound to an owner sees only that owner's data. A key that is restricted to some channels and has no owner sees only data without an owner. Everything else is reported as "not found".`},
				},
			},
			Security: security(op.Needs()),
			Tags: []*huma.Tag{
				{Name: "channels", Description: "Publishing and reading events."},
				{Name: "weddings", Description: "The current facts of each wedding, its participants, and its personal data."},
				{Name: "contacts", Description: "The people and businesses that are notified, and their addresses."},
				{Name: "agencies", Description: "The planning businesses that share an installation."},
				{Name: "integrations", Description: "Connections to vendors."},
				{Name: "mappings", Description: "Rules that route events to integrations."},
				{Name: "dead letters", Description: "Failed deliveries, kept so that they can be replayed."},
				{Name: "deliveries", Description: "The status of each event at each integration."},
				{Name: "analytics", Description: "Delivery statistics and SLOs. They lag by a few seconds."},
				{Name: "audit", Description: "Who did what."},
				{Name: "keys", Description: "API keys and their scopes."},
				{Name: "portal", Description: "The self-service page for suppliers and couples."},
				{Name: "webhooks", Description: "Endpoints that receive webhooks from vendors."},
				{Name: "cluster", Description: "The nodes, their actors and their keys."},
				{Name: "about", Description: "Information about the node and this API."},
			},
		},
		OpenAPIPath:   openAPIPath,
		Formats:       map[string]huma.Format{"application/json": format, "json": format},
		DefaultFormat: "application/json",
		Transformers:  []huma.Transformer{transform},
	}
}

// schemaName names a schema after its Go type, so renaming a request or response type changes the public
// document and the clients. adapter.Field and the types of weddings get a prefix, to distinguish them from those of package problem.
func schemaName(t reflect.Type, hint string) string {
	name := huma.DefaultSchemaNamer(t, hint)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Name() == "Field" && strings.Contains(t.PkgPath(), "/actors/adapter") {
		return "Vendor" + name
	}
	_, folder, _ := strings.Cut(t.PkgPath(), "/actors/")
	if strings.HasPrefix(folder, "wedding") || folder == "keeper" || folder == "planning/weddings" {
		return "Wedding" + name
	}
	return name
}

func problemResponse(doc *huma.OpenAPI) *huma.Response {
	schema := doc.Components.Schemas.Schema(reflect.TypeFor[problem.Problem](), true, "Problem")
	return &huma.Response{Description: "An error", Content: map[string]*huma.MediaType{problem.ContentType: {Schema: schema}}}
}

// document adds the operations that plain handlers serve, and removes huma's error schemas, which are never used.
func document(doc *huma.OpenAPI) {
	schemas := doc.Components.Schemas.Map()
	delete(schemas, "ErrorModel")
	delete(schemas, "ErrorDetail")
	schema := func(t reflect.Type, hint string) *huma.Schema { return doc.Components.Schemas.Schema(t, true, hint) }
	jsonBody := func(s *huma.Schema) map[string]*huma.MediaType {
		return map[string]*huma.MediaType{"application/json": {Schema: s}}
	}
	text := &huma.Schema{Type: huma.TypeString}
	receipt := jsonBody(schema(reflect.TypeFor[followed](), "Receipt"))
	waiting := &huma.Param{Name: deliveries.WaitParam, In: "query", Schema: text, Description: "A duration such as 10s, at most " + deliveries.MaxWait.String() +
		". Delays the response until all deliveries have finished or the time is up, and includes their status. Requires the scope deliveries:read."}
	path := func(name, what string) *huma.Param {
		return &huma.Param{Name: name, In: "path", Required: true, Schema: text, Description: what}
	}
	doc.AddOperation(&huma.Operation{
		OperationID: "publish", Method: http.MethodPost, Path: "/api/channels/{name}/publish", Tags: []string{"channels"}, Security: security(op.Needs(access.ChannelsPublish)),
		Summary:     "Publish an event",
		Description: "Returns once the event is durably stored. Set an id to make retries safe: for ten minutes, a repeat on the same channel is reported as a duplicate, and a different event with that id is refused with id_reused.",
		Parameters:  []*huma.Param{path("name", "The channel, such as supplier:dashboard:42."), waiting, idempotencyParam()},
		RequestBody: &huma.RequestBody{Required: true, Content: jsonBody(schema(reflect.TypeFor[Publication](), "Publication"))},
		Responses: map[string]*huma.Response{
			"202":     {Description: "The event was stored", Content: receipt},
			"200":     {Description: "The event was already stored", Content: receipt},
			"default": problemResponse(doc),
		},
	})
	either := func(one, list reflect.Type) map[string]*huma.MediaType {
		return jsonBody(&huma.Schema{OneOf: []*huma.Schema{schema(one, ""), schema(list, "")}})
	}
	published := either(reflect.TypeFor[publishedEvent](), reflect.TypeFor[publishResults]())
	doc.AddOperation(&huma.Operation{
		OperationID: "publish-events", Method: http.MethodPost, Path: "/api/events", Tags: []string{"channels"}, Security: security(op.Needs(access.ChannelsPublish)),
		Summary: "Publish an event on several channels, or a list of events",
		Description: "Returns once all events are durably stored. An event is published under one id on all of its channels or on none. If the log fails partway (503), " +
			"publish the event again with the same id to complete it. Each event in a list gets its own result. " +
			"A request is limited to 1 MiB and 1000 events, counting each event once per channel.",
		Parameters:  []*huma.Param{waiting, idempotencyParam()},
		RequestBody: &huma.RequestBody{Required: true, Content: either(reflect.TypeFor[newEvent](), reflect.TypeFor[newEvents]())},
		Responses: map[string]*huma.Response{
			"202":     {Description: "All events were stored", Content: published},
			"200":     {Description: "All events were already stored", Content: published},
			"207":     {Description: "Some events were rejected; see each item's error", Content: jsonBody(schema(reflect.TypeFor[publishResults](), ""))},
			"default": problemResponse(doc),
		},
	})
	object := jsonBody(&huma.Schema{Type: huma.TypeObject})
	expected := map[string]*huma.MediaType{"application/json": object["application/json"], "text/plain": {Schema: text}}
	taken := map[string]*huma.Response{
		"202":     {Description: "Accepted: {\"events\":[{\"id\",\"seq\"}]}", Content: object},
		"200":     {Description: "A duplicate, or the response that the vendor expects", Content: expected},
		"default": problemResponse(doc),
	}
	vendor := []*huma.Param{path("vendor", "Such as venuemaster; see /api/vendors."), path("integrationId", "The integration.")}
	doc.AddOperation(&huma.Operation{
		OperationID: "receive-webhook", Method: http.MethodPost, Path: "/api/webhooks/{vendor}/{integrationId}", Tags: []string{"webhooks"},
		Summary: "Receive a signed webhook in the vendor's own format", Security: security(op.Public()),
		Parameters: vendor, RequestBody: &huma.RequestBody{Required: true, Content: object}, Responses: taken,
	})
	doc.AddOperation(&huma.Operation{
		OperationID: "receive-raw-mail", Method: http.MethodPost, Path: "/api/webhooks/email/{integrationId}/mime", Tags: []string{"webhooks"},
		Summary: "Receive a whole mail from a provider that requires this suffix", Security: security(op.Public()), Parameters: vendor[1:], Responses: taken,
		RequestBody: &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{"*/*": {Schema: text}}},
	})
	doc.AddOperation(&huma.Operation{
		OperationID: "webhook-handshake", Method: http.MethodGet, Path: "/api/webhooks/{vendor}/{integrationId}", Tags: []string{"webhooks"},
		Summary: "Respond to a vendor's URL verification request", Security: security(op.Public()), Parameters: vendor,
		Responses: map[string]*huma.Response{
			"200":     {Description: "The challenge", Content: map[string]*huma.MediaType{"text/plain": {Schema: text}}},
			"default": problemResponse(doc),
		},
	})
	doc.AddOperation(&huma.Operation{
		OperationID: "channel-event", Method: http.MethodPost, Path: "/api/webhooks/channel-events", Tags: []string{"webhooks"},
		Summary: "Receive a signed event from any sender", Security: security(op.Public()),
		Description: "Sign the request with Standard Webhooks headers, or set signature to the lowercase hex HMAC-SHA256 of " +
			"{channelName}.{eventType}.{timestamp}.{raw payload}, using the integration's webhook secret.",
		Parameters: []*huma.Param{
			{Name: "X-Integration-Id", In: "header", Schema: text, Description: "The sender's integration id. Alternatively, use the query parameter integration."},
			{Name: "integration", In: "query", Schema: text},
		},
		RequestBody: &huma.RequestBody{Required: true, Content: jsonBody(schema(reflect.TypeFor[channelEvent](), "ChannelEvent"))},
		Responses:   taken,
	})
	correctSchemas(doc)
}

// channelEvent documents the body that package webhook reads.
type channelEvent struct {
	ChannelName string         `json:"channelName" example:"supplier:dashboard:42"`
	EventType   string         `json:"eventType" example:"timeline.updated"`
	Payload     map[string]any `json:"payload"`
	Timestamp   string         `json:"timestamp,omitempty" doc:"RFC 3339 or Unix seconds, within five minutes of the current time."`
	Signature   string         `json:"signature,omitempty"`
}

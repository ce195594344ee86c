package api_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/runsheets"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// crossing describes how to test an operation across two owners, alpha and beta, who each have a key. Every
// resource of alpha's has "alpha" in its name.
type crossing struct {
	path, body string // %s stands for the resource id
	alpha      string // the id of one of alpha's resources
	nothing    string // an id that does not exist; "" for a list operation

	refused string // the error code for every key that is bound to an owner
	public  bool   // the response has no owner's data
	lists   bool   // the operation searches for resources and returns them
	own     int    // the status that alpha gets; default 200
}

const putBody = `{"vendor":"studiocloud","settings":{"url":"https://crm.example.com/y"},"channel":"supplier:dashboard:{supplierId}"}`

// crossings must list every operation in the document. A missing one fails the test, so that every new
// operation is checked for isolation between owners.
func crossings(dead uint64, key, person string) map[string]crossing {
	item := func(path, body string) crossing {
		return crossing{path: "/api/integrations/%s" + path, body: body, alpha: "alpha-crm", nothing: "gamma-crm"}
	}
	mapping := crossing{path: "/api/mappings/%s", alpha: "alpha-map", nothing: "gamma-map"}
	put := mapping
	put.body = `{"pattern":"supplier:dashboard:alpha","targets":[{"integration":"alpha-crm"}]}`
	config := func(c crossing) crossing { c.path = "/api/integrations/channel-config/%s"; return c }
	letter := crossing{path: "/api/dead-letters/%s", alpha: fmt.Sprint(dead), nothing: "999"}
	replay := letter
	replay.path, replay.own = letter.path+"/replay", 202
	gone := func(c crossing) crossing { c.own = 204; return c }
	unlinkable := func(c crossing) crossing { c.own = 422; return c } // alpha's vendor has no records to link
	accepted := func(c crossing) crossing { c.own = 202; return c }
	wedding := func(path, body string) crossing {
		return crossing{path: "/api/weddings/%s" + path, body: body, alpha: "alpha-day", nothing: "gamma-day"}
	}
	contact := func(body string) crossing {
		return crossing{path: "/api/contacts/%s", body: body, alpha: registry.ContactID(map[string]string{"supplierId": "alpha"}), nothing: "con_gamma"}
	}
	hook := crossing{public: true}
	return map[string]crossing{
		"problems": {public: true}, "vendors": {public: true}, "list-scopes": {public: true},
		"receive-webhook": hook, "receive-raw-mail": hook, "webhook-handshake": hook, "channel-event": hook, // authenticated by the integration's own secret

		"status":                  {path: "/api/status", refused: problem.ScopeMissing},
		"master-key":              {path: "/api/master-key", refused: problem.ScopeMissing},
		"members":                 {path: "/api/cluster/members", refused: problem.ScopeMissing},
		"list-outbox-removals":    {path: "/api/outbox/removals", refused: problem.ScopeMissing},
		"approve-outbox-removals": {path: "/api/outbox/removals/approve", body: `{"ids":["0123456789ab"]}`, refused: problem.ScopeMissing},
		"list-outbox-differences": {path: "/api/outbox/differences", refused: problem.ScopeMissing},

		"actors":             {path: "/api/actors", refused: problem.ScopeMissing},
		"remove-member":      {path: "/api/cluster/members/n2", refused: problem.ScopeMissing},
		"cluster-keys":       {path: "/api/cluster/keys", refused: problem.ScopeMissing},
		"add-cluster-key":    {path: "/api/cluster/keys", body: `{"key":"` + secretA + `"}`, refused: problem.ScopeMissing},
		"use-cluster-key":    {path: "/api/cluster/keys/0123456789/use", refused: problem.ScopeMissing},
		"remove-cluster-key": {path: "/api/cluster/keys/0123456789", refused: problem.ScopeMissing},
		"disconnect-user":    {path: "/api/users/alpha/disconnect", refused: problem.ScopeMissing},
		"drain":              {path: "/api/cluster/drain", refused: problem.ScopeMissing},
		"go-profile":         {path: "/api/debug/pprof/heap", refused: problem.ScopeMissing},
		"backup-log":         {path: "/api/log/backup", refused: problem.ScopeMissing},
		"erase-wedding":      {path: "/api/weddings/c1/erase", body: `{}`, refused: problem.ScopeMissing},
		"export-wedding":     {path: "/api/weddings/c1/data", refused: problem.ScopeMissing},
		"export-person":      {path: "/api/people/data", body: `{"person":"ada@venue.example"}`, refused: problem.ScopeMissing},
		"erase-person":       {path: "/api/people/erase", body: `{"person":"ada@venue.example"}`, refused: problem.ScopeMissing},
		"slo":                {path: "/api/slo?by=integration"},
		"slo-series":         {path: "/api/slo/series?by=integration&key=%s", alpha: "alpha-crm", nothing: "gamma-crm"},
		"live":               {path: "/api/live?by=integration"},

		"publish": {
			path: "/api/channels/%s/publish", body: `{"type":"a.b","payload":{}}`,
			alpha: "supplier:dashboard:alpha", nothing: "supplier:dashboard:gamma", own: 202,
		},
		"publish-events":  {path: "/api/events", body: `{"channels":["supplier:dashboard:alpha"],"type":"a.b","payload":{}}`, own: 202},
		"recent-channels": {path: "/api/channels"},
		"presence":        {path: "/api/channels/%s/presence", alpha: "supplier:dashboard:alpha", nothing: "supplier:dashboard:gamma"},
		"history":         {path: "/api/channels/%s/history", alpha: "supplier:dashboard:alpha", nothing: "supplier:dashboard:gamma"},

		"list-integrations":     {path: "/api/integrations"},
		"create-integration":    {path: "/api/integrations", body: putBody, own: 201},
		"integrations-health":   {path: "/api/integrations/health"},
		"get-integration":       item("", ""),
		"put-integration":       item("", putBody),
		"set-secrets":           item("/secrets", `{"signing":"`+secretA+`"}`),
		"rotate-secret":         item("/secrets/webhook/rotate", ""),
		"retire-secrets":        item("/secrets/retire", ""),
		"pause-integration":     item("/pause", `{"reason":"x"}`),
		"resume-integration":    item("/resume", ""),
		"test-integration":      item("/test", `{}`),
		"test-mailbox":          {path: "/api/integrations/%s/test-mailbox", alpha: "alpha-crm", nothing: "gamma-crm", own: 422}, // a CRM has none
		"reset-breaker":         item("/reset-breaker", ""),
		"reinstate-integration": item("/reinstate", ""),
		"integration-health":    item("/health", ""),
		"delete-integration":    gone(item("", "")),

		"list-mappings":  {path: "/api/mappings"},
		"create-mapping": {path: "/api/mappings", body: `{"pattern":"supplier:dashboard:alpha","targets":[{"integration":"alpha-crm"}]}`, own: 201},
		"get-mapping":    mapping,
		"put-mapping":    put,
		"delete-mapping": gone(mapping),

		"list-channel-configs":  {path: "/api/integrations/channel-config"},
		"create-channel-config": {path: "/api/integrations/channel-config", body: put.body, own: 201},
		"get-channel-config":    config(mapping),
		"put-channel-config":    config(put),
		"delete-channel-config": {path: "/api/integrations/channel-config/%s", alpha: "alpha-config", nothing: "gamma-map", own: 204},

		"sync-client-profiles":    accepted(item("/client-profiles/sync", `{"profiles":[{"clientId":"alpha","name":"A"}]}`)),
		"backfill-integration":    item("/backfill", `{"since":"24h"}`),
		"resend-integration":      item("/resend", `{"since":"24h"}`),
		"get-client-profile-sync": item("/client-profiles/sync/s1", ""),

		"preview-integration": item("/preview", `{"channel":"supplier:dashboard:alpha","type":"timeline.updated","payload":{"coupleId":"alpha"}}`),
		"preview-mapping":     {path: "/api/mappings/preview", body: `{"mapping":{"id":"trial","pattern":"supplier:dashboard:alpha","targets":[{"integration":"alpha-crm"}]}}`},

		"check-configuration": {path: "/api/check", body: `{}`, lists: true},

		"list-dead-letters":   {path: "/api/dead-letters"},
		"get-dead-letter":     letter,
		"replay-dead-letter":  replay,
		"preview-dead-letter": {path: letter.path + "/preview", body: `{}`, alpha: letter.alpha, nothing: letter.nothing, own: 422}, // it is no incoming webhook
		"discard-dead-letter": gone(letter),
		"replay-dead-letters": {path: "/api/dead-letters/replay", body: `{"dryRun":true}`, own: 202, lists: true},

		"event-types": {public: true}, "event-type": {public: true},
		"put-event-type":    {path: "/api/event-types/a.b", body: `{}`, refused: problem.ScopeMissing},
		"delete-event-type": {path: "/api/event-types/a.b", refused: problem.ScopeMissing},

		"get-wedding":        wedding("", ""),
		"patch-wedding":      {path: "/api/weddings/%s", body: `{"guestCount":80}`, alpha: "alpha-day", nothing: "gamma-day", own: 202}, // a proposal
		"get-participants":   wedding("/participants", ""),
		"get-participant":    wedding("/participants/alpha", ""),
		"put-participant":    {path: "/api/weddings/alpha-day/participants/beta", body: `{}`, refused: problem.OwnerBound},
		"delete-participant": {path: "/api/weddings/alpha-day/participants/alpha", refused: problem.OwnerBound},
		"dismiss-conflict":   {path: "/api/weddings/alpha-day/conflicts/start", refused: problem.OwnerBound},
		"undo-conflict":      {path: "/api/weddings/alpha-day/conflicts/start/undo", refused: problem.OwnerBound},
		"accept-proposal":    {path: "/api/weddings/alpha-day/conflicts/start/accept", refused: problem.OwnerBound},

		"list-contacts":   {path: "/api/contacts"},
		"create-contact":  {path: "/api/contacts", body: `{"owner":{"supplierId":"alpha","desk":"2"}}`, own: 201},
		"import-contacts": {path: "/api/imports/contacts", body: `{"file":"SUQsTmFtZQpub2JvZHksQmFrZXIK","dryRun":true}`, public: true}, // TestAgencyImportsOnlyItsOwnSuppliers has more
		"get-contact":     contact(""),
		"change-contact":  contact(`{"role":"baker"}`),
		"delete-contact":  gone(contact("")),

		"get-schedule":         wedding("/schedule", ""),
		"patch-schedule":       wedding("/schedule", `{"items":{"tasting":{"title":"Tasting","time":"12:00","participants":["alpha"]}}}`),
		"get-schedule-item":    wedding("/schedule/set-up", ""),
		"put-schedule-item":    wedding("/schedule/rehearsal", `{"title":"Rehearsal","time":"10:00","participants":["alpha"]}`),
		"patch-schedule-item":  wedding("/schedule/set-up", `{"time":"08:30"}`),
		"delete-schedule-item": wedding("/schedule/pack-up", ""),
		"put-delay":            {path: "/api/weddings/alpha-day/delay", body: `{"minutes":20}`, refused: problem.OwnerBound},
		"delete-delay":         {path: "/api/weddings/alpha-day/delay", refused: problem.OwnerBound},

		"get-recipients":       wedding("/recipients", ""),
		"link-record":          unlinkable(wedding("/recipients/alpha-crm/record", `{"id":"7"}`)),
		"unlink-record":        unlinkable(wedding("/recipients/alpha-crm/record", "")),
		"confirm-recipient":    {path: "/api/weddings/alpha-day/recipients/alpha/confirm", body: `{}`, refused: problem.OwnerBound},
		"get-draft":            {path: "/api/weddings/alpha-day/draft", refused: problem.OwnerBound},
		"put-draft":            {path: "/api/weddings/alpha-day/draft", body: `{"revision":1,"items":[]}`, refused: problem.OwnerBound},
		"add-draft-items":      {path: "/api/weddings/alpha-day/draft/items", body: `{"text":"09:00 Set-up"}`, refused: problem.OwnerBound},
		"delete-draft":         {path: "/api/weddings/alpha-day/draft", refused: problem.OwnerBound},
		"get-couple-addresses": {path: "/api/weddings/alpha-day/couple", refused: problem.OwnerBound},
		"put-couple-addresses": {path: "/api/weddings/alpha-day/couple", body: `{"addresses":[]}`, refused: problem.OwnerBound},
		"get-attention":        {path: "/api/attention", refused: problem.OwnerBound},

		"get-remarks":           {path: "/api/weddings/alpha-day/remarks", refused: problem.OwnerBound},
		"read-remarks":          {path: "/api/weddings/alpha-day/remarks/read", body: `{}`, refused: problem.OwnerBound},
		"withdraw-decline":      {path: "/api/weddings/alpha-day/recipients/alpha/decline", refused: problem.OwnerBound},
		"note-told":             {path: "/api/weddings/alpha-day/recipients/alpha/told", refused: problem.OwnerBound},
		"ask-recipient":         {path: "/api/weddings/alpha-day/recipients/alpha/ask", refused: problem.OwnerBound},
		"put-recipient-address": {path: "/api/weddings/alpha-day/recipients/alpha/address", body: `{"address":"beta@example.com"}`, refused: problem.OwnerBound},
		"get-wedding-history":   {path: "/api/weddings/alpha-day/history", refused: problem.OwnerBound},
		"publish-preflight":     {path: "/api/preflight", refused: problem.OwnerBound},
		"get-preflight":         {path: "/api/preflight", refused: problem.OwnerBound},

		"get-settings":    {path: "/api/settings", refused: problem.OwnerBound},
		"patch-settings":  {path: "/api/settings", body: `{}`, refused: problem.OwnerBound},
		"export-weddings": {path: "/api/weddings.csv", refused: problem.OwnerBound},
		"import-weddings": {path: "/api/imports", body: `{"file":"Q291cGxlLERhdGUKTm9ib2R5LDIwOTctMDEtMDEK"}`, public: true}, // TestImportWithASuppliersKey has more
		"get-twins":       {path: "/api/weddings/alpha-day/twins", refused: problem.OwnerBound},
		"merge-wedding":   {path: "/api/weddings/alpha-day/merge", body: `{"duplicate":"beta-day"}`, refused: problem.OwnerBound},
		"delete-wedding":  {path: "/api/weddings/alpha-day", refused: problem.OwnerBound},

		"list-agencies":  {path: "/api/agencies", refused: problem.ScopeMissing},
		"get-agency":     {path: "/api/agencies/alpha", refused: problem.ScopeMissing},
		"patch-agency":   {path: "/api/agencies/alpha", body: `{"name":"Mine"}`, refused: problem.ScopeMissing},
		"export-agency":  {path: "/api/agencies/alpha/data", refused: problem.ScopeMissing},
		"erase-agency":   {path: "/api/agencies/alpha/erase", body: `{}`, refused: problem.ScopeMissing},
		"assign-wedding": {path: "/api/weddings/alpha-day/agency", body: `{"agency":"beta"}`, refused: problem.OwnerBound},

		"list-unreviewed": {path: "/api/review", refused: problem.OwnerBound},
		"review-weddings": {path: "/api/review", refused: problem.OwnerBound},
		"review-wedding":  {path: "/api/weddings/alpha-day/review", refused: problem.OwnerBound},

		"find-deliveries":  {path: "/api/deliveries"},
		"find-waiting":     {path: "/api/deliveries/waiting"}, // see TestPendingDeliveriesAndIncidentImpact
		"weddings-by-name": {path: "/api/weddings?name=ada"},
		"incidents":        {path: "/api/incidents"}, // likewise
		"event-progress":   {path: "/api/events/%s", alpha: "alpha", nothing: "gamma"},
		"get-delivery":     {path: "/api/deliveries/%s", alpha: "dlv_alpha", nothing: "dlv_gamma"},
		"give-up-delivery": {path: "/api/deliveries/%s/give-up", alpha: "dlv_alpha", nothing: "dlv_gamma", own: 202},
		"resend-delivery":  {path: "/api/deliveries/%s/resend", alpha: "dlv_alpha", nothing: "dlv_gamma", own: 409}, // it is pending
		"summary":          {path: "/api/summary"},
		"find-audit":       {path: "/api/audit"},

		"create-portal-link": {path: "/api/portal-links", body: `{"owner":{"supplierId":"alpha"}}`, own: 201},
		"end-portal-visits":  {path: "/api/portal-links/revoke", body: `{"owner":{"supplierId":"alpha"}}`},

		"list-people":         {path: "/api/people"},
		"invite-person":       {path: "/api/people", body: `{"email":"a@example.com","name":"alpha","role":"viewer","owner":{"supplierId":"alpha"}}`},
		"create-sign-in-link": {path: "/api/people/%s/sign-in-link", alpha: person, nothing: "gamma", own: 201},
		"remove-person":       gone(crossing{path: "/api/people/%s", alpha: person, nothing: "gamma"}),

		"list-keys":  {path: "/api/keys"},
		"create-key": {path: "/api/keys", body: `{"name":"alpha2","scopes":["keys:write"],"owner":{"supplierId":"alpha"}}`, own: 201},
		"get-key":    {path: "/api/keys/%s", alpha: key, nothing: "gamma"},
		"revoke-key": gone(crossing{path: "/api/keys/%s", alpha: key, nothing: "gamma"}),
	}
}

// everyScope lists the scopes that a key bound to an owner can have.
func everyScope() (all []access.Scope) {
	for _, k := range access.Scopes() {
		if !k.Unbound {
			all = append(all, k.Scope)
		}
	}
	return all
}

// populated starts a node on which alpha and beta each have one resource of every kind. It returns their
// keys, alpha's dead letter and a second key of alpha's.
func populated(t *testing.T) (n *node, keys map[string]string, dead uint64, key string) {
	t.Helper()
	n, keys = start(t, withWeddings(t, false)), map[string]string{}
	for _, owner := range []string{"alpha", "beta"} {
		vars := map[string]string{"supplierId": owner}
		spec := access.Key{Name: owner, Scopes: everyScope(), Owner: vars, Channels: []string{"supplier:dashboard:{supplierId}"}}
		keys[owner], _ = n.key(t, spec)
		if _, id := n.key(t, spec); owner == "alpha" {
			key = id
		}
		into[integration](t, n.do(t, "PUT", "/api/integrations/"+owner+"-crm", strings.Replace(crm, `"42"`, `"`+owner+`"`, 1)))
		into[event.Mapping](t, n.do(t, "PUT", "/api/mappings/"+owner+"-map",
			fmt.Sprintf(`{"pattern":"supplier:dashboard:%s","targets":[{"integration":"%s-crm"}]}`, owner, owner)))
		into[event.Mapping](t, n.do(t, "PUT", "/api/integrations/channel-config/"+owner+"-config",
			fmt.Sprintf(`{"pattern":"supplier:dashboard:%s","targets":[{"integration":"%s-crm"}]}`, owner, owner)))
		n.do(t, "POST", "/api/channels/supplier:dashboard:"+owner+"/publish", `{"type":"a.b","payload":{},"id":"`+owner+`"}`)
		n.patch(t, owner+"-day", `{"couple":"Ada & `+owner+testkit.NextYear(`","start":"YYYY-06-01"}`))
		n.join(t, owner+"-day", owner+"?notify=false", `{}`) // an introduction would add to the channel at any time
		for _, item := range []string{"set-up", "pack-up"} {
			into[runsheets.ChangedSchedule](t, n.do(t, "PUT", "/api/weddings/"+owner+"-day/schedule/"+item, `{"title":"Flowers","time":"09:00","participants":["`+owner+`"]}`))
		}
		into[contacts.Contact](t, n.do(t, "POST", "/api/contacts", `{"owner":{"supplierId":"`+owner+`"},"name":"`+owner+`"}`))
		n.engine.healths = append(n.engine.healths, event.Health{Integration: owner + "-crm", State: event.Healthy})
		for range 2 {
			must(t, n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{
				V: event.Version, DiedAt: time.Now(), Event: event.Event{V: event.Version, ID: owner, Payload: json.RawMessage(`{}`)},
				Delivery: event.Delivery{V: event.Version, ID: fmt.Sprint("dlv_", owner, dead), Integration: owner + "-crm", Body: json.RawMessage(`{}`)},
			}))
			dead++
		}
		n.numbers.summary = append(n.numbers.summary, analytics.IntegrationSummary{Integration: owner + "-crm"})
		n.numbers.rows = append(n.numbers.rows, model.SLORow{Key: owner + "-crm"})
		n.engine.book.Attempted("studiocloud", owner+"-crm", true)
		n.engine.book.Ended(&event.DeliveryRecord{Vendor: "studiocloud", Integration: owner + "-crm", Result: &event.Result{Outcome: event.Dead}})
	}
	into[integration](t, n.do(t, "PUT", "/api/integrations/everybodys", `{"vendor":"slack","settings":{"channel":"#everybody"}}`))
	into[event.Mapping](t, n.do(t, "PUT", "/api/mappings/everybodys", `{"pattern":"supplier:dashboard:beta","targets":[{"integration":"alpha-crm"},{"category":"slack-notifications"}]}`))
	old := time.Now().Add(-time.Minute)
	must(t, n.journal.Work.Enqueue(t.Context(), &event.Delivery{
		V: event.Version, ID: "dlv_alpha", Integration: "alpha-crm", Channel: "supplier:dashboard:alpha", AcceptedAt: old, RoutedAt: old, Body: json.RawMessage(`{}`),
	}))
	n.numbers.attempts = []analytics.AttemptRow{{DeliveryID: "dlv_alpha", Integration: "alpha-crm"}}
	return n, keys, 1, key
}

// times matches the timestamps in a response, which vary between requests. A key's last use may be absent.
var times = regexp.MustCompile(`,"lastUsedAt":"[^"]*"|\d{4}-\d\d-\d\dT[^"]*`)

// state returns alpha's stored data.
func (n *node) state(t *testing.T) string {
	t.Helper()
	var b strings.Builder
	for _, path := range []string{"integrations/alpha-crm", "mappings/alpha-map", "weddings/alpha-day", "weddings/alpha-day/participants", "contacts", "keys", "dead-letters?integration=alpha-crm", "channels/supplier:dashboard:alpha/history"} {
		b.WriteString(times.ReplaceAllString(n.do(t, "GET", "/api/"+path, "").body, ""))
	}
	fmt.Fprint(&b, n.engine.told, len(n.registry.Integrations()), len(n.registry.Mappings()))
	return b.String()
}

// said returns a response without the parts that vary between requests.
func said(t *testing.T, a answer, thing string) string {
	t.Helper()
	if a.header.Get("Content-Type") == problem.ContentType {
		p := a.problem(t)
		p.RequestID, p.Instance = "", ""
		text, err := json.Marshal(p)
		must(t, err)
		a.body = string(text)
	}
	if thing != "" {
		a.body = strings.ReplaceAll(a.body, thing, "IT")
	}
	return fmt.Sprint(a.status, times.ReplaceAllString(a.body, ""))
}

// makes reports whether the operation creates a resource.
func (c *crossing) makes(o operation) bool {
	return c.refused == "" && c.nothing == "" && o.method != "GET" && !c.lists
}

// tries runs an operation on alpha's resource with the given key.
func (n *node) tries(t *testing.T, o operation, c *crossing, key string) answer {
	t.Helper()
	path, body := c.path, c.body
	switch {
	case c.nothing != "":
		path = fmt.Sprintf(path, c.alpha)
	case c.makes(o):
		body = strings.ReplaceAll(body, "supplierId}", "supplierId}:alpha")
	}
	return n.do(t, o.method, path, body, as(key)...)
}

// narrow has more keys: one key of beta's per scope, one with beta's channel and no owner, and one
// unrestricted key. They have only scopes that a key with an owner can have.
type narrow struct {
	one           map[access.Scope]string
	some, unbound string
}

func (n *node) narrow(t *testing.T) (k narrow) {
	t.Helper()
	k.one = map[access.Scope]string{}
	for _, s := range everyScope() {
		k.one[s], _ = n.key(t, access.Key{
			Name: "beta", Scopes: []access.Scope{s}, Owner: map[string]string{"supplierId": "beta"}, Channels: []string{"supplier:dashboard:{supplierId}"},
		})
	}
	k.some, _ = n.key(t, access.Key{Name: "some", Scopes: everyScope(), Channels: []string{"supplier:dashboard:beta"}})
	k.unbound, _ = n.key(t, access.Key{Name: "unbound", Scopes: everyScope()})
	return k
}

// tryNarrow compares the responses for these keys with the response for beta's key that has every scope.
func (n *node) tryNarrow(t *testing.T, o operation, c *crossing, k *narrow, beta answer) {
	t.Helper()
	if o.id == "slo" { // a name needs the scope for reading integrations
		beta.body = strings.Replace(beta.body, `"name":"Alice's CRM",`, "", 1)
	}
	got := 0
	for scope, key := range k.one {
		a := n.tries(t, o, c, key)
		if a.status == 403 && a.code(t) == problem.ScopeMissing {
			continue
		}
		replaces := scope == access.ChannelsRead && slices.Equal(o.scopes, []string{string(access.WeddingsRead)})
		if !replaces {
			got++
		}
		if said(t, a, "") != said(t, beta, "") || !replaces && !slices.Equal(o.scopes, []string{string(scope)}) {
			t.Errorf("%s: with %s alone beta is answered %d %s\nand with all scopes %s", o.id, scope, a.status, a.body, beta.body)
		}
	}
	if want := len(o.scopes) == 1 && c.refused != problem.ScopeMissing; (got == 1) != want {
		t.Errorf("%s: %d keys with one scope are let in; it needs %v", o.id, got, o.scopes)
	}
	a := n.tries(t, o, c, k.some)
	if strings.Contains(strings.ReplaceAll(a.body, c.path, ""), "alpha") && a.status/100 == 2 || a.status/100 == 2 && (c.nothing != "" || c.makes(o)) {
		t.Errorf("%s: a key of beta's channel alone is answered %d %s", o.id, a.status, a.body)
	}
}

// showsAll checks that an unrestricted key sees the same as the admin.
func (n *node) showsAll(t *testing.T, o operation, c *crossing, unbound string) {
	t.Helper()
	if o.method != "GET" || c.refused != "" || c.public {
		return
	}
	if a, all := n.tries(t, o, c, unbound), n.tries(t, o, c, apiKey); said(t, a, "") != said(t, all, "") || a.status != 200 {
		t.Errorf("%s: a key that reaches everything is answered %d %s\nand the administrator %s", o.id, a.status, a.body, all.body)
	}
}

// Every operation in the document must treat alpha's resources as nonexistent for beta, whatever scopes
// beta's key has. Alpha must be able to access them.
func TestOwnersDoNotSeeEachOther(t *testing.T) {
	t.Parallel()
	n, keys, dead, key := populated(t)
	person := into[access.Key](t, n.do(t, "POST", "/api/people", `{"email":"alpha@example.com","name":"alpha","role":"viewer"}`, as(keys["alpha"])...)).ID
	all, ops, others := crossings(dead, key, person), n.operations(t), n.narrow(t)
	for _, o := range ops {
		if c, known := all[o.id]; known {
			n.showsAll(t, o, &c, others.unbound)
		}
	}
	before := n.state(t)
	for _, o := range ops {
		c, known := all[o.id]
		delete(all, o.id)
		if !known {
			t.Errorf("%s %s (%s): this test does not know the operation: say in crossings what it shows to whom", o.method, o.path, o.id)
		}
		if !known || c.public {
			continue
		}
		beta := n.tries(t, o, &c, keys["beta"])
		switch {
		case c.refused != "":
			if beta.status != 403 || beta.code(t) != c.refused {
				t.Errorf("%s: beta is answered %d %s", o.id, beta.status, beta.body)
			}
		case c.nothing != "":
			none := n.do(t, o.method, fmt.Sprintf(c.path, c.nothing), c.body, as(keys["beta"])...)
			if got, want := said(t, beta, c.alpha), said(t, none, c.nothing); got != want || beta.status/100 == 2 {
				t.Errorf("%s: of alpha's, beta is answered %s\nof what does not exist  %s", o.id, got, want)
			}
		case c.makes(o):
			if beta.status/100 == 2 || beta.status == 404 {
				t.Errorf("%s: beta makes something of alpha's: %d %s", o.id, beta.status, beta.body)
			}
		default:
			if strings.Contains(beta.body, "alpha") || strings.Contains(beta.body, "everybody") || beta.status != max(c.own, 200) {
				t.Errorf("%s: beta is shown %d %s", o.id, beta.status, beta.body)
			}
		}
		n.tryNarrow(t, o, &c, &others, beta)
	}
	for id := range all {
		t.Errorf("there is no operation %s any more", id)
	}
	if after := n.state(t); after != before {
		t.Errorf("beta has changed what is alpha's, from\n%s\nto\n%s", before, after)
	}
	// Alpha can run every operation. Destructive operations come last.
	all = crossings(dead, key, person)
	slices.SortStableFunc(ops, func(a, b operation) int { return ending(all[a.id]) - ending(all[b.id]) })
	for _, o := range ops {
		c := all[o.id]
		if c.public || c.refused != "" {
			continue
		}
		path := c.path
		if c.nothing != "" {
			path = fmt.Sprintf(path, c.alpha)
		}
		if a := n.do(t, o.method, path, c.body, as(keys["alpha"])...); a.status != max(c.own, 200) || o.method == "GET" && !strings.Contains(a.body, "alpha") && !slices.Contains([]string{"find-audit", "find-deliveries", "find-waiting", "incidents"}, o.id) {
			t.Errorf("%s: alpha is answered %d %s", o.id, a.status, a.body)
		}
	}
}

// ending orders the destructive operations: dead letters and mappings go before their integration.
func ending(c crossing) int {
	switch {
	case c.own != 204:
		return 0
	case strings.Contains(c.path, "integrations"):
		return 2
	}
	return 1
}

func TestAnalyticsQueriesAreLimitedToTheOwner(t *testing.T) {
	t.Parallel()
	n, keys, _, _ := populated(t)
	n.do(t, "GET", testkit.NextYear("/api/audit?actor=admin:x&action=a&target=t&outcome=ok&since=1h&until=YYYY-06-01T00:00:00Z&after=5.0.6.e&limit=7"), "", as(keys["beta"])...)
	q := n.numbers.audit
	if !maps.Equal(q.Owner, map[string]string{"supplierId": "beta"}) {
		t.Errorf("of beta's: %+v", q.Owner)
	}
	if q.Actor != "admin:x" || q.Action != "a" || q.Target != "t" || q.Outcome != "ok" || q.Limit != 7 || q.After.Seq != 6 || q.Until.Format(time.DateOnly) != testkit.NextYear("YYYY-06-01") || time.Since(q.Since) < time.Hour {
		t.Errorf("asked %+v", q)
	}
	n.do(t, "GET", "/api/deliveries?channel=c&integration=i&eventId=e&weddingId=w&outcome=dead", "", as(keys["beta"])...)
	if d := n.numbers.deliveries; !slices.Equal(d.Among, []string{"beta-crm"}) || d.Channel != "c" || d.Integration != "i" ||
		d.EventID != "e" || d.WeddingID != "w" || d.Outcome != event.Dead || d.Limit != 100 {
		t.Errorf("asked %+v", d)
	}
	a := n.do(t, "GET", "/api/audit", "")
	if n.numbers.audit.Owner != nil || !strings.Contains(a.body, `"next":"5.0.6.e"`) {
		t.Errorf("the administrator asks %+v and is answered %s", n.numbers.audit, a.body)
	}
	if a := n.do(t, "GET", "/api/slo?by=vendor", "", as(keys["beta"])...); a.status != 403 || a.code(t) != problem.OwnerBound {
		t.Errorf("slo by vendor: %d %s", a.status, a.body)
	}
	if a := n.do(t, "GET", "/api/live?by=vendor", "", as(keys["beta"])...); a.status != 403 || a.code(t) != problem.OwnerBound {
		t.Errorf("live by vendor: %d %s", a.status, a.body)
	}
	n.numbers.ends = []analytics.DeliveryRow{{Integration: "beta-crm"}}
	n.numbers.receipts = []analytics.ReceiptRow{{DeliveryID: "dlv_1", Status: event.ReceiptRead, At: time.UnixMilli(0).UTC()}}
	if a := n.do(t, "GET", "/api/deliveries/dlv_beta", "", as(keys["beta"])...); !strings.Contains(a.body, `"receipts":[{"deliveryId":"dlv_1","integration":"","vendor":"","status":"read","at":"1970-01-01T00:00:00Z"}]`) {
		t.Errorf("receipts: %d %s", a.status, a.body)
	}
	for _, path := range []string{"audit?after=x", "audit?since=noon", "audit?until=noon", "deliveries?after=x", "deliveries?outcome=lost"} {
		if a := n.do(t, "GET", "/api/"+path, ""); a.status != 422 || a.code(t) != problem.FieldInvalid {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
	n.numbers.err = errors.New("clickhouse://user:hunter2@host")
	for _, path := range []string{"audit", "deliveries", "deliveries/dlv_1"} {
		if a := n.do(t, "GET", "/api/"+path, ""); a.status != 502 || a.code(t) != problem.AnalyticsFailed || strings.Contains(a.body, "hunter2") {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
	n.numbers.missing = true
	if a := n.do(t, "GET", "/api/slo?by=integration", "", as(keys["beta"])...); !strings.Contains(a.body, `"source":"live"`) || !strings.Contains(a.body, `"key":"beta-crm"`) || strings.Contains(a.body, "alpha") {
		t.Errorf("beta's live numbers: %d %s", a.status, a.body)
	}
	for _, path := range []string{"audit", "deliveries", "deliveries/dlv_1"} {
		if a := n.do(t, "GET", "/api/"+path, ""); a.status != 503 || a.code(t) != problem.AnalyticsMissing {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
}

func TestResourcesCreatedByBoundKeys(t *testing.T) {
	t.Parallel()
	n, keys, _, _ := populated(t)
	beta := as(keys["beta"])
	made := into[integration](t, n.do(t, "POST", "/api/integrations", putBody, beta...))
	if !strings.HasPrefix(made.ID, "int_") || made.Owner["supplierId"] != "beta" {
		t.Errorf("made %+v", made)
	}
	m := into[event.Mapping](t, n.do(t, "POST", "/api/mappings", `{"pattern":"supplier:dashboard:beta","targets":[{"integration":"`+made.ID+`"}]}`, beta...))
	if !strings.HasPrefix(m.ID, "map_") {
		t.Errorf("made %+v", m)
	}
	if a := n.do(t, "GET", "/api/dead-letters?limit=1", "", beta...); !strings.Contains(a.body, `"next":3`) || !strings.Contains(a.body, "beta") {
		t.Errorf("the first dead letter: %s", a.body)
	}
	if a := n.do(t, "GET", "/api/dead-letters?integration=alpha-crm", "", beta...); strings.TrimSpace(a.body) != `{"items":[]}` {
		t.Errorf("dead letters of alpha's: %s", a.body)
	}
	for _, c := range []struct{ method, path, body, code, says string }{
		{"PUT", "/api/integrations/" + made.ID, `{"vendor":"studiocloud","owner":{"supplierId":"alpha"}}`, problem.IntegrationInvalid, "supplierId=beta"},
		{"PUT", "/api/integrations/" + made.ID, `{"vendor":"studiocloud","channel":"supplier:dashboard:alpha"}`, problem.IntegrationInvalid, "channel"},
		{"PUT", "/api/integrations/" + made.ID, `{"vendor":"studiocloud","channel":"supplier:dashboard:{coupleId}"}`, problem.IntegrationInvalid, "channel"},
		{"POST", "/api/integrations", `{"vendor":"studiocloud","id":"mine"}`, problem.FieldInvalid, "id"},
		{"PUT", "/api/mappings/" + m.ID, `{"pattern":"supplier:dashboard:*","targets":[{"integration":"beta-crm"}]}`, problem.MappingInvalid, "pattern"},
		{"PUT", "/api/mappings/" + m.ID, `{"pattern":"supplier:dashboard:{supplierId}","targets":[{"integration":"beta-crm"}]}`, problem.MappingInvalid, "pattern"},
		{"PUT", "/api/mappings/" + m.ID, `{"pattern":"supplier:dashboard:beta","targets":[{"category":"photography-crm"}]}`, problem.MappingInvalid, "categories"},
		{"PUT", "/api/mappings/" + m.ID, `{"pattern":"supplier:dashboard:beta","targets":[{"integration":"alpha-crm"}]}`, problem.MappingInvalid, "no integration"},
		{"PUT", "/api/mappings/" + m.ID, `{"pattern":"supplier:dashboard:beta","targets":[{"integration":"gamma-crm"}]}`, problem.MappingInvalid, "no integration"},
		{"POST", "/api/mappings", `{"id":"x","pattern":"supplier:dashboard:beta","targets":[{"integration":"beta-crm"}]}`, problem.FieldInvalid, "id"},
		{"PUT", "/api/integrations/mine", putBody, problem.IntegrationUnknown, "mine"}, // pruning spares only generated IDs
		{"PUT", "/api/mappings/mine", `{"pattern":"supplier:dashboard:beta","targets":[{"integration":"beta-crm"}]}`, problem.MappingUnknown, "mine"},
		{"GET", "/api/mappings/everybodys", "", problem.MappingUnknown, "everybodys"},
	} {
		if a := n.do(t, c.method, c.path, c.body, beta...); a.code(t) != c.code || !strings.Contains(a.body, c.says) {
			t.Errorf("%s %s %s: %d %s", c.method, c.path, c.body, a.status, a.body)
		}
	}
	// A preview neither replaces nor reveals another owner's mapping.
	a := n.do(t, "POST", "/api/mappings/preview", `{"mapping":{"id":"everybodys","pattern":"supplier:dashboard:beta","targets":[{"integration":"beta-crm"}]}}`, beta...)
	if told := n.engine.told[len(n.engine.told)-1]; a.status != 200 || !strings.HasPrefix(told, "compare map_") || strings.Count(a.body, "everybodys") != 1 {
		t.Errorf("previewed as %s: %d %s", told, a.status, a.body)
	}
	// A key with channels and no owner is limited to those channels.
	some, _ := n.key(t, access.Key{Name: "some", Scopes: []access.Scope{access.ChannelsPublish, access.ChannelsRead, access.MappingsWrite}, Channels: []string{"a:*"}})
	for path, code := range map[string]string{"/api/channels/a:b/publish": "", "/api/channels/b/publish": problem.ChannelOutOfReach} {
		a := n.do(t, "POST", path, `{"type":"a","payload":{}}`, as(some)...)
		if code == "" && a.status != 202 || code != "" && a.code(t) != code {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
	if a := n.do(t, "PUT", "/api/mappings/new", `{"pattern":"**","targets":[{"category":"venue-management"}]}`, as(some)...); a.code(t) != problem.MappingInvalid {
		t.Errorf("a mapping of all channels: %d %s", a.status, a.body)
	}
	if a := n.do(t, "PUT", "/api/mappings/alpha-map", `{"pattern":"a:b","targets":[{"category":"venue-management"}]}`, as(some)...); a.code(t) != problem.MappingUnknown {
		t.Errorf("a mapping that it does not reach: %d %s", a.status, a.body)
	}
	if a := n.do(t, "PUT", "/api/mappings/new", `{"pattern":"a:b","targets":[{"category":"venue-management"}]}`, as(some)...); a.status != 200 {
		t.Errorf("a mapping that it reaches: %d %s", a.status, a.body)
	}
}

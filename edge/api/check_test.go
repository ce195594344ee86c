package api_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type checked struct {
	Refused []struct {
		Kind, ID, Code, Detail string
		Errors                 []problem.Field
	}
}

func (c checked) codes() (all []string) {
	for _, r := range c.Refused {
		all = append(all, r.Kind+" "+r.ID+" "+r.Code)
	}
	return all
}

func TestConfigurationIsCheckedAndNotStored(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const plan = `{"integrations":[
		{"id":"chat","vendor":"slack"},
		{"id":"typo","vendor":"slak"},
		{"id":"crm","vendor":"studiocloud","settings":{"url":"crm.example.com"}},
		{"id":"health","vendor":"slack"},
		{"id":"leak","vendor":"slack"}
	],"secrets":{"chat":{"webhook_url":"https://hooks.slack.com/services/T1/B2/c3"},"leak":{"password":"x"}},"mappings":[
		{"id":"fine","pattern":"a:*","targets":[{"integration":"chat"}]},
		{"id":"mail","pattern":"a:*","targets":[{"integration":"crm","recipients":["a@example.com"]}]},
		{"id":"none","pattern":"a:*","targets":[]}
	]}`
	got := into[checked](t, n.do(t, http.MethodPost, "/api/check", plan))
	want := []string{
		"integration typo integration_invalid", "integration crm integration_invalid", "integration health field_invalid", "integration leak integration_invalid",
		"mapping mail mapping_invalid", "mapping none mapping_invalid",
	}
	if !slices.Equal(got.codes(), want) || got.Refused[1].Errors[0].Field != "settings.url" {
		t.Errorf("refused are %+v", got)
	}
	if len(n.registry.Integrations())+len(n.registry.Mappings()) != 0 {
		t.Error("something is stored")
	}
	reader, _ := n.key(t, access.Key{Name: "reader", Scopes: []access.Scope{access.IntegrationsRead, access.MappingsRead}})
	got = into[checked](t, n.do(t, http.MethodPost, "/api/check", `{"integrations":[{"id":"chat","vendor":"slack"}]}`, "Authorization", "Bearer "+reader))
	if !slices.Equal(got.codes(), []string{"integration chat scope_missing"}) {
		t.Errorf("to who may not write: %+v", got)
	}
}

// A check reveals nothing about other owners' integrations and mappings.
func TestCheckRevealsNothingAboutOtherOwners(t *testing.T) {
	t.Parallel()
	n, keys, _, _ := populated(t)
	ask := func(owner string) string {
		body := strings.ReplaceAll(`{"integrations":[{"id":"X-crm","vendor":"studiocloud"}],"mappings":[{"id":"X-map","pattern":"supplier:dashboard:beta","targets":[{"integration":"X-crm"}]}]}`, "X", owner)
		return strings.ReplaceAll(n.do(t, http.MethodPost, "/api/check", body, as(keys["beta"])...).body, owner, "X")
	}
	if there, none := ask("alpha"), ask("gamma"); there != none || !strings.Contains(there, problem.IntegrationUnknown) || !strings.Contains(there, problem.MappingUnknown) {
		t.Errorf("of another owner's: %s\nof none: %s", there, none)
	}
}

package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/problem"
)

// A mapping lists its ineffective targets and event types when it is stored and when it is read.
func TestMappingWarnings(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	for id, vendor := range map[string]string{"studio": `"studiocloud"`, "anything": `"webhook","category":"venue-management"`, "venue": `"venuemaster"`, "petals": `"webhook","category":"florist"`} {
		into[integration](t, n.do(t, "PUT", "/api/integrations/"+id, `{"vendor":`+vendor+`,"settings":{"url":"https://crm.example.com/x"},"everybody":true}`))
	}
	type shown struct{ Problems []problem.Field }
	for _, c := range []struct{ body, field, says string }{
		{`"types":["timeline.updated"],"targets":[{"integration":"studio"}]`, "", ""},
		{`"targets":[{"integration":"venue"}]`, "", ""},
		{`"types":["ceremony.moved"],"targets":[{"category":"florist"}]`, "", ""},
		{`"types":["ceremony.moved"],"targets":[{"category":"flourist"}]`, "targets[0].category", "no integration has the category flourist"},
		{`"types":["ceremony.moved"],"targets":[{"integration":"venue"}]`, "types[0]", "timeline.updated"},
		{`"types":["timeline.updated","ceremony.moved"],"targets":[{"category":"photography-crm"}]`, "types[1]", "no target supports ceremony.moved"},
		{`"types":["ceremony.moved"],"targets":[{"integration":"venue"},{"integration":"anything"}]`, "", ""},
		{`"types":["ceremony.moved"],"targets":[{"integration":"studio-typo"}]`, "targets[0].integration", "there is no integration studio-typo"},
		{`"types":["timeline.updated"],"targets":[{"integration":"studio-typo"},{"integration":"studio"}]`, "targets[0].integration", "there is no"},
	} {
		stored := into[shown](t, n.do(t, "PUT", "/api/mappings/m", `{"pattern":"a:*",`+c.body+`}`))
		again := into[shown](t, n.do(t, "GET", "/api/mappings/m", ""))
		if len(stored.Problems) != len(again.Problems) || (c.field == "") != (len(stored.Problems) == 0) {
			t.Errorf("%s: %+v, then %+v", c.body, stored, again)
			continue
		}
		if c.field != "" && (stored.Problems[0].Field != c.field || !strings.Contains(stored.Problems[0].Reason, c.says)) {
			t.Errorf("%s: %+v", c.body, stored.Problems)
		}
	}
}

func TestMappingThatIntroducesNoWedding(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	into[integration](t, n.do(t, "PUT", "/api/integrations/petals",
		`{"vendor":"webhook","category":"florist","settings":{"url":"https://crm.example.com/x"},"owner":{"supplierId":"rosa"}}`))
	for types, warns := range map[string]bool{
		`"wedding.cancelled","booking.confirmed"`: true, `"booking.confirmed","wedding.date_changed"`: false, `"form.submitted"`: false,
	} {
		body := `{"pattern":"supplier:dashboard:{supplierId}","types":[` + types + `],"targets":[{"category":"florist"}]}`
		got := into[struct{ Problems []problem.Field }](t, n.do(t, "PUT", "/api/mappings/m", body)).Problems
		if (len(got) > 0) != warns || warns && !strings.Contains(got[0].Reason, "introduce") {
			t.Errorf("%s: %+v", types, got)
		}
	}
}

func TestMappingThatNeverFires(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	into[integration](t, n.do(t, "PUT", "/api/integrations/app", `{"vendor":"webhook","category":"product","settings":{"url":"https://app.example.com/x"},"everybody":true}`))
	for _, c := range []struct{ pattern, types, field, says string }{
		{"wedsync:recipients:*", ``, "pattern", "wedding.participant_changed"},
		{"wedsync:wedding:c1", ``, "pattern", "WebSocket"},
		{"**", `"wedding.recipients_changed"`, "types[0]", "WebSocket"},
		{"**", `"timeline.updated","wedding.participant_changed"`, "types[1]", "wedsync:planner:**"},
		{"wedsync:*:*", `"wedding.declined"`, "types[0]", "wedsync:planner:**"},
		{"couple:updates:*", `"wedding.erased"`, "types[0]", "wedsync:erased"},
		{"wedsync:planner:**", `"wedding.declined","timeline.updated"`, "types[1]", "wedding.confirmed"},
		{"wedsync:erased", `"wedding.deleted"`, "types[0]", "wedding.erased"},
		{"wedsync:planner:**", `"wedding.participant_changed","wedding.preflight"`, "", ""},
		{"wedsync:planner:agency:rose:*", `"wedding.participant_changed"`, "", ""},
		{"wedsync:planner:c1", ``, "", ""},
		{"**", `"wedding.erased","integration.health_changed"`, "", ""},
		{"integration:health:app", `"integration.deliveries_failed"`, "", ""},
		{"*:health:{id}", `"integration.outage_started","clinic.opened"`, "", ""},
	} {
		body := `{"pattern":"` + c.pattern + `","targets":[{"integration":"app"}]`
		if c.types != "" {
			body += `,"types":[` + c.types + `]`
		}
		a := n.do(t, "PUT", "/api/mappings/m", body+`}`)
		var got struct{ Problems, Errors []problem.Field }
		must(t, json.Unmarshal([]byte(a.body), &got))
		// The product may publish events with these names on its own channels, so only a mapping of system channels is refused.
		problems := got.Problems
		if c.field != "" && strings.HasPrefix(c.pattern, "wedsync:") && !strings.HasPrefix(c.pattern, "wedsync:*") {
			problems = got.Errors
		} else if a.status != 200 {
			t.Errorf("%s %s: %s", c.pattern, c.types, a.body)
		}
		warned := len(problems) == 1 && problems[0].Field == c.field && strings.Contains(problems[0].Reason, c.says)
		if c.field != "" && !warned || c.field == "" && len(problems) > 0 {
			t.Errorf("%s %s: %s", c.pattern, c.types, a.body)
		}
	}
}

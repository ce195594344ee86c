package api_test

import (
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

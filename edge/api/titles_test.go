package api_test

import "testing"

// A mapping without a name gets a description as its title, never a generated id.
func TestGeneratedMappingTitles(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	put := func(path, body string) { into[struct{}](t, n.do(t, "PUT", path, body)) }
	put("/api/integrations/chat", `{"vendor":"slack","name":"Team chat","everybody":true}`)
	put("/api/integrations/crm", `{"vendor":"studiocloud","owner":{"supplierId":"42"},"settings":{"url":"https://crm.example.com/x"}}`)
	made := into[integration](t, n.do(t, "POST", "/api/integrations", `{"vendor":"irisworks","everybody":true,"settings":{"url":"https://crm.example.com/x"}}`)).ID
	type shown struct{ Name, Title string }
	for body, want := range map[string]string{
		`"types":["timeline.updated"],"targets":[{"integration":"chat"}]`:                                                            "Timeline changes to Team chat",
		`"types":["guest_count.changed","cake.chosen"],"targets":[{"integration":"crm"},{"category":"photography-crm"}]`:             "Guest counts and “Cake chosen” to Studio Cloud of supplier 42 and photography CRMs",
		`"targets":[{"integration":"` + made + `"}],"when":"payload.guestCount > 100"`:                                               "All events to Iris Works, on a condition",
		`"types":["a","b","c","d"],"targets":[{"integration":"int_gone"}]`:                                                           "“A”, “B” and 2 more to a deleted integration",
		`"types":["slo.burn_started","slo.burn_ended"],"targets":[{"integration":"chat"},{"integration":"crm"},{"integration":"x"}]`: "Alerts to Team chat, Studio Cloud of supplier 42 and x",
		`"name":"Big weddings","targets":[{"integration":"chat"}]`:                                                                   "Big weddings",
	} {
		if got := into[shown](t, n.do(t, "PUT", "/api/mappings/m", `{"pattern":"a:*","title":"what somebody was shown",`+body+`}`)); got.Title != want {
			t.Errorf("%s: %q, want %q", body, got.Title, want)
		}
	}
	if got := into[shown](t, n.do(t, "GET", "/api/mappings/m", "")); got.Name != got.Title && got.Name != "" {
		t.Errorf("it is called %+v", got)
	}
}

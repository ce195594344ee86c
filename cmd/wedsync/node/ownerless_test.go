package node_test

import (
	"strings"
	"testing"
)

func TestASystemWithoutAnOwnerCannotChangeAStrangersWedding(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		channel   string
		everybody bool
		want      string
	}{
		"on a supplier's channel":         {"supplier:dashboard:42", false, "planned"},
		"on any supplier's channel":       {"supplier:dashboard:{supplierId}", false, "planned"},
		"on the couple's channel":         {"couple:updates:{coupleId}", false, "planned"},
		"for everybody, but a supplier's": {"supplier:dashboard:42", true, "planned"},
		"the product's":                   {"couple:updates:{coupleId}", true, "cancelled"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := openAgency(t)
			a.book("w1")
			post := a.formSystem(c.channel)
			entry, _ := a.Registry.Lookup("forms")
			in := entry.Copy()
			in.Everybody = c.everybody
			_, err := a.Registry.Put(t.Context(), in)
			a.must(err)

			var response string
			a.Do(func() { response = post("wedding.cancelled", `"coupleId":"w1","supplierId":"42"`) })
			if !strings.Contains(response, `"seq"`) {
				t.Fatalf("the webhook was not stored: %s", response)
			}
			if got := a.get("weddings/w1").Status; got != c.want {
				t.Errorf("the wedding is %s, want %s", got, c.want)
			}
			_, incidents := a.try("GET /api/incidents", "")
			if named := strings.Contains(incidents, "everybody: true for forms"); named == c.everybody {
				t.Errorf("the incidents are %s", incidents)
			}
		})
	}
}

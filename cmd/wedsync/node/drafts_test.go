package node_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/answers"
)

func TestADraftIsSentWithItsNoteToThoseWhomItConcerns(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for id, role := range map[string]string{"7": "Florist", "8": "Band"} {
		a.call("PUT /api/weddings/w1/participants/"+id, `{"name":%q,"role":%[1]q,"email":"%s@crew.test"}`, role, strings.ToLower(role))
	}
	a.call("PUT /api/weddings/w1/couple", `{"addresses":["noor@couple.test"]}`)
	a.answerAll()
	before := a.messagesSent()
	a.call("POST /api/weddings/w1/draft/items", `{"text":"9:15 Arch (1h) - florist\n22:00 Fireworks"}`)
	if a.flush(); a.messagesSent() != before {
		t.Errorf("a draft has caused %d messages", a.messagesSent()-before)
	}

	a.call("PATCH /api/weddings/w1?together=true", `{"draft":%d,"note":"Use the jetty."}`, a.wedding().Editor().DraftRevision())
	if asked := a.answerAll(); asked != "Florist" {
		t.Errorf("%q are asked, want only the florist", asked)
	}
	a.wantTexts("the florist's mail", a.awaitMail("florist@crew.test", "09:15"), "Use the jetty.")
	a.wantTexts("the couple's mail", a.awaitMail("noor@couple.test", "Fireworks"), "Use the jetty.")
	if sent := a.messagesSent() - before; sent != 2 || a.wedding().Editor().ViewDraft().Unsent {
		t.Errorf("%d messages were sent, and the draft is %+v", sent, a.wedding().Editor().ViewDraft())
	}
}

func TestAClientThatKnowsNoRolesKeepsThem(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	const harp = "PUT /api/weddings/w1/schedule/harp"
	for _, step := range []struct{ fields, want string }{{`,"roles":["Harpist"]`, "Harpist"}, {`,"note":"Outside"`, "Harpist"}, {`,"roles":[]`, ""}} {
		a.call(harp, `{"title":"Harp","time":"13:00"%s}`, step.fields)
		if item, _ := a.wedding().Schedule().Item("harp"); strings.Join(item.Roles, " ") != step.want {
			t.Errorf("after %s, the roles are %q, want %q", step.fields, item.Roles, step.want)
		}
	}
}

func TestWithoutAnAddressThePlannersAreNotified(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("POST /api/people", `{"name":"Elise","email":"elise@agency.test","role":"planner","quiet":true}`)
	a.call("PUT /api/weddings/w1/participants/7", `{"name":"Ivy","email":"ivy@crew.test"}`)
	a.flush()
	a.answer("7", answers.Answer{Declined: true, Comment: "I am abroad.", Via: "link"})
	a.wantTexts("the planner's mail", a.awaitMail("elise@agency.test", "I am abroad."), "Reply-To: <ivy@crew.test>")
}

package admin_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// editorState is what the editor's script exchanges with the server.
type editorState struct {
	Revision uint64            `json:"revision"`
	Inputs   map[string]string `json:"inputs"`
	Items    json.RawMessage   `json:"items"`
	Emptied  []string          `json:"emptied"`
}

// typeDetail saves one input of a wedding's draft, as the editor's script does.
func (s *season) typeDetail(page, name, value string) (saved editorState) {
	s.t.Helper()
	var state editorState
	must(s.t, json.Unmarshal([]byte(s.planner.get(page+"/draft").body), &state))
	state.Inputs[name] = value
	body, err := json.Marshal(state)
	must(s.t, err)
	resp, err := s.planner.client.Post(s.url+page+"/draft", "application/json", bytes.NewReader(body))
	must(s.t, err)
	defer resp.Body.Close()
	must(s.t, json.NewDecoder(resp.Body).Decode(&saved))
	return saved
}

func TestANewVenueClearsTheOldOnesDetails(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	for id, c := range map[string]struct{ venue, typed, address, emptied string }{
		"moved":         {"Mill", "place=Ab,place=Abbey,guestCount=40", "", "room address"},
		"via-blank":     {"Mill", "place=,place=Abbey", "", "room address"},
		"typed-after":   {"Mill", "place=Abbey,address=9 Hill St", "9 Hill St", "room address"},
		"typed-before":  {"Mill", "address=9 Hill St,place=Ab,place=Abbey", "9 Hill St", "room"},
		"renamed":       {"Mill", "place=The Mill,address=2 Weir Rd,guestCount=40", "2 Weir Rd", "room address"},
		"taken-back":    {"Mill", "place=Abbey,place=Mill,guestCount=40", "2 Weir Rd", "room address"},
		"stays":         {"Mill", "guestCount=40", "2 Weir Rd", ""},
		"named-at-last": {"", "place=Mill", "2 Weir Rd", ""},
	} {
		facts := `"couple":"` + id + testkit.NextYear(`","start":"YYYY-06-15","room":"Loft","address":"2 Weir Rd"`)
		if c.venue != "" {
			facts += `,"place":"` + c.venue + `"`
		}
		s.send(http.MethodPatch, "/api/weddings/"+id, "{"+facts+"}")
		page := "/admin/wedding/" + id
		var state editorState
		var emptied []string
		for step := range strings.SplitSeq(c.typed, ",") {
			name, value, _ := strings.Cut(step, "=")
			state = s.typeDetail(page, name, value)
			emptied = append(emptied, state.Emptied...)
		}
		if state.Inputs["address"] != c.address || strings.Join(emptied, " ") != c.emptied {
			t.Errorf("%s: the editor shows %q and has cleared %q, want %q and %q", id, state.Inputs["address"], emptied, c.address, c.emptied)
		}

		review := s.planner.post(page+"/preview", formOf("draft", "0"), htmx()...)
		s.planner.post(page+"/save", hiddenInputs(review), htmx()...)
		var sent struct{ Place, Address string }
		must(t, json.Unmarshal([]byte(s.planner.do(http.MethodGet, "/api/weddings/"+id, nil, "Authorization", "Bearer "+adminKey).body), &sent))
		if sent.Place != state.Inputs["place"] || sent.Address != c.address {
			t.Errorf("%s: the wedding has %+v, but the editor showed %v", id, sent, state.Inputs)
		}
	}
}

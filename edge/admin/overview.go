package admin

import (
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
)

// shownAtOnce is the number of integrations or mappings per page.
const shownAtOnce = 50

// overview is the view model of the overview: the integrations that match the search and filters.
type overview struct {
	fleet   *fleet
	search  string
	state   string // a group, an event.State, "failing", or ""
	vendor  string
	counts  map[string]int // search matches by state; the key "" has the total
	members []*member      // the rows of this page
	pager
}

// failingState is the filter for all integrations that are not working, whatever their state.
const failingState = "failing"

func (a *Admin) overview(v *visit) (screen, error) {
	f, err := v.fleet()
	if err != nil {
		return screen{}, err
	}
	o := overview{fleet: f, search: strings.TrimSpace(v.query("q")), state: v.query("state"), vendor: v.query("vendor")}
	o.find(v)
	s := screen{title: "Overview", live: []part{{"fleet", fleetTable(v, o)}, {"states", stateFilter(o)}, {"summary", overviewSummary(f)}}}
	var numbers templ.Component = templ.NopComponent
	if v.may(access.DeliveriesRead) {
		numbers = overviewNumbers(v.pace(), f.stuck)
		s.live = append(s.live, part{"numbers", numbers})
	}
	s.body = overviewBody(v, o, numbers)
	return s, nil
}

// find applies the search, the filters and the page number.
func (o *overview) find(v *visit) {
	words := wordsOf(o.search)
	o.counts = map[string]int{}
	var found []*member
	for i := range o.fleet.members {
		m := &o.fleet.members[i]
		if !o.selects(m, words) {
			continue
		}
		in := []string{"", m.group(), string(m.state())}
		if m.fails() {
			in = append(in, failingState)
		}
		for _, state := range in {
			o.counts[state]++
		}
		if slices.Contains(in, o.state) {
			found = append(found, m)
		}
	}
	o.members, o.pager = shownOf(v, found)
}

// selects reports whether an integration matches the search and the vendor filter.
func (o *overview) selects(m *member, words []string) bool {
	vendorMatches := o.vendor == "" || m.Vendor == o.vendor
	return vendorMatches && (len(words) == 0 || hasAll(m.ID+" "+m.Name+" "+vendorName(m.Vendor)+" "+string(m.Category)+" "+ownerText(m.Owner)+" "+m.Title(), words))
}

// url returns the overview's URL for a state and page.
func (o *overview) url(state string, page int) string {
	q := map[string]string{"q": o.search, "state": state, "vendor": o.vendor}
	if page > 1 {
		q["page"] = strconv.Itoa(page)
	}
	return address(home, q)
}

// narrowed reports whether a link has selected something more specific than a group.
func (o *overview) narrowed() bool {
	return !slices.Contains([]string{"", attentionGroup, workingGroup, offGroup}, o.state)
}

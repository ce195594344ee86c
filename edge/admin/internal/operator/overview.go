package operator

import (
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
)

// overview is the view model of the overview: the integrations that match the search and filters.
type overview struct {
	fleet   *site.Fleet
	behind  []alerts.Incident // those with a backlog
	search  string
	state   string // a group, an event.State, "failing", or ""
	vendor  string
	account string         // list only the addresses that share this account
	counts  map[string]int // search matches by state; the key "" has the total
	members []*site.Member // the rows of this page
	site.Pager
}

func (h *Handler) overview(v *site.Visit) (site.Screen, error) {
	f, err := v.Fleet()
	if err != nil {
		return site.Screen{}, err
	}
	o := overview{fleet: f, search: strings.TrimSpace(v.Query("q")), state: v.Query("state"), vendor: v.Query("vendor"), account: v.Query("account")}
	o.find(v)
	o.behind = backlogsIn(v.Server.Incidents.Peek(v)) // the banner keeps them up to date
	s := site.Screen{Title: "Overview", Live: []site.Part{{ID: "fleet", Body: fleetTable(v, o)}, {ID: "states", Body: stateFilter(o)}, {ID: "summary", Body: overviewSummary(f, len(o.behind) > 0)}}}
	s.Live = append(s.Live, site.Part{ID: "backlog", Body: backlogCards(o.behind)})
	var numbers templ.Component = templ.NopComponent
	if v.May(access.DeliveriesRead) {
		numbers = overviewNumbers(h.pace(v), f.Stuck)
		s.Live = append(s.Live, site.Part{ID: "numbers", Body: numbers})
	}
	s.Body = overviewBody(v, o, numbers)
	return s, nil
}

func backlogsIn(all []alerts.Incident) []alerts.Incident {
	return slices.DeleteFunc(slices.Clone(all), func(i alerts.Incident) bool { return i.Backlog.Limit == "" })
}

// find applies the search, the filters and the page number.
func (o *overview) find(v *site.Visit) {
	words := site.WordsOf(o.search)
	o.counts = map[string]int{}
	var found []*site.Member
	for i := range o.fleet.Members {
		m := &o.fleet.Members[i]
		if !o.selects(m, words) {
			continue
		}
		in := []string{"", m.Group(), string(m.State())}
		if m.Fails() || slices.ContainsFunc(m.Troubled, (*site.Member).Fails) {
			in = append(in, site.FailingState)
		}
		if m.Group() != site.OffGroup && (m.State() == event.Paused || m.State() == event.DisabledState) {
			in = append(in, site.OffGroup) // it needs attention too
		}
		for _, state := range in {
			o.counts[state]++
		}
		if slices.Contains(in, o.state) {
			found = append(found, m)
		}
	}
	o.members, o.Pager = site.ShownOf(v, found)
}

// selects reports whether an integration matches the search and the filters. Folded addresses match only a search or
// their account.
func (o *overview) selects(m *site.Member, words []string) bool {
	otherAccount := o.account != "" && m.Account != o.account
	otherVendor := o.vendor != "" && m.Vendor != o.vendor
	folded := m.Folded && o.folds()
	if otherAccount || otherVendor || folded {
		return false
	}
	if len(words) == 0 {
		return true
	}
	texts := []string{m.ID, m.Name, site.VendorName(m.Vendor), string(m.Category), site.OwnerText(m.Owner), m.Title()}
	return site.HasAll(strings.Join(texts, " "), words)
}

// folds reports whether addresses are listed under their accounts.
func (o *overview) folds() bool { return o.account == "" && o.search == "" }

// troubledShown is the number of addresses that are listed under their account.
const troubledShown = 5

// under returns the rows below an account's row.
func (o *overview) under(account *site.Member) []*site.Member {
	if !o.folds() {
		return nil
	}
	return account.Troubled[:min(len(account.Troubled), troubledShown)]
}

// accountTitle returns the name of the account whose addresses are listed.
func (o *overview) accountTitle() string {
	for i := range o.fleet.Members {
		if m := &o.fleet.Members[i]; m.ID == o.account {
			return m.Title()
		}
	}
	return o.account
}

// addressesURL returns the URL of the list of an account's addresses in a state, or of all if state is "".
func addressesURL(account, state string) string {
	return site.URL(site.HomePath, map[string]string{"account": account, "state": state})
}

// url returns the overview's URL for a state and page.
func (o *overview) url(state string, page int) string {
	q := map[string]string{"q": o.search, "state": state, "vendor": o.vendor, "account": o.account}
	if page > 1 {
		q["page"] = strconv.Itoa(page)
	}
	return site.URL(site.HomePath, q)
}

// narrowed reports whether a link has selected something more specific than a group.
func (o *overview) narrowed() bool {
	return !slices.Contains([]string{"", site.AttentionGroup, site.WorkingGroup, site.OffGroup}, o.state)
}

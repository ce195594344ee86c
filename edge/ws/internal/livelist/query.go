package livelist

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Query selects the weddings of a list.
type Query struct {
	Owner    facts.Owner // empty for the planner
	From, To string      // as in [wedding.Query]
	Upcoming bool        // instead of dates: the weddings that are not over, including those without a date

	since string // the first date that is not over, if Upcoming is set; the Updater advances it
}

func (q Query) key() string {
	return fmt.Sprintf("%q %q %q %t", map[string]string(q.Owner), q.From, q.To, q.Upcoming)
}

// firstUpcomingDate returns yesterday's date in UTC. Earlier dates are over in every time zone.
func firstUpcomingDate(now time.Time) string {
	return now.UTC().AddDate(0, 0, -1).Format(time.DateOnly)
}

// matches reports whether an entry belongs on the list, if that has room. e may be nil.
func (q Query) matches(e *wedding.Entry) bool {
	if e == nil || e.Private != "" || e.Day() < q.From {
		return false
	}
	if e.Day() != "" && e.Day() < q.since {
		return false
	}
	if q.To != "" && (e.Day() == "" || e.Day() > q.To) {
		return false
	}
	return e.Admits(q.Owner)
}

// planner is a party of every wedding.
const planner = ""

// parties returns the owner's IDs. The result of partiesOf has one of them for each entry that matches.
func (q Query) parties() (ids []string) {
	if len(q.Owner) == 0 {
		return []string{planner}
	}
	for _, id := range q.Owner {
		ids = append(ids, id)
	}
	return ids
}

// partiesOf returns the IDs of all who may see a wedding.
func partiesOf(e *wedding.Entry) []string {
	ids := append([]string{planner, e.ID}, e.Aliases...)
	if e.Agency != "" {
		ids = append(ids, e.Agency)
	}
	for _, name := range e.Names() {
		ids = append(ids, name.ID)
	}
	for _, owner := range e.Owners {
		for pair := range strings.SplitSeq(owner, ",") {
			_, id, _ := strings.Cut(pair, "=")
			ids = append(ids, id)
		}
	}
	return ids
}

// samePosition reports whether two entries of a wedding sort alike.
func samePosition(a, b *wedding.Entry) bool { return a.ID == b.ID && a.Start == b.Start }

// sameLists reports whether two entries of a wedding put it on the same lists, in the same position. Either may be nil.
func sameLists(a, b *wedding.Entry) bool {
	if a == nil || b == nil {
		return a == b
	}
	sameCouple := slices.Equal(a.Aliases, b.Aliases) && reflect.DeepEqual(&a.Kinds, &b.Kinds)
	sameViewers := a.Agency == b.Agency && slices.Equal(a.Owners, b.Owners)
	return samePosition(a, b) && sameCouple && sameViewers
}

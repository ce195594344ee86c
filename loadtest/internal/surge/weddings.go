package surge

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

const (
	teamSize       = 15 // the suppliers of a wedding, one for each role
	todaysWeddings = 4
	// A supplier serves about this many weddings.
	weddingsPerSupplier = 15
	channelPrefix       = "supplier:dashboard:"
)

type wedding struct {
	id    string
	start time.Time
	today bool
	team  [teamSize]string // each is the ID of a supplier and of its integration
}

// distantWeddings returns weddings that are months away, and share suppliers in varying teams.
func distantWeddings(name string, count int, now time.Time) []*wedding {
	perRole := max(1, count/weddingsPerSupplier)
	all := make([]*wedding, count)
	for n := range all {
		all[n] = &wedding{id: fmt.Sprintf("%s-w%d", name, n), start: now.AddDate(0, 0, 60+n%300)}
		for role := range teamSize {
			all[n].team[role] = fmt.Sprintf("%s-s%d-%d", name, role, (n+role*(n/perRole))%perRole)
		}
	}
	return all
}

// imminentWeddings returns weddings that begin in three hours, and share no suppliers.
func imminentWeddings(name string, now time.Time) []*wedding {
	all := make([]*wedding, todaysWeddings)
	for n := range all {
		all[n] = &wedding{id: fmt.Sprintf("%s-today%d", name, n), start: now.Add(3 * time.Hour), today: true}
		for role := range teamSize {
			all[n].team[role] = fmt.Sprintf("%s-t%d-%d", name, role, n)
		}
	}
	return all
}

// request returns the body that publishes the wedding's nth change.
func (w *wedding) request(id string, n int) []byte {
	channels := make([]string, teamSize)
	for role, supplier := range w.team {
		channels[role] = channelPrefix + supplier
	}
	delay := time.Duration(n%120) * time.Minute // bounded, so that today's weddings stay urgent
	payload := map[string]any{
		"coupleId": w.id, "coupleName": "Ines & Piet", "venue": "Boathouse", "guestCount": 140,
		"ceremonyTime": w.start.Add(delay), "timeZone": "UTC", "notes": strings.Repeat("Dinner stays at seven. ", 10) + id,
	}
	body, _ := json.Marshal(map[string]any{"channels": channels, "id": id, "type": "timeline.updated", "payload": payload}) // these values always encode
	return body
}

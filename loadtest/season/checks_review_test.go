package season_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// placedLine matches a line of a mailed schedule, with its title and what follows that.
var placedLine = regexp.MustCompile(`\d\d:\d\d  (Ceremony|` + strings.Join(allTitles, "|") + `)(.*)`)

// checkReview makes sure that she is not confirmed while her last message has an outdated time or place. It adds what the check
// "message" leaves out: the places of items, and the time of a ceremony that she does not attend.
func (e *evidence) checkReview() string {
	if e.row.State != "confirmed" || e.truth[factStatus] != statusOn || e.missedLastMail() {
		return ""
	}
	b, v := believe(e.inbox), e.wedding.view
	behindLink := b.textedAt.After(b.statedAt[factTime])
	if read := b.facts[factTime]; !e.wedding.reviewedStart.IsZero() && read != v.Start.Format(timeOfDay) && !behindLink {
		return fmt.Sprintf("she is confirmed, but last read that the ceremony is at %s", read)
	}
	places := lastPlaces(e.inbox)
	for _, i := range v.RunSheet.Items {
		if read, listed := places[i.Title]; listed && i.concerns(e.participant) && read != i.Place {
			return fmt.Sprintf("she is confirmed, but last read that %s is in %q instead of %q", i.Title, read, i.Place)
		}
	}
	return ""
}

// lastPlaces returns the places in the last mailed schedule, by title. It returns none if a text has referred her to her page since.
func lastPlaces(inbox []message) (places map[string]string) {
	for _, m := range inbox {
		_, schedule, listed := strings.Cut(formerValue.ReplaceAllString(m.text, ""), "\nSchedule\n")
		if listed || m.isText() || m.isIntroduction() {
			places = map[string]string{}
		}
		for _, line := range placedLine.FindAllStringSubmatch(schedule, -1) {
			places[line[1]] = ""
			if at := slices.IndexFunc(itemPlaces, func(place string) bool { return strings.Contains(line[2], place) }); at >= 0 {
				places[line[1]] = itemPlaces[at]
			}
		}
	}
	return places
}

package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// outboxSubject is the subject of the problem that lists the changes in the product's database which have not taken effect.
const outboxSubject = "outbox"

// calledOff returns what the product has done to a wedding if that waits for approval, such as "cancelled", or else "".
func calledOff(subject, detail string) string {
	for _, change := range [][2]string{{"removal", "deleted"}, {"cancellation", "cancelled"}, {"postponement", "postponed"}} {
		if subject == outboxSubject && strings.Contains(detail, "wedding: its "+change[0]+" may be an accident") {
			return change[1]
		}
	}
	return ""
}

// outboxWords describes the problem of the outbox, without its remedy.
func outboxWords(detail string) string {
	if how := calledOff(outboxSubject, detail); how != "" {
		return "This wedding is " + how + " in your planning software, but nobody has been told."
	}
	return "Some changes in your planning software look like mistakes, so they have not been made here, and nobody has been told."
}

func outboxRemedy(detail string) string {
	remedy := "Correct them there. If a removal is meant, ask your administrator to approve it."
	if calledOff(outboxSubject, detail) != "" {
		remedy = "It looked like a mistake, so it needs your administrator’s approval. If it is a mistake, undo it in your planning software."
	}
	if strings.Contains(detail, "other changes wait too") {
		remedy += " Until then, this wedding’s other changes wait too, so make urgent ones here."
	}
	return remedy
}

// findCallOff takes a waiting cancellation of an imminent wedding out of the problems, because it has a banner of its own.
func (x *weddingView) findCallOff(now time.Time) {
	at := slices.IndexFunc(x.Problems, func(p facts.Problem) bool { return calledOff(p.Fact, p.Detail) != "" })
	if entry := (wedding.Entry{Start: x.Start}); at < 0 || x.Status == facts.Cancelled || !entry.Urgent(now) {
		return
	}
	x.callOff = x.Problems[at].Detail
	x.Problems = slices.Delete(x.Problems, at, at+1)
}

// callOffTitle is the heading of that banner.
func (x *weddingView) callOffTitle(now time.Time) string {
	start, day := momentOf(x.Start), "Today’s"
	if start.Format(time.DateOnly) > now.In(start.Location()).Format(time.DateOnly) {
		day = "Tomorrow’s"
	}
	return day + " wedding is " + calledOff(outboxSubject, x.callOff) + " in your planning software, but nobody has been told"
}

package season_test

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// tamperings each spoil the evidence of a clean run in one way, which the named check must notice.
var tamperings = []struct {
	check, fault string
	tamper       func(*evidence)
}{
	{"wedding", "an edit is not stored", func(e *evidence) { e.wedding.view.Start = opening }},
	{"wedding", "a merge reassigns her item", func(e *evidence) { e.lostItem = true }},
	{"message", "nothing arrives", func(e *evidence) { e.inbox = nil }},
	{"message", "the first mail arrives last", func(e *evidence) { e.inbox = append(e.inbox, e.inbox[0]) }},
	{"message", "she is sent away", alsoReads("Ada & Bo, today. You are no longer needed at this wedding.")},
	{"message", "a wrong ceremony", alsoReads("Running 7 minutes late. Ceremony: 03:07 (was 03:00).")},
	{"message", "a wrong place", alsoReads("Venue: Elsewhere")},
	{"message", "a wrong guest count", alsoReads("Ada & Bo, today. Guests: 3 (was 80).")},
	{"message", "a wrong item", alsoReads("Ada & Bo, today. Rehearsal: 03:00 (was 11:00).")},
	{"message", "her items are missing", alsoReads("Details\nSchedule\n15:00  Ceremony")},
	{"message", "a failed row without a refusal", func(e *evidence) { e.inbox, e.row.State = nil, "failed" }},
	{"review", "she is not told of a new time", func(e *evidence) {
		e.wedding.view.Start = e.wedding.view.Start.Add(time.Hour)
		e.wedding.reviewedStart = e.wedding.view.Start
	}},
	{"review", "she is not told of a new place", func(e *evidence) {
		moved := e.wedding.view.ownItems(e.participant)[0]
		moved.Place = itemPlaces[0]
		e.wedding.view.RunSheet.Items = []item{moved}
	}},
	{"note", "a note is dropped", func(e *evidence) { e.notes = []string{"Bring a ladder"} }},
	{"note", "a note follows her removal", func(e *evidence) {
		e.truth = facts{factStatus: statusOff}
		alsoReads("Ada & Bo, today. You are no longer needed at this wedding.")(e)
		alsoReads("Timeline updated\nNotes: " + notePrefix + "4")(e)
	}},
	{"refusal", "she reads a refused note", alsoReads("Notes: " + refusedNote)},
	{"refusal", "her CRM gets a refused note", func(e *evidence) { e.calls[0].Data.Notes = refusedNote }},
	{"sender", "no agency name", func(e *evidence) { e.inbox[0].sender = "Weddings" }},
	{"sender", "no reply address", func(e *evidence) { e.inbox[0].replyTo = "" }},
	{"repeat", "a mail arrives twice", func(e *evidence) { e.inbox[0].repeat = true }},
	{"repeat", "two texts have one Message-ID", func(e *evidence) { e.inbox[1].id = e.inbox[0].id }},
	{"backlog", "two mails have one cause", func(e *evidence) { e.wroteAt = nil }},
	{"calendar", "the last invitation is missing", func(e *evidence) { e.inbox[len(e.inbox)-1].entries = nil }},
	{"calendar", "the first invitation has another UID", firstInvitation(func(e *entry) { e.uid = "other" })},
	{"calendar", "the first invitation has the highest sequence", firstInvitation(func(e *entry) { e.sequence = math.MaxInt32 })},
	{"feed", "a day is missing", func(e *evidence) { e.feedEntries = e.feedEntries[1:] }},
	{"crm", "the last call is lost", func(e *evidence) { e.calls = e.calls[:len(e.calls)-1] }},
	{"crm", "a second job is open", func(e *evidence) { e.calls[0].WeddingID = "other" }},
	{"record", "it is missing", func(e *evidence) { e.records = []vendorRecord{{}} }},
	{"record", "it has another place", func(e *evidence) {
		e.records = []vendorRecord{{facts: facts{factStatus: statusOn, factPlace: "Elsewhere"}}}
	}},
	{"row", "it stays pending", func(e *evidence) { e.row.State = "pending" }},
	{"row", "it hides a cancelled duplicate", func(e *evidence) { e.misled = true }},
	{"row", "it is missing", func(e *evidence) { e.row = row{} }},
	{"row", "it outlives her removal", func(e *evidence) { e.participant = "" }},
	{"preflight", "her comment is not listed", func(e *evidence) { e.preflight = nil }},
	{"preflight", "she is listed without a reason", func(e *evidence) { e.row.NeedsAttention = false }},
	{"preflight", "she has missed a cancellation", func(e *evidence) { e.preflight, e.wedding.view.Status = nil, "cancelled" }},
	{"call", "a day is missing", func(e *evidence) { e.row.CallTimes = e.row.CallTimes[1:] }},
	{"setup", "it stays on the old date", func(e *evidence) { e.wedding.view.SetupTime = opening }},
	{"warning", "her items overlap", func(e *evidence) {
		own := e.wedding.view.ownItems(e.participant)[0]
		own.Duration = 30
		e.wedding.view.RunSheet.Items = []item{own, own}
	}},
	{"attention", "her decline is not listed", func(e *evidence) { e.answer.declinedAt = opening }},
	{"attention", "her first day is not covered", func(e *evidence) { e.answer.declinedAt, e.needsPlanner = opening, true }},
	{"booking", "her row stays confirmed", func(e *evidence) { e.cancelledBy = byHerKey }},
	{"booking", "a stranger has sent her away", func(e *evidence) { e.row.State = "booking_cancelled" }},
	{"booking", "her list does not show it", dropsOut(func(e *evidence) { e.listedAsCancelled = false })},
	{"booking", "she has a call time", dropsOut(func(e *evidence) { e.row.CallTimes = []time.Time{opening} })},
	{"booking", "everyone is confirmed", dropsOut(func(e *evidence) { e.everyoneConfirmed = true })},
	{"booking", "the planner is not needed", dropsOut(func(e *evidence) { e.askedToReplaceHer = false })},
	{"booking", "one of two is cancelled unnoticed", func(e *evidence) { e.inDoubt = true }},
	{"vacancy", "her role is not listed", func(e *evidence) { e.participant, e.vacancy = "", true }},
	{"answer", "her yes was to other values", func(e *evidence) { e.answer.agreed = believe(e.inbox[:1]).facts }},
	{"answer", "her yes is lost", func(e *evidence) { e.row.State = "delivered" }},
	{"answer", "her decline is lost", func(e *evidence) { e.answer.declinedAt = opening }},
	{"remark", "her comment is lost", func(e *evidence) { e.row.Remarks = nil }},
	{"remark", "her comment is not flagged", func(e *evidence) { e.row.NeedsAttention = false }},
}

// alsoReads adds a text. It has a link, which must not excuse it.
func alsoReads(text string) func(*evidence) {
	return func(e *evidence) {
		e.inbox = append(e.inbox, message{at: opening.Add(day), to: "+33639981000", text: text + "\nPlease confirm: /c/token"})
	}
}

// dropsOut gives her a cancelled booking that shows everywhere, apart from one fault.
func dropsOut(fault func(*evidence)) func(*evidence) {
	return func(e *evidence) {
		e.cancelledBy, e.row = byHerKey, row{State: "booking_cancelled"}
		e.bookingEvidence = bookingEvidence{listedAsCancelled: true, askedToReplaceHer: true}
		fault(e)
	}
}

func firstInvitation(change func(*entry)) func(*evidence) {
	return func(e *evidence) {
		first := e.inbox[0].entries[0]
		change(&first)
		e.inbox[0].entries = []entry{first}
	}
}

func TestEachCheckCanFail(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	w := &world{features: featureSet{agencies}}
	shown := map[string]bool{}
	err := must.Catch(func() {
		defer w.close()
		w.open(t.Context(), 1, w.features)
		playCleanStory(w)
		if findings := w.judge(); len(findings) > 0 {
			t.Fatalf("%s\n%v", strings.Join(w.story, "\n"), findings)
		}
		for _, c := range tamperings {
			e := w.gather(w.weddings[0])[0]
			c.tamper(e)
			if !slices.Contains(failedChecks(e.judge()), c.check) {
				t.Errorf("the check %q does not notice: %s", c.check, c.fault)
			}
			shown[c.check] = true
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range checks {
		if !shown[c.name] {
			t.Errorf("no tampering shows that the check %q can fail", c.name)
		}
	}
}

// playCleanStory gives the first supplier an item and a comment, and lets her confirm a new date.
func playCleanStory(w *world) {
	d := script{seed: 1}.dice(0)
	w.populate(d)
	t := &turn{world: w, dice: d, wedding: w.weddings[0], her: w.weddings[0].bookings[0]}
	move := func() { t.moveTo(t.wedding.view.Start.Add(7 * day)) }
	for _, play := range []func(){t.setRehearsal, t.decline, move, t.confirm} {
		play()
		w.observe()
		w.advance(time.Minute)
	}
}

func TestSLOCheckCanFail(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		counted  counts
		findings int
	}{
		"right":               {counts{Delivered: 9, InTime: 9, Dead: 1}, 0},
		"an uncounted change": {counts{Delivered: 8, InTime: 8, Dead: 1}, 1},
		"counted twice":       {counts{Delivered: 11, InTime: 11, Dead: 1}, 1},
		"a hidden failure":    {counts{Delivered: 9, InTime: 9}, 1},
		"pending for ever":    {counts{Delivered: 9, InTime: 9, Dead: 1, Waiting: 1}, 1},
		"late":                {counts{Delivered: 9, InTime: 8, Dead: 1}, 1},
	} {
		if got := (tally{arrived: bounds{9, 10}, refused: bounds{1, 1}, counted: c.counted}).judge(); len(got) != c.findings {
			t.Errorf("%s: got %v, want %d findings", name, got, c.findings)
		}
	}
}

func TestResultCheckCanFail(t *testing.T) {
	t.Parallel()
	for name, status := range map[string]eventStatus{
		"not settled":              {},
		"no deliveries":            {Settled: true, expected: true},
		"a lost result":            {Settled: true, Deliveries: []deliveryStatus{{Outcome: "unknown"}}},
		"skipped without a reason": {Settled: true, Deliveries: []deliveryStatus{{Outcome: "skipped"}}},
	} {
		status.event = &event.Event{}
		if len(status.judge()) == 0 {
			t.Errorf("the check does not notice: %s", name)
		}
	}
}

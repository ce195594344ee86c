package demo

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// countArrivals prints the times that the client and each supplier have received. The client must have seen each change once
// and in order, and the suppliers and the stored wedding must end on the newest.
func (s *clusterStage) countArrivals() {
	var published []string
	for _, c := range s.changes {
		published = append(published, c.String())
	}
	newest := published[len(published)-1]

	seen := s.timesAtClient()
	if !slices.Equal(seen, published) {
		must.Failf("the client saw %v, want %v", seen, published)
	}
	rows := []string{"recipient\treceived", "Jonas's WebSocket\t" + strings.Join(seen, " → ")}
	for _, to := range clusterSuppliers {
		var accepted []vendors.Receipt
		s.Until(to.integration+" ends on "+newest, pollInterval, func() bool { // a repeat may be in progress
			accepted = s.acceptedBy(to)
			return s.ceremonyIn(accepted[len(accepted)-1]) == newest
		})
		rows = append(rows, to.name+"\t"+strings.Join(s.tally(accepted), " → "))
	}
	s.Until("the stored wedding starts at "+newest, pollInterval, func() bool {
		var wedding struct{ Start time.Time }
		s.get(clusterWeddingPath, &wedding)
		return timeOfDay(wedding.Start) == newest
	})

	s.outcome.Events = len(seen)
	s.story.step("Nothing was lost: all recipients and the wedding end on %s", newest)
	if s.outcome.Duplicates > 0 {
		s.story.note("(repeat) has the same ID as before: delivery is at least once")
	}
	if s.outcome.Corrections > 0 {
		s.story.note("(correction) is sent in case an older call has arrived last")
	}
	s.story.table(rows)
}

// timesAtClient returns the ceremony's time in each event that the client has seen.
func (s *clusterStage) timesAtClient() (times []string) {
	events, _ := s.events.now()
	for _, e := range events {
		var payload struct{ CeremonyTime time.Time }
		must.Do(json.Unmarshal(e.Payload, &payload))
		times = append(times, timeOfDay(payload.CeremonyTime))
	}
	return times
}

func (s *clusterStage) acceptedBy(to system) []vendors.Receipt {
	return slices.DeleteFunc(s.Vendors.Lookup(to.vendor).Received(), func(r vendors.Receipt) bool { return !r.Taken })
}

// tally returns the ceremony's time in each message. It marks and counts the messages that were sent in addition to the changes.
func (s *clusterStage) tally(accepted []vendors.Receipt) (times []string) {
	changes, _ := s.due.now()
	for _, r := range accepted {
		text := s.ceremonyIn(r)
		switch {
		case r.Repeat > 0 && slices.Contains(times, text): // the retry of a mail can bring a newer time
			s.outcome.Duplicates++
			text += s.story.paint(grey, " (repeat)")
		case !slices.ContainsFunc(changes, func(d expectedDelivery) bool { return d.is(r) }):
			s.outcome.Corrections++
			text += s.story.paint(grey, " (correction)")
		}
		times = append(times, text)
	}
	return times
}

// ceremonyIn returns the ceremony's time in a mail's invitation or in a call to a system.
func (s *clusterStage) ceremonyIn(r vendors.Receipt) string {
	if invitation, ok := vendors.InvitationOf(r); ok {
		return timeOfDay(invitation.Start)
	}
	_, facts := s.Vendors.FactsOf(r)
	ceremony, err := time.Parse(time.RFC3339, facts["ceremonyTime"])
	if err != nil {
		must.Failf("%s received no time for the ceremony: %s", r.Vendor, r.Body)
	}
	return timeOfDay(ceremony)
}

// awaitRecords waits until ClickHouse has the result of each delivery so far, and returns the figures.
func (s *clusterStage) awaitRecords() (standing model.Standing) {
	want := uint64(len(s.changes) * len(clusterSuppliers))
	s.Until(fmt.Sprintf("ClickHouse has %d deliveries", want), pollInterval, func() bool {
		var report model.SLOReport
		s.get("/api/slo?since=1h", &report)
		if report.Source != model.Recorded || len(report.Rows) == 0 {
			return false
		}
		standing = report.Rows[0].Standing
		return standing.Total+standing.Excluded >= want // a delivery that another mail has included is skipped
	})
	if standing.Dead > 0 {
		must.Failf("%d of %d deliveries were dead-lettered", standing.Dead, standing.Total)
	}
	return standing
}

// showObjectives prints the SLO report. Late deliveries do not fail the demo, because a busy machine can cause them.
func (s *clusterStage) showObjectives() {
	standing := s.awaitRecords()
	s.outcome.Delivered = standing.Delivered
	s.outcome.SuccessRate = standing.Success.Rate
	s.outcome.InTimeRate = standing.Latency.Rate
	s.story.step("ClickHouse has recorded %d deliveries, and no dead letter", standing.Total)
	row := func(name string, good uint64, objective model.Objective, sli model.SLI) string {
		verdict := s.story.paint(green, "met")
		if !sli.Met {
			verdict = s.story.paint(yellow, "missed")
		}
		return fmt.Sprintf("%s\t%.1f %%\t%.1f %% (%d of %d)\t%s", name, 100*sli.Objective, 100*sli.Rate, good, standing.Of(objective), verdict)
	}
	s.story.table([]string{
		"objective\tgoal\tactual\tresult",
		row("delivered", standing.Delivered, model.ForSuccess, standing.Success),
		row(fmt.Sprint("delivered within ", model.LatencyLimit), standing.InTime, model.ForLatency, standing.Latency),
	})
	if standing.Success.Met && standing.Latency.Met {
		s.story.step("Both objectives are met, although the log's leader was killed")
		return
	}
	late := standing.Bad(model.ForLatency)
	s.story.fail(fmt.Sprintf("An objective is missed: %d of %d deliveries arrived late", late, standing.Of(model.ForLatency)))
}

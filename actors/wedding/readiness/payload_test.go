package readiness_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

func TestPreflightPayloadKeepsTheWorstProblems(t *testing.T) {
	t.Parallel()
	names := []string{"no"}
	for i := range 50 {
		names = append(names, fmt.Sprint("silent", i))
	}
	p := preflightOf(check(t, facts.Start, saturday, names[1:]...), check(t, facts.Start, saturday, names[0]))
	payload := p.Payload(2000)
	text, err := event.Encode(payload)
	if err != nil || len(text) > 2000 || payload.Problems[0].Kind != readiness.FindingDeclined ||
		len(payload.Problems)+payload.Omitted != 51 || p.Payload(1<<20).Omitted != 0 {
		t.Errorf("%d bytes: %s, %v", len(text), text, err)
	}
}

func TestPreflightEventCountsLaterUnreviewedWeddings(t *testing.T) {
	t.Parallel()
	p := readiness.NewPreflight(7, nil)
	p.Unreviewed = 12
	if lines := p.Payload(1 << 10).Problems; len(lines) != 1 || !strings.Contains(lines[0].Detail, "12 upcoming weddings need a review") {
		t.Errorf("the lines are %+v", lines)
	}
}

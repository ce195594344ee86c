package simulation

import (
	"fmt"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
)

// describe formats a value for the trace.
func describe(value any) string {
	switch v := value.(type) {
	case *event.Delivery:
		text := fmt.Sprintf("%s(seq %d)", v.ID, v.EventSeq)
		if v.Critical {
			text += "!"
		}
		if v.Replay > 0 {
			text += "(replay)"
		}
		return text
	case *core.Offer:
		parts := []string{fmt.Sprintf("link %v to inbox %d, first %d, flush %t:", v.Link, v.Inbox, v.First, v.Flush)}
		for _, d := range v.Deliveries {
			parts = append(parts, describe(d))
		}
		return strings.Join(parts, " ")
	case core.Reply:
		if v.Refused != nil { // the address would differ between runs
			return fmt.Sprintf("link %v: restart at inbox %d, refused from %d", v.Link, v.Restart, *v.Refused)
		}
	case time.Time:
		return v.Format(timeLayout)
	}
	return fmt.Sprintf("%+v", value)
}

// Failure describes a failed run, with the command that replays it.
func Failure(seed uint64, findings []string) string {
	const shown = 10
	text := fmt.Sprintf("seed %d failed:\n  %s\n", seed, strings.Join(findings[:min(len(findings), shown)], "\n  "))
	if len(findings) > shown {
		text += fmt.Sprintf("  and %d more findings\n", len(findings)-shown)
	}
	return text + fmt.Sprintf("replay it with: go run ./actors/tree/simulation/simulate -seed %d", seed)
}

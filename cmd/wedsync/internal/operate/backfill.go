package operate

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type integrationsBackfillCmd struct {
	integrationArg
	periodFlags
	DryRun bool   `help:"Count the deliveries without sending them."`
	RunID  string `name:"run" help:"Resume the run with this ID, using the same --since and --until. Within a day, nothing is sent twice." placeholder:"ID"`
}

func (integrationsBackfillCmd) Help() string {
	return `Use this command for an integration that is new or was repaired. It sends, in order, every event that the
current mappings route to the integration, including events that were sent before. It skips an event that
would overwrite a newer update sent since the run started.

    wedsync integrations backfill alices-crm --since 24h --dry-run
    wedsync integrations backfill alices-crm --since 24h`
}

// backfillSum holds the totals of a run.
type backfillSum struct {
	Run        string                 `json:"run"`
	Since      time.Time              `json:"since"`
	Until      time.Time              `json:"until"`
	Start      time.Time              `json:"start"`
	DryRun     bool                   `json:"dryRun"`
	Sent       int                    `json:"sent"` // deliveries
	Superseded int                    `json:"superseded"`
	Dead       int                    `json:"dead"`
	Events     []resend.BackfillCount `json:"events"`
}

func (c integrationsBackfillCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	window, err := c.window("")
	if err != nil || window.Since == "" {
		return cmp.Or(err, cli.Usagef("give the period with --since or --month"))
	}
	sum := backfillSum{Run: cmp.Or(c.RunID, "run_"+strings.ToLower(rand.Text()[:16])), DryRun: c.DryRun, Events: []resend.BackfillCount{}}
	in := api.BackfillInputBody{Run: sum.Run, Since: window.Since, Until: window.Until, DryRun: c.DryRun}
	counts := map[resend.BackfillCount]int{}
	for {
		var params api.BackfillIntegrationParams
		if !c.DryRun { // the key makes the node repeat its earlier response for a part that is already done
			params.IdempotencyKey = fmt.Sprintf("%s:%s:%d", c.ID, sum.Run, in.After)
		}
		part, _, err := cli.Decode[api.Backfilled](node.Retry(ctx, func() (any, error) {
			return node.Raw.BackfillIntegration(ctx, c.ID, in, &params)
		}))
		if err != nil && !c.DryRun {
			return fmt.Errorf("after %d deliveries: %w; to resume, repeat the command with --run %s", sum.Sent, err, sum.Run)
		} else if err != nil {
			return err
		}
		sum.Since, sum.Until, sum.Start = part.Since, part.Until, cmp.Or(sum.Start, part.Start)
		for _, e := range part.Events {
			counts[resend.BackfillCount{Channel: e.Channel, Type: e.Type}] += e.Events
		}
		sum.Sent, sum.Superseded, sum.Dead = sum.Sent+part.Sent, sum.Superseded+part.Superseded, sum.Dead+part.Dead
		if part.Next == 0 {
			break
		}
		in.Since, in.Until, in.After = part.Since.Format(time.RFC3339Nano), part.Until.Format(time.RFC3339Nano), part.Next
		p.Note(fmt.Sprint(sum.Sent, " deliveries so far"))
	}
	for e, n := range counts {
		e.Events = n
		sum.Events = append(sum.Events, e)
	}
	slices.SortFunc(sum.Events, func(a, b resend.BackfillCount) int {
		return cmp.Or(cmp.Compare(b.Events, a.Events), cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.Type, b.Type))
	})
	return sum.show(p)
}

// maxCounts limits the rows of the table. The JSON output has no limit.
const maxCounts = 50

func (s *backfillSum) show(p cli.Printer) error {
	if p.JSON {
		return p.Object(s)
	}
	shown := s.Events[:min(len(s.Events), maxCounts)]
	err := cli.List(p, shown, []string{"events", "type", "channel"}, func(e resend.BackfillCount) []string { return []string{strconv.Itoa(e.Events), e.Type, e.Channel} })
	if more := len(s.Events) - len(shown); more > 0 {
		p.Say("and %d more combinations of type and channel; use --json to list all", more)
	}
	sayStart(p, s.Since, s.Start)
	if s.DryRun {
		p.Say("%d deliveries would be sent, %d skipped as superseded, %d events cannot be encoded", s.Sent, s.Superseded, s.Dead)
	} else {
		p.Say("run %s: %d deliveries queued, %d skipped as superseded, %d dead-lettered", s.Run, s.Sent, s.Superseded, s.Dead)
	}
	return err
}

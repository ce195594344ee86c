package analytics

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/ext"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/queries"
)

// confirmationRows holds a batch's rows of the table confirmations.
type confirmationRows struct {
	*block
	ids   *values[string]
	times *values[time.Time]
}

func newConfirmationRows() confirmationRows {
	c := confirmationRows{
		ids:   value("id", func(o *origin) string { return o.Confirmation.ID }),
		times: value("at", func(o *origin) time.Time { return instant(o.Confirmation.At) }),
	}
	c.block = newBlock("confirmations", c.ids, c.times,
		label("kind", func(o *origin) string { return o.Confirmation.Kind }),
		value("wedding_id", func(o *origin) string { return o.Confirmation.WeddingID }),
		value("version", func(o *origin) uint64 { return o.Confirmation.Version }),
		value("starts_at", func(o *origin) time.Time { return instant(o.Confirmation.StartsAt) }),
		value("participant", func(o *origin) string { return o.Confirmation.Participant }),
		value("pseudonym", func(o *origin) string { return o.Confirmation.Pseudonym }),
		label("role", func(o *origin) string { return o.Confirmation.Role }),
		label("method", func(o *origin) string { return o.Confirmation.Method }),
		label("state", func(o *origin) string { return o.Confirmation.State }),
		label("node", node))
	return c
}

// dropRepeats removes the rows that an earlier batch, or an earlier record of this batch, already has. All earlier
// batches must be complete.
func (c confirmationRows) dropRepeats(ctx context.Context, conn driver.Conn, of batch) error {
	parameters := of.parameters()
	parameters["first"], parameters["last"] = micros(slices.MinFunc(c.times.rows, time.Time.Compare)), micros(slices.MaxFunc(c.times.rows, time.Time.Compare))
	seen := map[string]bool{}
	var stored string
	ctx, err := withColumn(with(ctx, parameters), "wanted_ids", ext.Column("id", "String"), c.ids.rows)
	if err == nil {
		err = eachRow(ctx, conn, queries.StoredConfirmations, []any{&stored}, func() { seen[stored] = true })
	}
	if err != nil {
		return fmt.Errorf("look for repeated confirmations: %w", err)
	}
	repeats := map[place]struct{}{}
	for i, id := range c.ids.rows {
		if seen[id] {
			repeats[place{c.seq.rows[i], c.pos.rows[i]}] = struct{}{}
		}
		seen[id] = true
	}
	c.without(repeats)
	return nil
}

// adoptConfirmations copies the confirmations that the recorder of an earlier release has stored in the table audit.
// Its query ID makes the next session wait for it; see awaitInserts.
func (r *Recorder) adoptConfirmations(ctx context.Context, log logID) error {
	if err := r.server.catchUp(ctx, "audit", "confirmations"); err != nil {
		return err
	}
	id := log.prefix() + "adopt"
	ctx = with(insertContext(ctx, id, id+"-"+uniqueSuffix()), clickhouse.Parameters{"action": event.ActionConfirmation, "word": event.Erased})
	return wrap("copy confirmations from the table audit", r.server.slow.Exec(ctx, queries.AdoptConfirmations))
}

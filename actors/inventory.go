package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Inventory counts what a log contains.
type Inventory struct {
	Weddings    int    `json:"weddings"`
	Unreviewed  int    `json:"unreviewedWeddings"` // those of Weddings that await a review after a restore
	Damaged     int    `json:"damagedWeddings"`    // further weddings, which cannot be decoded
	Pending     int    `json:"pendingDeliveries"`
	DeadLetters uint64 `json:"deadLetters"`
}

// inventoryPage is the number of pending deliveries that TakeInventory reads at a time.
const inventoryPage = 1000

// TakeInventory reads every wedding and pending delivery of a log that no System is using.
func TakeInventory(ctx context.Context, j *journal.Journal) (Inventory, error) {
	var found Inventory
	if err := found.countWeddings(ctx, j); err != nil {
		return found, err
	}
	for after := uint64(0); ; {
		page, err := j.Work.Waiting(ctx, after, inventoryPage)
		if err != nil {
			return found, err
		}
		if len(page) == 0 {
			break
		}
		found.Pending += len(page)
		after = page[len(page)-1].Seq
	}
	letters, err := j.DeadCounts(ctx)
	for _, count := range letters {
		found.DeadLetters += count
	}
	return found, err
}

func (found *Inventory) countWeddings(ctx context.Context, j *journal.Journal) error {
	gaps, err := keeper.NewStore(j.Log).Gaps(ctx)
	if err != nil {
		return err
	}
	return j.Weddings().Each(ctx, func(_ string, data []byte) error {
		switch w, damage := keeper.Decode(data); {
		case damage != nil:
			found.Damaged++
		case w.AliasOf == "" && w.Private == nil:
			found.Weddings++
			if w.Recover(gaps); w.Recovery.Gap != nil {
				found.Unreviewed++
			}
		}
		return ctx.Err()
	})
}

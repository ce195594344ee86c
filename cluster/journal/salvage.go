package journal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
)

// Salvaged is the result of Salvage. It is zero if the log was intact.
type Salvaged struct {
	Damage       string   `json:"damage,omitempty"`       // what was affected
	Folder       string   `json:"folder,omitempty"`       // has the original files
	LostWeddings []string `json:"lostWeddings,omitempty"` // the IDs of the listed weddings that have no readable record
	NeedsReview  bool     `json:"needsReview,omitempty"`  // the log has a new Gap
}

// Salvage makes the damaged log of a stopped single node usable again. It keeps every readable message, and copies of the
// damaged files. A lost change can bring an earlier value back. Salvage fails with the errors of Open, or if cfg.Dir does not
// contain a single node's log.
func Salvage(ctx context.Context, cfg Config) (s Salvaged, err error) {
	if cfg.Cluster != nil || cfg.URL != "" {
		return s, errors.New("only the embedded log of a single node can be salvaged; a damaged core node copies the log when it starts")
	}
	if _, err := singleNodeMarker(cfg.Dir, "start the node, which then copies the log from the other core nodes if it is damaged"); err != nil {
		return s, err
	}
	found, folder, err := salvageFiles(ctx, cfg)
	if err != nil || len(found) == 0 {
		return s, err
	}
	s = Salvaged{Damage: describeDamage(found), Folder: folder}
	ctx = context.WithoutCancel(ctx) // another run would find no damage, and so would not note the gap
	j, err := Open(ctx, cfg)
	if err != nil {
		return s, err
	}
	defer func() { err = errors.Join(err, j.Close(ctx)) }()
	if gap, ok := gapOf(found); ok {
		s.NeedsReview = true
		if err := j.addGap(ctx, gap); err != nil {
			return s, err
		}
	}
	s.LostWeddings, err = weddingstore.Lost(ctx, j.weddings.weddingRecords)
	return s, err
}

func salvageFiles(ctx context.Context, cfg Config) (found []damage.Finding, folder string, err error) {
	j, err := newJournal(cfg)
	if err != nil {
		return nil, "", err
	}
	defer func() { err = errors.Join(err, j.shut()) }()
	defer j.startup.report(j.log)()
	j.mode = modeStandalone
	if err := j.openDirectory(); err != nil {
		return nil, "", err
	}
	if found, err = j.findDamage(ctx); err != nil || len(found) == 0 {
		return nil, "", err
	}
	if folder, err = damage.Salvage(j.dir, found, describeDamage(found)); err != nil {
		return nil, "", &StoreError{j.path, fmt.Errorf("salvaging: %w", err), "check the disk for errors and free space, and run the command again"}
	}
	return found, folder, nil
}

// gapOf returns the period of the lost writes, as far as it is known. ok is false if the damage cannot affect weddings.
func gapOf(found []damage.Finding) (gap Gap, ok bool) {
	now := time.Now().UTC()
	gap = Gap{From: now, To: now}
	for _, f := range found {
		if !slices.Contains([]string{streamWeddings, streamEvents, streamWork, streamOf(bucketConfig)}, f.Stream()) {
			continue
		}
		ok = true
		if !f.After.IsZero() && f.After.Before(gap.From) {
			gap.From = f.After.UTC()
		}
	}
	return gap, ok
}

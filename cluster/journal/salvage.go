package journal

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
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
// contain a single node's log. After an interruption, Open fails with ErrDamaged until Salvage has been repeated.
//
// review may be nil. It runs as the last step if the log has a new [layout.Gap], and is repeated after an interruption.
func Salvage(ctx context.Context, cfg Config, review func(context.Context, *Journal) error) (s Salvaged, err error) {
	if cfg.Cluster != nil || cfg.URL != "" {
		return s, errors.New("only the embedded log of a single node can be salvaged; a damaged core node copies the log when it starts")
	}
	if _, err := assets.SingleNodeMarker(cfg.Dir, "start the node, which then copies the log from the other core nodes if it is damaged"); err != nil {
		return s, err
	}
	var plan *assets.SalvagePlan
	err = withDirectory(cfg, func(j *Journal) error {
		j.startup.waitFor("the verification of the log's files")
		err := backup.SalvageFiles(ctx, j.catalog, j.Integrity)
		plan = j.catalog.Marker.Salvage
		return err
	})
	if err != nil || plan == nil {
		return s, err
	}
	cfg.salvaging = true
	j, err := Open(ctx, cfg)
	if err != nil {
		return s, err
	}
	s = Salvaged{Damage: plan.Damage, Folder: filepath.Join(j.path, plan.Folder), NeedsReview: !plan.Gap.To.IsZero()}
	if s.NeedsReview {
		err = j.catalog.AddGap(ctx, plan.Gap)
	}
	if err == nil && s.NeedsReview && review != nil {
		err = review(ctx, j)
	}
	if err == nil {
		s.LostWeddings, err = weddingstore.Lost(ctx, j.weddings)
	}
	if err := errors.Join(err, durability.SyncStore(j.dir, j.Health.Fsync), j.shut()); err != nil {
		return s, err
	}
	return s, withDirectory(cfg, func(j *Journal) error { // last, so that a repeat still reports the losses
		return j.catalog.SetSalvage(ctx, nil)
	})
}

// withDirectory locks a single node's directory for use, without starting the server.
func withDirectory(cfg Config, use func(*Journal) error) (err error) {
	j, err := newJournal(cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, j.shut()) }()
	defer j.startup.report(j.log)()
	if err := j.openDirectory(); err != nil {
		return err
	}
	return use(j)
}

package analytics

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/analytics/model"
)

// CopyWeddings copies the weddings, and then deletes the earlier copies on every replica. No two calls on one database
// may overlap. It does nothing until the table is migrated.
func (s *Store) CopyWeddings(ctx context.Context, scan model.WeddingScan) error {
	if missing, err := s.lacksCauses(ctx); missing || err != nil {
		return err
	}
	now := time.Now()
	if err := s.insertWeddings(ctx, now, scan); err != nil {
		return err
	}
	return s.conn.Exec(mutating(ctx, nil), deleteOtherCopies+micros(now))
}

const (
	deleteOtherCopies = "ALTER TABLE wedding_copies DELETE WHERE toUnixTimestamp64Micro(copied_at) != "
	// keysPerDeletion keeps a statement below ClickHouse's max_query_size.
	keysPerDeletion = 5000
)

// RecopyWeddings replaces or deletes the outdated copies. See [Store.CopyWeddings] for the conditions.
func (s *Store) RecopyWeddings(ctx context.Context, changes model.WeddingChanges) error {
	if missing, err := s.lacksCauses(ctx); missing || err != nil {
		return err
	}
	var copied, outdated []string
	var since time.Time
	if err := s.conn.QueryRow(ctx, "SELECT groupArray(key), min(copied_at) FROM wedding_copies").Scan(&copied, &since); err != nil {
		return wrap("list the copied weddings", err)
	}
	if len(copied) == 0 {
		return nil
	}
	now := time.Now()
	if err := s.insertWeddings(ctx, now, func(ctx context.Context, found func(*model.Wedding) error) (err error) {
		outdated, err = changes(ctx, copied, since, found)
		return err
	}); err != nil {
		return err
	}
	for keys := range slices.Chunk(outdated, keysPerDeletion) {
		if err := s.conn.Exec(mutating(ctx, nil), deleteOtherCopies+micros(now)+" AND "+hasKey(keys)); err != nil {
			return err
		}
	}
	return nil
}

// hasKey returns a condition for some keys. It has only their hashes, because ClickHouse keeps the text of a mutation.
func hasKey(keys []string) string {
	hashes := make([]string, len(keys))
	for i, key := range keys {
		sum := sha256.Sum256([]byte(key))
		hashes[i] = fmt.Sprintf("'%X'", sum[:16])
	}
	return "left(hex(SHA256(key)), 32) IN (" + strings.Join(hashes, ",") + ")"
}

func (s *Store) insertWeddings(ctx context.Context, now time.Time, scan model.WeddingScan) error {
	const columns = "copied_at, key, ids, agency, couple, venue, guests, status, postponed, start, starts_at, over_at, people, joined"
	return insertRows(ctx, s.conn, "wedding_copies", columns, "weddings", uniqueSuffix(), func(out driver.Batch) error {
		return scan(ctx, func(w *model.Wedding) error {
			people, joined := make([][]any, len(w.Participants)), map[string]time.Time{}
			for i, p := range w.Participants {
				people[i] = []any{p.ID, p.Supplier, p.Name, p.Role, p.State, p.Reason, p.Confirmed, p.AnsweredAt}
				joined[p.ID] = instant(p.JoinedAt)
			}
			err := out.Append(now, w.Key, w.IDs, w.Agency, w.Couple, w.Venue, w.Guests, w.Status, w.Postponed, w.Start,
				instant(w.StartsAt), instant(w.OverAt), people, joined)
			if err == nil && out.Rows()%sentRows == 0 {
				return out.Flush()
			}
			return err
		})
	})
}

// Integration is the copy of an integration. The view integrations describes its fields.
type Integration struct{ Name, Owner string }

// CopyIntegrations replaces the current integrations in the view integrations. They are given by ID. No two calls on one database may overlap.
func (s *Store) CopyIntegrations(ctx context.Context, all map[string]Integration) error {
	if missing, err := s.lacksOwners(ctx); missing || err != nil {
		return err
	}
	now := time.Now()
	if err := insertRows(ctx, s.conn, "integration_copies", "copied_at, integration, name, owner", "integrations", uniqueSuffix(), func(out driver.Batch) error {
		for id, in := range all {
			if err := out.Append(now, id, in.Name, in.Owner); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		return err
	}
	return s.conn.Exec(mutating(ctx, nil), "ALTER TABLE integration_copies DELETE WHERE toUnixTimestamp64Micro(copied_at) != "+micros(now))
}

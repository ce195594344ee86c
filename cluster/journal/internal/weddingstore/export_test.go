package weddingstore

import "context"

// SetUpgraded decides whether a store may compress records.
func (s *Store) SetUpgraded(upgraded bool) { s.cfg.Upgraded = func() bool { return upgraded } }

// Body returns the message that holds a record.
func (s *Store) Body(ctx context.Context, id string) ([]byte, error) {
	body, _, err := s.read(ctx, RecordPrefix+weddingKey(id))
	return body, err
}

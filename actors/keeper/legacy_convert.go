package keeper

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Convert stores a wedding of an earlier release in today's form; see [wedding.Wedding.Convert]. data is the wedding as a scan has
// found it. Convert needs neither the actors nor the index, whose entry it leaves as it is.
func (s *Service) Convert(ctx context.Context, key string, data []byte) error {
	if converted, err := s.converted(key, data); converted == nil {
		return err
	}
	for { // a scan has no revisions
		stored, err := s.Journal.Weddings().Get(ctx, key)
		if errors.Is(err, stream.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		converted, err := s.converted(key, stored.Data)
		if converted == nil {
			return err
		}
		if _, err := s.Journal.Weddings().SaveCompressed(ctx, key, converted, stored.Revision); !errors.Is(err, stream.ErrConflict) {
			return err
		}
	}
}

// converted returns today's form of a stored wedding, or nil if that is the same. It leaves a damaged wedding to the sweep.
func (s *Service) converted(key string, data []byte) ([]byte, error) {
	w, damage := Decode(data)
	if damage != nil || w.AliasOf != "" {
		return nil, nil
	}
	w.SetPolicy(s.Policy())
	if !w.Convert(key, s.isChat) {
		return nil, nil
	}
	return encode(w)
}

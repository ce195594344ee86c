package keeper

import (
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A list requests a whole page of weddings from the log at a time, but decodes only a few, so that it does not crowd out deliveries.
const (
	listRequests = 100
	listDecoders = 8
)

// ReadEach calls found with the position and the wedding of each entry, concurrently. It leaves out the weddings that have
// been removed or merged into others. An entry with a wrong start or wrong participants is repaired soon afterwards.
// damaged has an [UndecodableError] at the position of each wedding that cannot be decoded, and nil elsewhere.
func (s *Service) ReadEach(ctx context.Context, entries []*wedding.Entry, found func(int, *wedding.Wedding)) (damaged []error, err error) {
	gaps, err := s.Gaps(ctx)
	if err != nil {
		return nil, err
	}
	damaged = make([]error, len(entries))
	decoding := make(chan struct{}, listDecoders)
	g, ctx := job.WithContext(ctx)
	g.SetLimit(listRequests)
	for i, e := range entries {
		g.Go(func() error {
			stored, err := s.fetch(ctx, e.Key)
			if errors.Is(err, stream.ErrNotFound) {
				return nil
			}
			if err != nil {
				return err
			}
			decoding <- struct{}{}
			defer func() { <-decoding }()
			w, err := decodeAfter(gaps, e.Key, stored.Data)
			if err != nil {
				damaged[i] = err
				return nil
			}
			w.SetPolicy(s.Policy())
			if actual := w.Entry(); actual.Start != e.Start || !slices.Equal(actual.Owners, e.Owners) {
				s.suspectEntry(e.Key)
			}
			if w.AliasOf == "" {
				s.ShowRoles(w)
				found(i, w)
			}
			return nil
		})
	}
	return damaged, g.Wait()
}

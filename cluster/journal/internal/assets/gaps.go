package assets

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// gapsKey is the key of the gaps in the configuration bucket. Later backups therefore include them.
const gapsKey = "restores"

// Gaps returns the gaps of all restores that the log has been through, oldest first.
func (ca *Catalog) Gaps(ctx context.Context) (all []layout.Gap, err error) {
	v, err := ca.Buckets.Get(layout.BucketConfig).Get(ctx, gapsKey)
	if errors.Is(err, stream.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(v.Data, &all); err != nil {
		ca.Conns.LogUndecodable(layout.StreamOf(layout.BucketConfig), v.Revision, gapsKey, err)
		return nil, nil
	}
	return all, nil
}

// AddGap stores a gap, unless the log has it already.
func (ca *Catalog) AddGap(ctx context.Context, gap layout.Gap) error {
	all, err := ca.Gaps(ctx)
	if err != nil || slices.Contains(all, gap) {
		return err
	}
	data, err := json.Marshal(append(all, gap))
	if err != nil {
		return err
	}
	_, err = ca.Buckets.Get(layout.BucketConfig).Reserved().Put(ctx, gapsKey, data)
	return err
}

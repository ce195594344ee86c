package registry

import (
	"context"
	"slices"
	"strings"

	"github.com/tink-crypto/tink-go/v2/insecurecleartextkeyset"
	"github.com/tink-crypto/tink-go/v2/keyset"
	tinkpb "github.com/tink-crypto/tink-go/v2/proto/tink_go_proto"

	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/cluster/journal"
)

// referrer is a connection that sends references to its vendor.
type referrer interface{ UseReferenceKeys(keys *origin.Keys) }

// referenceKeys derives the keys that sign references from the master key, which every node has and no owner can read.
func referenceKeys(handle *keyset.Handle) *origin.Keys {
	all, material := insecurecleartextkeyset.KeysetMaterial(handle), map[uint32][]byte{}
	for _, k := range all.GetKey() {
		if k.GetStatus() == tinkpb.KeyStatusType_ENABLED {
			material[k.GetKeyId()] = k.GetKeyData().GetValue()
		}
	}
	return origin.NewKeys(all.GetPrimaryKeyId(), material)
}

// checkOlderNodes withholds signatures while a node that cannot read them is running. It stops reading the nodes'
// reports once it has found no such node, because that requires listing all secrets.
func (r *Registry) checkOlderNodes(ctx context.Context) error {
	s := r.config.Sealer
	if s.allUpgraded.Load() {
		return nil
	}
	s.references.Withhold(true)
	if nodes, err := r.olderNodes(ctx); err != nil || len(nodes) > 0 {
		return err
	}
	s.allUpgraded.Store(true)
	s.references.Withhold(false)
	return nil
}

// olderNodes returns the sorted names of the nodes that have recently reported as an earlier release.
func (r *Registry) olderNodes(ctx context.Context) (nodes []string, err error) {
	all, err := journal.Listed(ctx, r.config.Store.Secrets.Watch)
	if err != nil {
		return nil, err
	}
	for _, v := range all {
		var report keyRecord
		if name, ok := strings.CutPrefix(v.Key, nodePrefix); ok && decodeRecord(v.Data, &report, &report.V) == nil &&
			!report.SignedReferences && r.config.Now().Sub(report.SaidAt) < SaidFor {
			nodes = append(nodes, name)
		}
	}
	slices.Sort(nodes)
	return nodes, nil
}

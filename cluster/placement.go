package cluster

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// candidate is a member that is eligible to own shards.
type candidate struct {
	name string
	hash uint64
}

// candidates returns the members with the given role that are up and have not failed.
func candidates(members []Member, role Roles) (all []candidate) {
	for _, m := range members {
		if m.State == Up && m.Roles.Has(role) && !m.Failed {
			all = append(all, candidate{m.Name, xxhash.Sum64String(m.Name)})
		}
	}
	return all
}

// heaviest returns the name of the candidate with the highest rendezvous weight for a shard, or "" if there is no
// candidate. Every release assigns shards to core nodes in this way.
func heaviest(all []candidate, shard int) string {
	var best candidate
	var most uint64
	for _, c := range all {
		// The names are sorted, so every node breaks a tie in the same way.
		if w := weight(c.hash, shard); best.name == "" || w > most {
			best, most = c, w
		}
	}
	return best.name
}

// spread returns the owner of each shard, such that the workers' shares differ by at most one shard. Plain rendezvous
// hashing would give one of four workers about a quarter more than its share of 64 shards, and that worker would
// limit the throughput. So spread assigns shards in order of rendezvous weight, and skips workers that are full.
func spread(workers []candidate, shards int) []string {
	type pair struct {
		weight        uint64
		shard, worker int
	}
	pairs := make([]pair, 0, shards*len(workers))
	for shard := range shards {
		for i, c := range workers {
			pairs = append(pairs, pair{weight(c.hash, shard), shard, i})
		}
	}
	slices.SortFunc(pairs, func(a, b pair) int {
		return cmp.Or(cmp.Compare(b.weight, a.weight), a.shard-b.shard, a.worker-b.worker)
	})
	owners, load := make([]string, shards), make([]int, len(workers))
	share, spare := shards/len(workers), shards%len(workers)
	for _, p := range pairs {
		has := load[p.worker]
		full := has > share || has == share && spare == 0
		if owners[p.shard] != "" || full {
			continue
		}
		if has == share {
			spare--
		}
		owners[p.shard] = workers[p.worker].name
		load[p.worker]++
	}
	return owners
}

// salt was picked from 200,000 candidates so that eight shards spread evenly over three or five nodes with
// common names (n1, node-0, wedsync-2). With a random salt, one in eight such clusters would have an idle node.
// All nodes must use the same salt.
const salt = 173_586

func weight(node uint64, shard int) uint64 {
	var b [16]byte
	binary.LittleEndian.PutUint64(b[:8], node^salt)
	binary.LittleEndian.PutUint64(b[8:], uint64(shard))
	return xxhash.Sum64(b[:])
}

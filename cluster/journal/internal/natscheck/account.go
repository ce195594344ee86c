package natscheck

import (
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Stream is a stream's present and wanted configuration. The present values are 0 if it does not exist.
type Stream struct {
	Name                     string
	Bytes, WantedBytes       int64 // the size limit of one replica
	Replicas, WantedReplicas int
}

// Limited reports whether an account has limits that Limits checks.
func Limited(account *jetstream.AccountInfo) bool {
	l := account.Limits
	return len(account.Tiers) > 0 || l.MaxStore >= 0 || l.MaxStreams > 0 || l.StoreMaxStreamBytes > 0
}

// Limits checks that an account has room for the streams, which must all want the same number of replicas. NATS counts a
// stream's size limit, not its contents. The log's consumers are direct, and do not count.
func Limits(account *jetstream.AccountInfo, streams []Stream) (problems []Problem) {
	add := func(remedy, format string, args ...any) {
		problems = append(problems, Problem{What: fmt.Sprintf(format, args...), Remedy: remedy, Kind: stream.ErrFull})
	}
	replicas := streams[0].WantedReplicas
	tier, copies, tiered := account.Tier, int64(replicas), len(account.Tiers) > 0
	if tiered { // a tier has the streams with one number of replicas, and counts each stream once
		name := "R" + strconv.Itoa(replicas)
		if tier, copies = account.Tiers[name], 1; tier.Limits.MaxStore == 0 {
			add("add that tier to the account, or change log.replicas", "the account has no storage in tier %s", name)
			return problems
		}
	}
	count, others, wanted := tier.Streams, int64(tier.ReservedStore), int64(0)
	grows, largest := false, Stream{}
	for _, s := range streams {
		if s.Replicas == 0 || tiered && s.Replicas != replicas {
			count++
		} else {
			others -= s.Bytes
		}
		wanted += s.WantedBytes
		if s.WantedBytes > s.Bytes || replicas > s.Replicas {
			if grows = true; s.WantedBytes > largest.WantedBytes {
				largest = s
			}
		}
	}
	if limit := tier.Limits.MaxStreams; limit > 0 && count > limit && count > tier.Streams {
		add(fmt.Sprintf("raise max_streams to %d", count), "the account allows %d streams, but the log alone needs %d", limit, len(streams))
	}
	// The replicas of other streams are not known, so this is a lower bound.
	if limit, total := tier.Limits.MaxStore, max(others, 0)+wanted*copies; grows && limit >= 0 && total > limit {
		add(fmt.Sprintf("raise max_file to %dMB, or lower log.maxStore", mebibytes(total)),
			"the account may store %d MiB, but the log reserves %d MiB", limit>>20, mebibytes(wanted*copies))
	}
	if limit := tier.Limits.StoreMaxStreamBytes; limit > 0 && largest.WantedBytes > limit {
		add("raise disk_max_stream_bytes, or lower log.maxStore",
			"the account allows %d MiB for a stream, but %s needs %d MiB", limit>>20, largest.Name, mebibytes(largest.WantedBytes))
	}
	return problems
}

// mebibytes rounds up.
func mebibytes(bytes int64) int64 { return (bytes + 1<<20 - 1) >> 20 }

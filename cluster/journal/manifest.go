package journal

import "github.com/wedsync/wedsync/cluster/journal/internal/backupfile"

// ManifestFile is the file that a backup writes last. A folder without it does not contain a complete backup.
const ManifestFile = backupfile.ManifestFile

// Manifest describes the contents of a backup.
type Manifest = backupfile.Manifest

// BackedUpStream describes one stream in a backup. Each stream is a JetStream snapshot in its own file.
type BackedUpStream = backupfile.BackedUpStream

// ParseManifest parses a manifest. It fails with ErrForeign if data is not a valid manifest, and with ErrNewer
// if a newer release wrote it.
func ParseManifest(data []byte) (Manifest, error) {
	return backupfile.ParseManifest(data, backedUp(), MaxShards)
}

// backedUp returns the streams of a backup, in the order in which they are copied. The snapshots are taken at
// different times, so the order matters:
//
//   - Each stream comes before the streams that its work moves to. Work that moves during the backup then
//     appears in at least one snapshot, so it may be repeated but is never lost.
//   - Deduplication buckets come before the data that they protect.
//   - Integrations come after their deliveries.
//
// Leases are not backed up, because they are meaningless after a restore.
func backedUp() []string {
	return []string{
		streamOf(bucketSeen), streamOf(bucketAnswers), streamOf(bucketRouted), streamEvents, streamWork, streamDead, streamRecords,
		streamOf(bucketClients), streamOf(bucketSyncs), streamOf(bucketConfig), streamOf(bucketSecrets),
	}
}

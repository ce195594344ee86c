package disksync

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Unsafe describes the file system of dir if it may commit a rename before the renamed file's data, so that a power cut
// during a compaction can lose synced messages. It returns "" if the file system is safe or unknown, as it is outside Linux.
func Unsafe(dir string) string {
	mounts, _ := os.ReadFile("/proc/self/mounts")
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	dir, _ = filepath.Abs(dir) // an empty path matches the root
	return unsafeMount(string(mounts), dir)
}

func unsafeMount(mounts, dir string) string {
	var point, kind, options string
	for line := range strings.Lines(mounts) {
		f := strings.Fields(line)
		if len(f) < 4 {
			continue
		}
		// The longest mount point wins, and among equal ones the last.
		if at := strings.TrimSuffix(strings.ReplaceAll(f[1], `\040`, " "), "/") + "/"; strings.HasPrefix(dir+"/", at) && len(at) >= len(point) {
			point, kind, options = at, f[2], f[3]
		}
	}
	switch kind {
	case "", "btrfs", "zfs", "overlay": // an overlay does not reveal what is below it
		return ""
	case "ext3", "ext4":
		for option := range strings.SplitSeq(options, ",") {
			if slices.Contains([]string{"noauto_da_alloc", "data=writeback", "nobarrier", "barrier=0"}, option) {
				return kind + " with " + option
			}
		}
		return ""
	}
	return kind
}

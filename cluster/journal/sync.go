//go:build !race

package journal

import "time"

// syncInterval is how often appended data is flushed to disk.
const syncInterval = 100 * time.Millisecond

package datadir_test

import (
	"errors"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/stream"
)

func TestCheckSpareLeavesRoomForAnotherLog(t *testing.T) {
	t.Parallel()
	disk := &datadir.Disk{Reserve: 100, Space: func(string) (free, size int64, err error) { return 1000, 2000, nil }}
	for size, want := range map[int64]error{0: nil, 800: nil, 801: stream.ErrFull} {
		if err := disk.CheckSpare(size); !errors.Is(err, want) {
			t.Errorf("for %d bytes: %v, want %v", size, err, want)
		}
	}
}

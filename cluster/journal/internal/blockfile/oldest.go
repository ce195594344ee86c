package blockfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Oldest returns the lowest sequence that each of some subjects has in the blocks of a stream's directory. It includes the
// messages that the server has replaced, but not yet compacted away. The server may be running.
func Oldest(streamDir string, subjects []string) (map[string]uint64, error) {
	dir := filepath.Join(streamDir, Dir)
	indexes, err := List(dir)
	if err != nil {
		return nil, err
	}
	oldest := map[string]uint64{}
	for _, subject := range subjects {
		oldest[subject] = 0
	}
	for i, index := range indexes {
		data, err := os.ReadFile(filepath.Join(dir, Name(index))) // #nosec G304 -- in the log's own directory
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		key, records := KeyOf(filepath.Base(streamDir), index), Decompress(data)
		if i < len(indexes)-1 && key.Scan(records).Invalid { // the last block may end with a write in progress
			return nil, fmt.Errorf("block %d in %s has an invalid record", index, dir)
		}
		for _, m := range key.Messages(records) {
			if seq, wanted := oldest[m.Subject]; wanted && seq == 0 {
				oldest[m.Subject] = m.Seq
			}
		}
	}
	return oldest, nil
}

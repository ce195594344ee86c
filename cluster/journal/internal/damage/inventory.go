package damage

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
)

// inventory has the size of each block that is not empty, by its path in the server's store directory.
type inventory map[string]int64

// Seal syncs the files of a server that has stopped, and leaves their inventory for Verify.
func Seal(d *datadir.Dir) error {
	root := rootOf(d)
	before, err := takeInventory(root)
	if err != nil {
		return err
	}
	if err := disksync.Tree(root, (*os.File).Sync); err != nil {
		return err
	}
	after, err := takeInventory(root)
	if err != nil || !maps.Equal(before, after) { // one of the server's goroutines has outlasted it
		return err
	}
	data, _ := json.Marshal(after) // strings and numbers always encode
	return d.SetNote(data)
}

// Unseal discards the inventory. Call it before the server starts.
func Unseal(d *datadir.Dir) error { return d.SetNote(nil) }

func takeInventory(root string) (inventory, error) {
	stores, err := listStores(root)
	if err != nil {
		return nil, err
	}
	all := inventory{}
	for _, store := range stores {
		blocks, err := listBlocks(root, store)
		if err != nil {
			return nil, err
		}
		for _, b := range blocks {
			info, err := os.Stat(filepath.Join(root, b.file()))
			if err != nil {
				return nil, err
			}
			if info.Size() > 0 {
				all[b.file()] = info.Size()
			}
		}
	}
	return all, nil
}

// readInventory returns nil if there is no complete inventory.
func readInventory(d *datadir.Dir) (all inventory, _ error) {
	data, err := d.Note()
	if err != nil || json.Unmarshal(data, &all) != nil {
		return nil, err
	}
	return all, nil
}

// missing returns the blocks that have disappeared or become shorter. A store's newest block may have lost whole records,
// as on a disk that ignores syncs and loses power just after the stop.
func (all inventory) missing(root string, blocks []*block) (found []Finding, _ error) {
	tails := map[string]bool{}
	for _, b := range blocks {
		tails[b.file()] = b.newest && b.last.Seq > 0 && len(b.flaws) == 0
	}
	for file, size := range all {
		switch info, err := os.Stat(filepath.Join(root, file)); {
		case errors.Is(err, os.ErrNotExist):
			found = append(found, Finding{File: file, Problem: "is missing"})
		case err != nil:
			return nil, err
		case info.Size() < size && !tails[file]:
			found = append(found, Finding{File: file, Problem: fmt.Sprintf("has %d bytes, but had %d when the node stopped", info.Size(), size)})
		}
	}
	return found, nil
}

package damage

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
)

// Finding is one damaged file.
type Finding struct {
	File    string    // the path in the server's store directory
	Problem string    // completes a sentence that begins with the file
	After   time.Time // the lost messages were stored after this time; zero if unknown
}

func (f Finding) String() string { return f.File + " " + f.Problem }

// Stream returns the name of the file's stream, or "" if the file belongs to a Raft group.
func (f Finding) Stream() string {
	rest, ok := strings.CutPrefix(f.File, blockfile.StreamsDir+"/")
	if !ok {
		return ""
	}
	name, _, _ := strings.Cut(rest, "/")
	return name
}

// blockPath locates a block.
type blockPath struct {
	store string // the directory of a stream or a Raft group, in the server's store directory
	index int
}

func parseBlockPath(file string) (p blockPath, ok bool) {
	p.store = filepath.Dir(filepath.Dir(file))
	_, err := fmt.Sscanf(filepath.Base(file), "%d", &p.index)
	return p, err == nil && p.file() == file
}

func (p blockPath) file() string {
	return filepath.Join(p.store, blockfile.Dir, blockfile.Name(p.index))
}

// evidenceDir, in a store's directory, has copies of the blocks in which a running node has found damage. The server may
// since have cut those blocks off, which makes them look intact.
const evidenceDir = "wedsync-damaged"

func (p blockPath) evidence() string {
	return filepath.Join(p.store, evidenceDir, blockfile.Name(p.index))
}

func (p blockPath) key() blockfile.Key { return blockfile.KeyOf(filepath.Base(p.store), p.index) }

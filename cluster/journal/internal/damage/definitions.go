package damage

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

// CompleteDefinitions repairs the checksums of streams' definitions after an interrupted change, because the server ignores a
// stream if the two disagree. The server stages a new definition, but a single node's does not sync it, and release 1.7's did
// not stage it. Call CompleteDefinitions before the server starts.
func CompleteDefinitions(d *datadir.Dir) error {
	streams, _ := fs.Glob(os.DirFS(d.Path), datadir.LogDir+"/"+blockfile.StreamsDir+"/*") // the pattern is valid
	for _, stream := range streams {
		sum := blockfile.MissingSum(filepath.Join(d.Path, stream))
		if sum == nil {
			continue
		}
		err := d.Replace(filepath.Join(stream, blockfile.DefinitionSum), func(w io.Writer) error {
			_, err := w.Write(sum)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

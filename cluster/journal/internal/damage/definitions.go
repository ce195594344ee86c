package damage

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

// CompleteDefinitions finishes the changes of streams' definitions that a crash has interrupted. The server replaces a
// definition and then its checksum, and ignores a stream if the two disagree. Call it before the server starts.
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

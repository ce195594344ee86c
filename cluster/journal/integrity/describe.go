package integrity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// Describe describes the affected data, and names the first few files.
func Describe(found []damage.Finding) string {
	const listed = 3
	var affected, files []string
	for _, f := range found {
		if what := cmp.Or(layout.Contents[f.Stream()], f.Stream()); !slices.Contains(affected, what) {
			affected = append(affected, what)
		}
		files = append(files, f.String())
	}
	if len(files) > listed {
		files = append(files[:listed], fmt.Sprintf("and %d more", len(files)-listed))
	}
	return fmt.Sprintf("the damage affects %s (%s)", strings.Join(affected, ", "), strings.Join(files, "; "))
}

// Error returns an error that wraps ErrDamaged and describes the findings.
func Error(found []damage.Finding) error {
	return fmt.Errorf("%w: %s", logerr.ErrDamaged, Describe(found))
}

// RestoreOrSalvage is the remedy for a damaged single node.
const RestoreOrSalvage = `move the log's directory to a safe place and restore a backup with "wedsync log restore", ` +
	`or run "wedsync log salvage" to continue with the readable data (see docs/operate/backup.md)`

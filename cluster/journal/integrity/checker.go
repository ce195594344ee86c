// Package integrity finds damage in a node's files, and describes it to operators. Package damage reads the files.
package integrity

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

const (
	// ReverifyAfter is the least time between two verifications that have the same cause.
	ReverifyAfter = 30 * time.Second
	// unreadableFor is how long DamageTrouble reports a wedding after a failed read.
	unreadableFor = 10 * time.Minute
)

// Checker verifies the files of one node, and remembers the damage that it has found.
type Checker struct {
	Life       context.Context
	Node, Mode string
	Dir        *datadir.Dir // nil without an embedded server
	Path       string       // for error messages
	Logger     zerolog.Logger

	nc         *nats.Conn
	verifier   damage.Verifier // embedded only
	hadFolders bool            // there were folders with damaged files at startup; otherwise health checks need not touch the disk
	confirmed  atomic.Pointer[[]damage.Finding]
	unreadable atomic.Pointer[unreadableWedding]
}

type unreadableWedding struct {
	id string
	at time.Time
}

// Damaged returns an error that wraps ErrDamaged if damage to this node's files has been confirmed since Open, and nil
// otherwise. It takes no lock.
func (c *Checker) Damaged() error {
	if found := c.confirmed.Load(); found != nil {
		return Error(*found)
	}
	return nil
}

// DamageTrouble describes the damage that this node has found, and the damaged files that it has set aside, with their
// remedies. It returns "" if there is neither.
func (c *Checker) DamageTrouble() string {
	var all []string
	if w := c.unreadable.Load(); w != nil && time.Since(w.at) < unreadableFor {
		all = append(all, fmt.Sprintf("the wedding %.80q could not be read", w.id))
	}
	if found := c.confirmed.Load(); found != nil {
		remedy := "the node restarts and copies the log once the other core nodes are a healthy majority"
		if c.Mode == layout.Standalone {
			remedy = "stop the node, and then " + RestoreOrSalvage
		}
		all = append(all, fmt.Sprintf("in %s, %s; %s", c.Path, Describe(*found), remedy))
	}
	if c.hadFolders {
		for _, f := range damage.Folders(c.Dir) {
			all = append(all, fmt.Sprintf("the node has set damaged files aside in %s; in those files, %s; check the disk, and then delete that folder",
				f.Path, cmp.Or(f.Report, "the damage is unknown")))
		}
	}
	return strings.Join(all, "; ")
}

// noteDamage takes the result of a verification, and returns it as an error.
func (c *Checker) noteDamage(found []damage.Finding, err error) error {
	if err != nil && c.Life.Err() == nil {
		c.Logger.Warn().Err(err).Msg("failed to complete the verification of the log's files")
	}
	if len(found) == 0 {
		return err
	}
	if c.confirmed.CompareAndSwap(nil, &found) {
		c.Logger.Error().Err(Error(found)).Str("dir", c.Path).Msg("found damage in this node's log")
	}
	return Error(found)
}

// VerifyStream verifies this node's files of a stream.
func (c *Checker) VerifyStream(ctx context.Context, name string) error {
	return c.noteDamage(c.verifier.VerifyStream(ctx, name))
}

// VerifyBlock verifies a block that the server is about to cut off.
func (c *Checker) VerifyBlock(path string) {
	_ = c.noteDamage(c.verifier.VerifyBlock(path)) // noteDamage has logged it
}

// NoteUnreadable reports a stored wedding that cannot be read, and asks the nodes that store it to verify their files.
func (c *Checker) NoteUnreadable(id string) {
	last := c.unreadable.Load()
	if last != nil && time.Since(last.at) < ReverifyAfter {
		return
	}
	if !c.unreadable.CompareAndSwap(last, &unreadableWedding{id, time.Now()}) {
		return
	}
	c.Logger.Error().Str("wedding", id).Msg("a stored wedding cannot be read")
	if c.Mode != layout.External {
		_ = c.nc.Publish(verifyAllSubject, []byte(layout.Weddings)) // a later read asks again
	}
}

// WatchFiles prepares for the start of the embedded server.
func (c *Checker) WatchFiles() {
	c.verifier.Dir = c.Dir
	c.hadFolders = len(damage.Folders(c.Dir)) > 0
}

// FindDamage verifies the files while the server is not running.
func (c *Checker) FindDamage(ctx context.Context) ([]damage.Finding, error) {
	began := time.Now()
	found, err := damage.Verify(ctx, c.Dir)
	if err != nil {
		return nil, logerr.Store(c.Path, fmt.Errorf("verifying the files: %w", err), "check the disk for errors, and that this user can read the whole directory")
	}
	if took := time.Since(began); took > time.Second {
		c.Logger.Info().Dur("took", took).Int("damaged", len(found)).Msg("verified the log's files")
	}
	return found, nil
}

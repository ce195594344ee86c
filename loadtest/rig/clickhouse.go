package rig

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// ClickHouse is an embedded ClickHouse that belongs to this process, so it survives when a node is killed. The program's
// main function must call [embedded.MaybeRunChild].
type ClickHouse struct {
	*embedded.Server // the latest one

	dir string
}

// StartClickHouse starts a server with its data in dir. The caller must close it.
func StartClickHouse(ctx context.Context, dir string) (*ClickHouse, error) {
	server, err := embedded.Start(ctx, embedded.Config{Dir: dir})
	if err != nil {
		return nil, err
	}
	return &ClickHouse{Server: server, dir: dir}, nil
}

// Kill sends SIGKILL to the server, and keeps it down until Restart.
func (c *ClickHouse) Kill(ctx context.Context) error {
	process, err := os.FindProcess(c.PID())
	if err != nil {
		return err
	}
	if err := process.Kill(); err != nil {
		return err
	}
	return c.Stop(ctx) // prevents the automatic restart
}

// Restart starts a killed server on the same data and address.
func (c *ClickHouse) Restart(ctx context.Context) error {
	before := c.DSN()
	server, err := embedded.Start(ctx, embedded.Config{Dir: c.dir})
	if err != nil {
		return err
	}
	c.Server = server
	if c.DSN() != before {
		return errors.New("ClickHouse restarted at a different address")
	}
	return nil
}

// Close stops the server, and waits for at most a minute.
func (c *ClickHouse) Close() error { return must.Within(context.Background(), time.Minute, c.Stop) }

package rig

import (
	"context"
	"errors"
	"slices"
)

// Installation is a temporary cluster with its own ClickHouse, for the demo and for load tests. Its nodes accept WebSocket
// clients without a token.
type Installation struct {
	*Cluster
	ClickHouse *ClickHouse
	Edge       *Node // only serves clients, and is the last of Nodes; nil if there is a single node
}

// Install starts ClickHouse, and launches cfg.Cores nodes without waiting for them. If there is more than one, it launches
// an edge node too. The caller must close the installation.
func Install(ctx context.Context, cfg Config) (*Installation, error) {
	cfg.NameFormat = "node-%d"
	cfg.Flags = slices.Concat([]string{"--insecure", "--log-level", "error", "--set", "delivery.webhooksPerHour=1000000"}, cfg.Flags)
	cluster, err := New(cfg)
	if err != nil {
		return nil, err
	}
	in := &Installation{Cluster: cluster}
	if err := in.launch(ctx); err != nil {
		return nil, errors.Join(err, in.Close())
	}
	return in, nil
}

func (in *Installation) launch(ctx context.Context) (err error) {
	if in.ClickHouse, err = StartClickHouse(ctx, in.Dir); err != nil {
		return err
	}
	if len(in.Nodes) > 1 {
		if in.Edge, err = in.Add("edge-1", "edge"); err != nil {
			return err
		}
	}
	for _, n := range in.Nodes {
		n.AddFlags("--clickhouse", in.ClickHouse.DSN())
		if err := n.Launch(); err != nil {
			return err
		}
	}
	return nil
}

// Close stops all processes, and removes their data.
func (in *Installation) Close() (err error) {
	for _, n := range in.Nodes {
		n.Kill() // before ClickHouse, which would wait for their queries
	}
	if in.ClickHouse != nil {
		err = in.ClickHouse.Close()
	}
	return errors.Join(err, in.Cluster.Close())
}

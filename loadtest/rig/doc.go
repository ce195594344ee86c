// Package rig runs whole wedsync nodes under load. The end-to-end, upgrade and chaos tests, the benchmarks, the load test
// and the demo all use it. It records what happens, and leaves the verdict to its callers and to package checker.
//
//	Traffic ──publishes──▶ Cluster ──delivers──▶ simulators of package vendors, or a Sink
//	   │                      │                        │
//	   │ Ops                  │ Sightings              │ Receipts
//	   ▼                      ▼                        ▼
//	   └─────────────────── Ledger ────────────────────┘ ──▶ checker.Check
//
// # Nodes
//
// A [Cluster] is one or more nodes, each a child process. [New] only lays them out, so the caller can adjust each [Node]
// before it starts. A node keeps its address and its data across restarts. To upgrade it, change its Binary and restart it.
//
//	c, err := rig.New(rig.Config{Binary: "bin/wedsync", Cores: 3, Flags: []string{"--clickhouse", "off"}})
//	defer c.Close()
//	err = rig.Start(ctx, c.Nodes...)
//	leader, err := rig.Leader(ctx, c.Nodes...)
//	leader.Kill()
//
// Nodes reach external servers through their flags. [ClickHouse] is one such server, and package natstest has an external
// log. Tests get their clusters from package rigtest. This package is part of the wedsync program, so it must not import
// package testing.
//
// # Load
//
// [Traffic] is a closed loop: each of its publishers waits for a response before it sends the next event. [OpenLoop] keeps
// to a schedule however slow the nodes are, so it suits measurements of latency and overload.
//
// # Recipients
//
// A test of correctness delivers to the simulators of package vendors, which check each call and inject faults, and records
// the calls in a [Ledger]. A measurement shares its CPU with the nodes, so it delivers to a [Sink] and may publish over a
// [Conn]. Both parse as little as possible.
//
// # Goroutines
//
// Traffic has a goroutine for each publisher, and a Sink has one for each port and connection. Stop and Close wait for them.
// On Linux, the nodes die with this process.
package rig

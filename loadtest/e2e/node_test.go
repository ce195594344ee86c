package e2e_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/rig/rigtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// testNode is a node whose methods fail the test.
type testNode struct {
	*rig.Node
	t *testing.T
}

// testCluster is the nodes of one test.
type testCluster struct {
	*rig.Cluster
	t *testing.T
}

// newTestCluster prepares nodes with the given "wedsync serve" flags, but does not start them.
func newTestCluster(t *testing.T, cores int, flags ...string) testCluster {
	t.Helper()
	return testCluster{t: t, Cluster: rigtest.New(t, rig.Config{
		Binary: binary(t), Cores: cores, Flags: append([]string{"--insecure", "--log-format", "json"}, flags...),
		// rigtest reports data races, so they need not change the exit code.
		Env: []string{"GOCOVERDIR=" + coverageDir(t), "GORACE=exitcode=0"},
	})}
}

// startCluster starts a cluster of three core nodes.
func startCluster(ctx context.Context, t *testing.T) []*testNode {
	t.Helper()
	return newTestCluster(t, 3, "--clickhouse", "off").start(ctx)
}

// start starts the nodes that have been prepared so far, and waits until they are ready.
func (c testCluster) start(ctx context.Context) (all []*testNode) {
	c.t.Helper()
	for _, n := range c.Nodes {
		s := &testNode{n, c.t}
		s.launch()
		all = append(all, s)
	}
	for _, s := range all {
		s.ready(ctx)
	}
	return all
}

// add prepares a further node.
func (c testCluster) add(name string, roles ...string) *testNode {
	c.t.Helper()
	return &testNode{rigtest.Add(c.t, c.Cluster, name, roles...), c.t}
}

// newTestNode prepares a single node, but does not start it.
func newTestNode(t *testing.T, flags ...string) *testNode {
	t.Helper()
	n := newTestCluster(t, 1, flags...).Nodes[0]
	n.Name = "e2e"
	return &testNode{n, t}
}

func rigNodes(nodes []*testNode) (all []*rig.Node) {
	for _, s := range nodes {
		all = append(all, s.Node)
	}
	return all
}

// awaitMembers waits until each of the nodes lists exactly these nodes as up, with no replica still catching up.
func awaitMembers(ctx context.Context, t *testing.T, nodes ...*testNode) {
	t.Helper()
	rigtest.Agree(ctx, t, rigNodes(nodes)...)
}

// requireTokens makes a node refuse the WebSocket clients that have no token.
func requireTokens(n *rig.Node) {
	n.Flags = slices.DeleteFunc(n.Flags, func(flag string) bool { return flag == "--insecure" })
}

// start starts the node and waits until it is ready.
func (s *testNode) start(ctx context.Context) {
	s.t.Helper()
	s.launch()
	s.ready(ctx)
}

// launch starts the node without waiting for it.
func (s *testNode) launch() {
	s.t.Helper()
	if err := s.Launch(); err != nil {
		s.t.Fatal(err)
	}
}

// ready waits for the node. From then on, its API's responses are checked against the OpenAPI document.
func (s *testNode) ready(ctx context.Context) {
	s.t.Helper()
	first := s.API == nil
	rigtest.Ready(ctx, s.t, s.Node)
	if first {
		responses.Watch(s.API.HTTP.Transport)
	}
}

// stop shuts the node down gracefully and checks that it exits with code 0.
func (s *testNode) stop(ctx context.Context) {
	s.t.Helper()
	rigtest.Stop(ctx, s.t, s.Node)
}

// readiness is the body of /readyz.
type readiness struct {
	Status     string `json:"status"`
	Components map[string]struct {
		Status string `json:"status"`
		Detail string `json:"detail"`
	} `json:"components"`
}

func (s *testNode) readiness(ctx context.Context) (readiness, error) {
	var r readiness
	err := s.API.Call(ctx, http.MethodGet, "/readyz", nil, &r)
	return r, err
}

// awaitComponent waits until /readyz reports the given status for a component, and returns that response.
func (s *testNode) awaitComponent(ctx context.Context, name, status string) readiness {
	s.t.Helper()
	var r readiness
	testkit.Eventually(s.t, name+" to be "+status, func() (string, bool) {
		var err error
		r, err = s.readiness(ctx)
		return fmt.Sprintf("%+v, %v", r, err), err == nil && r.Components[name].Status == status
	})
	return r
}

// metric returns the value of a metric, or 0 if it is absent. The name includes the labels, as in /metrics.
func (s *testNode) metric(ctx context.Context, name string) float64 {
	s.t.Helper()
	value, _, err := s.Metric(ctx, name)
	if err != nil {
		s.t.Fatal(err)
	}
	return value
}

// checkNoDeadLetters fails the test if any delivery was dead-lettered.
func checkNoDeadLetters(ctx context.Context, t *testing.T, s *testNode) {
	t.Helper()
	var letters struct{ Items []json.RawMessage }
	if err := s.API.Call(ctx, http.MethodGet, "/api/dead-letters", nil, &letters); err != nil || len(letters.Items) > 0 {
		t.Errorf("%d dead letters %.500s, %v", len(letters.Items), letters.Items, err)
	}
}

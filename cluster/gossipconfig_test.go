package cluster_test

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster"
)

func TestGossipErrorNamesTheBadAddress(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	a := gossip(t, nodeConfig(t, "a", key))
	_, port, _ := strings.Cut(a.Addr(), ":")
	for says, change := range map[string]func(*cluster.GossipConfig){
		port:                      func(c *cluster.GossipConfig) { c.Bind = a.Addr() }, // in use
		`Bind "bad..name:1"`:      func(c *cluster.GossipConfig) { c.Bind = "bad..name:1" },
		`Advertise "bad..name:1"`: func(c *cluster.GossipConfig) { c.Advertise = "bad..name:1" },
	} {
		cfg := nodeConfig(t, "b", key)
		change(&cfg)
		if _, err := cluster.StartGossip(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want an error that names %s", err, says)
		}
	}
}

func TestClusterNodeAdvertisesAnotherAddress(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey()
	cfg := clusterConfigs(t, 1, key)[0]
	_, port, _ := strings.Cut(cfg.Bind, ":")
	cfg.Advertise, cfg.Join = "localhost:"+port, nil
	a := gossip(t, cfg)
	if !strings.HasSuffix(a.Addr(), ":"+port) {
		t.Fatalf("it is at %s", a.Addr())
	}
	b := gossip(t, nodeConfig(t, "b", key, "localhost:"+port))
	a.SetState(cluster.Up)
	b.SetState(cluster.Up)
	awaitAll(t, []string{"node-1", "b"}, a, b)
}

func TestEmptyBindHostMeansAllInterfaces(t *testing.T) {
	t.Parallel()
	if ip, port, err := cluster.IPPort(t.Context(), ":7946"); err != nil || ip != "0.0.0.0" || port != 7946 {
		t.Errorf("got %s, %d, %v; want 0.0.0.0 and 7946", ip, port, err)
	}
}

func TestGossipLog(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	log := cluster.GossipLog(zerolog.New(&out))
	for _, line := range []string{
		"2026/01/02 03:04:05 [DEBUG] memberlist: Stream connection\n", "2026/01/02 03:04:05 [INFO] memberlist: joined\n",
		"no level\n", "2026/01/02 03:04:05 [WARN] memberlist: Refuting a suspect message (from: a)\n",
		"2026/01/02 03:04:05 [ERR] memberlist: Conflicting [address]\n",
	} {
		if n, err := io.WriteString(log, line); n != len(line) || err != nil {
			t.Fatalf("%d, %v", n, err)
		}
	}
	want := `{"level":"warn","message":"Refuting a suspect message (from: a)"}` + "\n" + `{"level":"warn","message":"Conflicting [address]"}` + "\n"
	if out.String() != want {
		t.Errorf("the log is\n%swant\n%s", out.String(), want)
	}
	out.Reset()
	for range 1000 {
		_, _ = io.WriteString(log, "2026/01/02 03:04:05 [ERR] memberlist: Decrypt packet failed\n")
	}
	if n := strings.Count(out.String(), "\n"); n == 0 || n > 60 {
		t.Errorf("1000 messages make %d lines", n)
	}
}

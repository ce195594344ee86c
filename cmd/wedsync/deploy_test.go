package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"github.com/nats-io/nats-server/v2/server"
	"go.yaml.in/yaml/v3"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/load"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// documents decodes each YAML document of a file into a T.
func documents[T any](t *testing.T, path string) []T {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", path))
	if err != nil {
		t.Fatal(err)
	}
	var all []T
	for d := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var one T
		if err := d.Decode(&one); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		all = append(all, one)
	}
}

var (
	imageSetting = regexp.MustCompile(`(?m)^ENV (.*)$`)
	imageUser    = regexp.MustCompile(`--uid (\d+) `)
	substituted  = regexp.MustCompile(`\$\{[A-Z_]+:-([^}]*)\}`)
)

// image returns the environment and user that the Dockerfile sets.
func image(t *testing.T) (environ map[string]string, user string) {
	t.Helper()
	text, err := os.ReadFile("Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	environ = map[string]string{}
	for _, line := range imageSetting.FindAllSubmatch(text, -1) {
		for setting := range strings.FieldsSeq(string(line[1])) {
			name, value, _ := strings.Cut(setting, "=")
			environ[name] = value
		}
	}
	found := imageUser.FindSubmatch(text)
	if found == nil || environ["WEDSYNC_DATA"] == "" {
		t.Fatal("the Dockerfile names no user or no folder of data")
	}
	return environ, string(found[1])
}

// configured returns the configuration of a node that is started in the image with these arguments and settings.
func configured(t *testing.T, name, file string, args []string, environ map[string]string) node.Config {
	t.Helper()
	keys := node.Variables()
	keys["WEDSYNC_CONFIG"] = "the file"
	all, _ := image(t)
	for variable, value := range environ {
		if strings.HasPrefix(variable, "WEDSYNC_") && keys[variable] == "" {
			t.Errorf("%s: %s sets no key", name, variable)
		}
		all[variable] = value
	}
	var list []string
	for variable, value := range all {
		list = append(list, variable+"="+value)
	}
	var c commandLine
	parser, err := kong.New(&c, kong.Exit(func(int) {}))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse(args); err != nil {
		t.Fatalf("%s: %v: %v", name, args, err)
	}
	c.Serve.Config = file
	cfg, err := c.Serve.ProvideConfig(cli.World{Environ: list})
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return cfg
}

func portOf(t *testing.T, addr string) string {
	t.Helper()
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		t.Fatal(err)
	}
	return port
}

// stops checks that the grace period is long enough for a graceful shutdown.
func stops(t *testing.T, name string, cfg node.Config, has time.Duration) {
	t.Helper()
	if least := cfg.Shutdown + 2*node.CloseTimeout; has < least {
		t.Errorf("%s is killed after %v; it may take %v to stop", name, has, least)
	}
}

type composeFile struct {
	Services map[string]struct {
		Image       string            `yaml:"image"`
		Profiles    []string          `yaml:"profiles"`
		Environment map[string]string `yaml:"environment"`
		Command     []string          `yaml:"command"`
		Ports       []string          `yaml:"ports"`
		Volumes     []string          `yaml:"volumes"`
		Grace       string            `yaml:"stop_grace_period"`
		Health      struct {
			Test []string `yaml:"test"`
		} `yaml:"healthcheck"`
	} `yaml:"services"`
	Volumes map[string]any `yaml:"volumes"`
}

// The nodes in docker-compose.yml have a valid configuration, find each other, and publish ports only on
// loopback.
func TestComposedNodes(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	testkit.Integration(t)
	compose := documents[composeFile](t, "docker-compose.yml")[0]
	script := compose.Services["keys"].Command[0]
	dir := t.TempDir()
	sh := newShell(t)
	for range 2 { // the second run must keep the existing keys
		cmd := exec.Command("sh", "-euc", strings.NewReplacer("$$", "$", "/keys", dir, "chown 10001", "true").Replace(script)) // #nosec G204 -- ours
		cmd.Env = sh.environ
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	for name, s := range compose.Services {
		for _, port := range s.Ports {
			if !strings.HasPrefix(port, "127.0.0.1:") {
				t.Errorf("%s publishes %s to other machines", name, port)
			}
		}
		for _, v := range s.Volumes {
			source, _, _ := strings.Cut(v, ":")
			_, declared := compose.Volumes[source]
			if _, err := os.Stat(filepath.Join("..", "..", source)); !declared && err != nil {
				t.Errorf("%s mounts %s, which is not there", name, v)
			}
		}
	}
	monitored := map[string]bool{}
	for name, c := range map[string]struct {
		variables      map[string]string
		cores, members int
	}{
		"default": {nil, 3, 5},
		"alone":   {map[string]string{"COMPOSE_PROFILES": "alone"}, 3, 5},
		"workers": {map[string]string{"COMPOSE_PROFILES": "workers"}, 3, 7},
		"five":    {envFile(t, "deploy/compose/five.env"), 5, 7},
		"nats":    {envFile(t, "deploy/compose/nats.env"), 3, 5},
	} {
		var cores []string
		members := composedMembers(t, compose, c.variables, dir)
		for _, cfg := range members {
			monitored[cfg.Node.Name+":8080"] = true
			if slices.Contains(cfg.Cluster.Roles, "core") {
				cores = append(cores, cfg.Cluster.Bind)
			}
		}
		slices.Sort(cores)
		if len(cores) != c.cores || len(members) != c.members {
			t.Errorf("%s: there are %d members, and the cores are %v", name, len(members), cores)
		}
		for _, cfg := range members {
			if !slices.Equal(cfg.Cluster.Join, cores) || cfg.Log.URL != c.variables["LOG_URL"] {
				t.Errorf("%s: %s joins %v and uses the log %q; the cores are %v", name, cfg.Node.Name, cfg.Cluster.Join, cfg.Log.URL, cores)
			}
		}
	}
	scrape := documents[struct {
		Scrape []struct {
			Static []struct {
				Targets []string `yaml:"targets"`
			} `yaml:"static_configs"`
			DNS []struct {
				Names []string `yaml:"names"`
				Port  string   `yaml:"port"`
			} `yaml:"dns_sd_configs"`
		} `yaml:"scrape_configs"`
	}](t, "deploy/compose/prometheus.yml")[0].Scrape[0]
	targets := slices.Clone(scrape.Static[0].Targets)
	for _, name := range scrape.DNS[0].Names {
		targets = append(targets, name+":"+scrape.DNS[0].Port)
	}
	slices.Sort(targets)
	if want := slices.Sorted(maps.Keys(monitored)); !slices.Equal(targets, want) {
		t.Errorf("Prometheus asks %v, the members are %v", targets, want)
	}
}

// envFile returns the variables in one of Compose's environment files.
func envFile(t *testing.T, path string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", path))
	if err != nil {
		t.Fatal(err)
	}
	variables := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && !strings.HasPrefix(name, "#") {
			variables[name] = value
		}
	}
	return variables
}

// composedMembers checks the nodes that Compose starts with the given variables, and returns the configurations of the
// cluster's members. keys replaces the volume of that name.
func composedMembers(t *testing.T, compose composeFile, variables map[string]string, keys string) (members []node.Config) {
	t.Helper()
	for name, s := range compose.Services {
		if s.Image != "wedsync" || name == "keys" || s.Profiles != nil && !slices.Contains(s.Profiles, variables["COMPOSE_PROFILES"]) {
			continue
		}
		environ := map[string]string{}
		for variable, value := range s.Environment {
			environ[variable] = os.Expand(value, func(reference string) string {
				name, fallback, _ := strings.Cut(reference, ":-")
				return cmp.Or(variables[name], fallback)
			})
		}
		cfg := configured(t, name, strings.Replace(environ["WEDSYNC_CONFIG"], "/keys", keys, 1), []string{"serve"}, environ)
		if cfg.Node.Name != name {
			t.Errorf("%s calls itself %s", name, cfg.Node.Name)
		}
		if !slices.ContainsFunc(s.Ports, func(p string) bool { return strings.HasSuffix(p, ":"+portOf(t, cfg.HTTP.Addr)) }) {
			t.Errorf("%s listens on %s and publishes %v", name, cfg.HTTP.Addr, s.Ports)
		}
		if !cfg.Cluster.Enabled() {
			continue
		}
		members = append(members, cfg)
		grace, err := time.ParseDuration(s.Grace)
		if err != nil {
			t.Fatal(err)
		}
		stops(t, name, cfg, grace)
		if want := "http://127.0.0.1:" + portOf(t, cfg.HTTP.Addr) + "/readyz"; !slices.Contains(s.Health.Test, want) {
			t.Errorf("%s is asked for its health by %v, want %s", name, s.Health.Test, want)
		}
	}
	return members
}

// The NATS servers in docker-compose.yml meet the log's requirements, and are the servers that the nodes use.
func TestComposedNATS(t *testing.T) {
	t.Parallel()
	compose := documents[composeFile](t, "docker-compose.yml")[0]
	opts, err := server.ProcessConfigFile(filepath.Join("..", "..", "deploy", "compose", "nats.conf"))
	if err != nil {
		t.Fatal(err)
	}
	if !opts.JetStream || !opts.SyncAlways || opts.MaxPayload < 4<<20 || len(opts.Routes) != 3 {
		t.Errorf("JetStream is %t, syncing is %t, max_payload is %d, and the routes are %v", opts.JetStream, opts.SyncAlways, opts.MaxPayload, opts.Routes)
	}
	var urls []string
	for _, route := range opts.Routes {
		name := route.Hostname()
		urls = append(urls, fmt.Sprintf("nats://%s:%d", name, opts.Port))
		if s := compose.Services[name]; !slices.Contains(s.Command, name) || !slices.Contains(s.Volumes, name+":"+opts.StoreDir) || s.Ports != nil {
			t.Errorf("%s runs %v with the volumes %v, and publishes %v", name, s.Command, s.Volumes, s.Ports)
		}
	}
	if got := envFile(t, "deploy/compose/nats.env")["LOG_URL"]; got != strings.Join(urls, ",") {
		t.Errorf("the nodes use %s, want %v", got, urls)
	}
}

// The load service in docker-compose.yml has a valid command that targets existing nodes.
func TestComposedLoad(t *testing.T) {
	t.Parallel()
	compose := documents[composeFile](t, "docker-compose.yml")[0]
	var args []string
	for _, arg := range compose.Services["load"].Command {
		args = append(args, substituted.ReplaceAllString(arg, "$1"))
	}
	var c commandLine
	parser, err := kong.New(&c, kong.Exit(func(int) {}))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse(args); err != nil {
		t.Fatal(err)
	}
	got := c.Load.Run
	if _, err := load.ReadProfile(got.Profile); err != nil || got.SimHost != "load" || !strings.HasPrefix(got.Out, "/data/") {
		t.Errorf("%+v, %v", got, err)
	}
	for _, addr := range got.Addr {
		name := strings.TrimSuffix(strings.TrimPrefix(addr, "http://"), ":8080")
		if _, ok := compose.Services[name]; !ok {
			t.Errorf("%s is no node", addr)
		}
	}
	if len(got.Addr) != 5 || !slices.Contains(compose.Services["load"].Volumes, "node-1:"+got.Data+":ro") || got.DSN != substituted.ReplaceAllString(compose.Services["node-1"].Environment["WEDSYNC_CLICKHOUSE_DSN"], "$1") {
		t.Errorf("%+v", got)
	}
}

var exportedSetting = regexp.MustCompile(`(?m)^\$ export ([A-Z_]+)=(\S+)`)

// The commands in docs/operate/cluster.md that start nodes on several machines produce valid configurations.
func TestDocumentedClusters(t *testing.T) {
	t.Parallel()
	const doc, want = "docs/operate/cluster.md", 2
	text, err := os.ReadFile(filepath.Join("..", "..", doc))
	if err != nil {
		t.Fatal(err)
	}
	environ := map[string]string{"WEDSYNC_HTTP_ALLOW_PUBLIC": "", "WEDSYNC_HTTP_ADDR": "", "WEDSYNC_CLUSTER_KEY": cluster.GenerateKey().Reveal()}
	for _, m := range exportedSetting.FindAllStringSubmatch(string(text), -1) {
		environ[m[1]] = m[2]
	}
	empty := filepath.Join(t.TempDir(), "wedsync.yaml")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	started := 0
	for line := range strings.Lines(string(text)) {
		args, found := strings.CutPrefix(line, "$ wedsync serve --name ")
		if !found {
			continue
		}
		cfg := configured(t, doc, empty, append([]string{"serve", "--name"}, strings.Fields(args)...), environ)
		if core := slices.Contains(cfg.Cluster.Roles, "core"); core != slices.Contains(cfg.Cluster.Join, cfg.Cluster.Bind) {
			t.Errorf("%s: %s is bound to %s and joins %v", doc, cfg.Node.Name, cfg.Cluster.Bind, cfg.Cluster.Join)
		}
		started++
	}
	if started != want {
		t.Errorf("%s starts %d nodes", doc, started)
	}
}

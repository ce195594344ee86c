package node_test

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestExampleDocumentsEveryKeyAtItsDefault(t *testing.T) {
	t.Parallel()
	example, err := node.ReadConfig("../wedsync.example.yaml", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defaults, err := node.ReadConfig("", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	// An empty list in the file is equivalent to a nil list.
	defaults.WS.Origins, defaults.WS.TokenKeys, defaults.Delivery.AllowPrivate, defaults.WS.Visitors = []string{}, []event.Secret{}, []string{}, []string{}
	defaults.Cluster.Join, defaults.WS.PublicKeys, defaults.WS.TrustedProxies = []string{}, []string{}, []string{}
	defaults.Portal.Frames, defaults.Portal.Accounts = []string{}, []string{}
	defaults.WS.ChannelTemplates, defaults.Delivery.ProxyBypass = []string{}, []string{}
	if !reflect.DeepEqual(example, defaults) {
		t.Errorf("the example is\n%+v\nthe defaults are\n%+v", example, defaults)
	}
	text, err := os.ReadFile("../wedsync.example.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var doc map[string]any
	if err := yaml.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	for key := range node.ConfigKeys() {
		value := any(doc)
		for part := range strings.SplitSeq(key, ".") {
			section, _ := value.(map[string]any)
			value = section[part]
		}
		if value == nil {
			t.Errorf("the example lacks %s", key)
		}
	}
}

func writeConfig(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "wedsync.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFlagsOverrideEnvironmentAndFile(t *testing.T) {
	t.Parallel()
	path := writeConfig(t, `
data: /from/file
http: { addr: "127.0.0.1:1" }
log: { eventBytes: 1GiB, eventAge: 1h }
delivery:
  retryWaits: [5s]
  allowPrivate: [127.0.0.0/8, 10.0.0.0/8]
ws:
`)
	c, err := node.ReadConfig(path, []string{
		"WEDSYNC_HTTP_ADDR=127.0.0.1:2", "WEDSYNC_DATA=/from/environment", "WEDSYNC_LOG_SYNC_ALWAYS=false",
		"WEDSYNC_DELIVERY_RETRY_WAITS=1s, 9s", "WEDSYNC_API_KEY=", "WEDSYNC_PORT=tcp://10.0.0.1:80", "HOME=/",
	}, []node.Flag{{Key: "http.addr", Value: "127.0.0.1:3", Name: "--addr"}})
	if err != nil {
		t.Fatal(err)
	}
	want := node.Config{}.WithDefaults()
	want.Data = "/from/environment"
	want.HTTP.Addr = "127.0.0.1:3"
	want.Log.EventBytes, want.Log.EventAge, want.Log.SyncAlways = 1<<30, time.Hour, false
	want.Delivery.RetryWaits = []time.Duration{time.Second, 9 * time.Second}
	want.Delivery.AllowPrivate = []string{"127.0.0.0/8", "10.0.0.0/8"}
	want.WS.TokenKeys = []event.Secret{}
	if !reflect.DeepEqual(c, want) {
		t.Errorf("got\n%+v\nwant\n%+v", c, want)
	}
}

func TestConfigurationKeepsValuesAsTyped(t *testing.T) {
	t.Parallel()
	c, err := node.ReadConfig(writeConfig(t, `
node: {name: 0017}
api: {key: 00998877665544332211009988776655}
data: 1.10
log: {shards: 012}
ws: {maxClients: 30_000, insecure: True, audience: 007}
`), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if c.Node.Name != "0017" || c.API.Key.Reveal() != "00998877665544332211009988776655" || c.Data != "1.10" || c.Log.Shards != 12 ||
		c.WS.MaxClients != 30_000 || !c.WS.Insecure || c.WS.Audience != "007" {
		t.Errorf("%+v", c)
	}
}

func TestEverySourceAcceptsDaysSizesAndCapitals(t *testing.T) {
	t.Parallel()
	var file string
	var environ []string
	var flags []node.Flag
	values := map[string]string{"log.eventAge": "5d", "log.maxStore": "25GB", "logging.level": "WARN", "clickhouse.dsn": "OFF", "node.name": "INFO"}
	for variable, key := range node.Variables() {
		if value := values[key]; value != "" {
			file += key + ": " + value + "\n"
			environ, flags = append(environ, variable+"="+value), append(flags, node.Flag{Key: key, Value: value, Name: "--set"})
		}
	}
	check := func(c node.Config, err error) {
		t.Helper()
		if err != nil || c.Log.EventAge != 120*time.Hour || c.Log.MaxStore != 25e9 || c.Logging.Level != "warn" || c.ClickHouse.DSN != "off" || c.Node.Name != "INFO" {
			t.Errorf("%+v, %v", c, err)
		}
	}
	check(node.ReadConfig(writeConfig(t, file), nil, nil))
	check(node.ReadConfig("", environ, nil))
	check(node.ReadConfig("", nil, flags))
}

func newMasterKey(t *testing.T) string {
	t.Helper()
	key, err := registry.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	return string(key)
}

func TestNodeOfAClusterBindsToLoopback(t *testing.T) {
	t.Parallel()
	key := node.Flag{Key: "cluster.key", Value: cluster.GenerateKey().Reveal(), Name: "--cluster-key"}
	got, err := node.ReadConfig("", nil, []node.Flag{key, {Key: "cluster.join", Value: "a:1,b:2,c:3", Name: "--join"}})
	if err != nil || got.Cluster.Bind != "127.0.0.1:7946" || !slices.Equal(got.Cluster.Join, []string{"a:1", "b:2", "c:3"}) {
		t.Errorf("--join makes %+v, %v", got.Cluster, err)
	}
}

func TestConfigurationErrorsNameKeyValueAndWhatIsAllowed(t *testing.T) {
	t.Parallel()
	key := cluster.GenerateKey().Reveal()
	for name, c := range map[string]struct {
		file    string
		environ []string
		flags   []node.Flag
		want    string // FILE is the file's path; a final ... is another package's message
	}{
		"unknown key, near another": {
			file: "http:\n  addr: 127.0.0.1:1\n  alowPublic: true\n",
			want: "FILE:3: unknown key http.alowPublic; did you mean http.allowPublic?",
		},
		"unknown key in a section": {
			file: "http:\n  compression: true\n",
			want: "FILE:2: unknown key http.compression; valid keys are http.addr, http.allowPublic, http.publishRate",
		},
		"unknown section": {
			file: "kubernetes:\n  replicas: 3\n",
			want: "FILE:1: unknown key kubernetes; valid keys are alerts, api, clickhouse, cluster, contacts, data, delivery, http, log, logging, node, outbox, owners, planner, portal, preflight, reminders, secrets, shutdown, tracing, weddings, ws",
		},
		"unknown key without a value": {
			file: "dada:\n",
			want: "FILE:1: unknown key dada; did you mean data?",
		},
		"a second document": {
			file: "data: a\n---\nhttp:\n  addr: 127.0.0.1:1\n",
			want: "FILE:3: a second YAML document starts here, but only one is allowed; remove the --- line above",
		},
		"a tab": {
			file: "http:\n\taddr: 127.0.0.1:1\n",
			want: "FILE:2: ...",
		},
		"no boolean": {
			file: "http:\n  allowPublic: maybe\n",
			want: `FILE:2: http.allowPublic: "maybe" must be true or false`,
		},
		"no number": {
			environ: []string{"WEDSYNC_LOG_SHARDS=eight"},
			want:    `WEDSYNC_LOG_SHARDS: log.shards: "eight" must be a whole number`,
		},
		"a thousands separator": {
			file: "ws:\n  maxClients: 35.000\n  maxPerUser: 1000\nhttp: {publishRate: 5,000}\n",
			want: `FILE:2: ws.maxClients: "35.000" must be a whole number without separators; write 35000` + "\n" +
				`FILE:4: http.publishRate: "5,000" must be a whole number without separators; write 5000`,
		},
		"a duration without unit": {
			file: "shutdown: 20\n",
			want: `FILE:1: shutdown: "20" is not a valid duration; use a value such as 500ms, 30s, 24h or 3d`,
		},
		"no size": {
			flags: []node.Flag{{Key: "log.eventBytes", Value: "10 apples", Name: "--set"}},
			want:  `--set: log.eventBytes: "10 apples" is not a valid size; use a value such as 512KiB, 10MB, 1.5GiB or auto`,
		},
		"a bad item": {
			file: "delivery: { retryWaits: [1s, soon] }\n",
			want: `FILE:1: delivery.retryWaits: the value has an item, "soon", that is not a valid duration; use a value such as 500ms, 30s, 24h or 3d`,
		},
		"a list for a value": {
			file: "data: [a, b]\n",
			want: "FILE:1: data: the value must be a single value, not a list or a section",
		},
		"a section for a list": {
			file: "ws: { origins: { a: b } }\n",
			want: "FILE:1: ws.origins: the value must be a list, not a section",
		},
		"a value for a section": {
			file: "http: 8080\n",
			want: "FILE:1: http must be a section with indented keys",
		},
		"no mapping at all": {
			file: "- a\n",
			want: "FILE:1: the file must be a section with indented keys",
		},
		"a key twice": {
			file: "data: a\ndata: b\n",
			want: "FILE:2: data is set twice",
		},
		"an unknown key by flag": {
			flags: []node.Flag{{Key: "http.adr", Value: "x", Name: "--set"}},
			want:  "--set: unknown key http.adr; did you mean http.addr?",
		},
		"public without saying so": {
			file: "http:\n  addr: 0.0.0.0:8080\n",
			want: `FILE:2: http.addr: "0.0.0.0:8080" is reachable from other machines; if you intend that, set http.allowPublic to true (--allow-public) and put a TLS proxy in front of the node`,
		},
		"no address": {
			flags: []node.Flag{{Key: "http.addr", Value: "8080", Name: "--addr"}},
			want:  `--addr: http.addr: "8080" must be host:port, such as 127.0.0.1:8080 or [::1]:8080`,
		},
		"out of range": {
			file: "log:\n  shards: 1000\n",
			want: "FILE:2: log.shards: 1000 must be between 1 and 256",
		},
		"a size out of range": {
			file: "ws:\n  clientBuffer: 1KiB\n",
			want: "FILE:2: ws.clientBuffer: 1KiB must be between 64KiB and 256MiB",
		},
		"a duration out of range": {
			file: "delivery:\n  retryWaits: [2h]\n",
			want: "FILE:2: delivery.retryWaits: 2h0m0s must be between 1ms and 1h0m0s",
		},
		"none of a few": {
			environ: []string{"WEDSYNC_LOGGING_LEVEL=loud"},
			want:    `WEDSYNC_LOGGING_LEVEL: logging.level: "loud" is not allowed; use one of trace, debug, info, warn, error`,
		},
		"an address with its password": {
			flags: []node.Flag{{Key: "clickhouse.dsn", Value: "mysql://me:hush@host:9004", Name: "--clickhouse"}},
			want:  `--clickhouse: clickhouse.dsn: "mysql://me:xxxxx@host:9004" must be auto, embedded, off or an address such as clickhouse://user:password@host:9000/database or https://user:password@host:8443/database`,
		},
		"a collector with a password": {
			flags: []node.Flag{{Key: "tracing.endpoint", Value: "http://me:hush@collector:4318", Name: "--set"}},
			want:  `--set: tracing.endpoint: "..." must be auto, off or a URL such as http://127.0.0.1:4318; put credentials in OTEL_EXPORTER_OTLP_HEADERS`,
		},
		"a collector without a scheme": {
			environ: []string{"WEDSYNC_TRACING_ENDPOINT=collector:4317"},
			want:    `WEDSYNC_TRACING_ENDPOINT: tracing.endpoint: "..." must be auto, off or a URL such as http://127.0.0.1:4318; put credentials in OTEL_EXPORTER_OTLP_HEADERS`,
		},
		"a short secret": {
			environ: []string{"WEDSYNC_WS_TOKEN_KEYS=0123456789abcdef0123456789abcdef,hush"},
			want:    "WEDSYNC_WS_TOKEN_KEYS: ws.tokenKeys: [secret] has 4 bytes; HS256 needs at least 32",
		},
		"a short API key": {
			environ: []string{"WEDSYNC_API_KEY=hush"},
			want:    "WEDSYNC_API_KEY: api.key: [secret] has 4 bytes; use at least 20 random bytes",
		},
		"no master key": {
			environ: []string{"WEDSYNC_SECRETS_MASTER_KEY={\"hush\":1}"},
			want:    "WEDSYNC_SECRETS_MASTER_KEY: secrets.masterKey: [secret] cannot be used: ...",
		},
		"a secret that is a list": {
			file: "api:\n  key: [hush]\n",
			want: "FILE:2: api.key: [secret] must be a single value, not a list or a section",
		},
		"two master keys": {
			file: "secrets:\n  masterKey: '" + newMasterKey(t) + "'\n  masterKeyFile: /key\n",
			want: `FILE:3: secrets.masterKeyFile: "/key" cannot be combined with secrets.masterKey; remove one of them`,
		},
		"insecure with keys": {
			file:    "ws:\n  insecure: true\n",
			environ: []string{"WEDSYNC_WS_TOKEN_KEYS=0123456789abcdef0123456789abcdef"},
			want:    "FILE:2: ws.insecure: true cannot be combined with ws.tokenKeys; remove one of them",
		},
		"a secret in a list that is a list": {
			file: "ws:\n  tokenKeys: [[hush]]\n",
			want: "FILE:2: ws.tokenKeys: [secret] has an item, [secret], that must be a single value, not a list or a section",
		},
		"pings by the half second": {
			file: "ws:\n  pingInterval: 10500ms\n",
			want: "FILE:2: ws.pingInterval: 10.5s must be a whole number of seconds",
		},
		"no retry": {
			file: "delivery:\n  retryWaits: []\n",
			want: "FILE:2: delivery.retryWaits: [] must have 1 to 20 items",
		},
		"a store in which nothing fits": {
			file: "log:\n  workBytes: 1MiB\n",
			want: "FILE:2: log.workBytes: 1MiB must be between 16MiB and 1024TiB",
		},
		"a look at what burns each hour": {
			file: "alerts:\n  every: 1h\n",
			want: "FILE:2: alerts.every: 1h0m0s must be between 100ms and 5m0s",
		},
		"no alert is ever over": {
			file: "alerts:\n  resolveAfter: 48h\n",
			want: "FILE:2: alerts.resolveAfter: 48h0m0s must be between 100ms and 24h0m0s",
		},
		"alerts of fewer than no failures": {
			file: "alerts:\n  minFailures: -1\n",
			want: "FILE:2: alerts.minFailures: -1 must be between 1 and 1000000",
		},
		"no network": {
			file: "delivery: { allowPrivate: [127.0.0.1] }\n",
			want: `FILE:1: delivery.allowPrivate: "127.0.0.1" must be a network in CIDR notation, such as 127.0.0.0/8 or 10.1.2.0/24`,
		},
		"no proxy": {
			file: "ws: { trustedProxies: [10.1.2.3] }\n",
			want: `FILE:1: ws.trustedProxies: "10.1.2.3" must be a network in CIDR notation, such as 10.1.2.0/24`,
		},
		"no application": {
			file: "ws: { rpc: app }\n",
			want: `FILE:1: ws.rpc: "app" must be a URL such as http://127.0.0.1:3000/rpc`,
		},
		"no public key": {
			file: "ws: { publicKeys: [x] }\n",
			want: `FILE:1: ws.publicKeys: "x" ...`,
		},
		"fetched keys that anybody could give": {
			file: "ws: { jwks: http://login.example.com/keys, issuer: a, audience: b }\n",
			want: `FILE:1: ws.jwks: "http://login.example.com/keys" must be an https URL (or http on loopback), such as https://login.example.com/.well-known/jwks.json`,
		},
		"a provider's keys for any audience": {
			file: "ws: { jwks: 'https://login.example.com/keys', issuer: a }\n",
			want: `FILE:1: ws.jwks: "https://login.example.com/keys" requires ws.issuer and ws.audience...`,
		},
		"insecure, and keys": {
			file: "ws: { insecure: true, jwks: 'https://login.example.com/keys', issuer: a, audience: b }\n",
			want: `FILE:1: ws.insecure: true cannot be combined with ws.publicKeys or ws.jwks; remove one of them`,
		},
		"no origin": {
			file: "ws: { origins: [app.example.com] }\n",
			want: `FILE:1: ws.origins: "app.example.com" must be an origin such as https://app.example.com, or "*" for any`,
		},
		"no NATS address": {
			file: "log: { url: localhost }\n",
			want: `FILE:1: log.url: "localhost" must be a NATS URL such as nats://host:4222, or several separated by commas`,
		},
		"a cluster of one core node": {
			file: "cluster: { bind: 'a:7946', join: ['a:7946'], key: " + key + " }\n",
			want: `FILE:1: cluster.join: [a:7946] lists only one core node; list all 3 or 5 of them, or remove cluster.bind and cluster.join to run a single node`,
		},
		"a cluster of two core nodes": {
			file: "cluster: { bind: 'a:7946', join: ['a:7946', 'b:7946'], key: " + key + " }\n",
			want: `FILE:1: cluster.join: [a:7946 b:7946] lists 2 core nodes; a cluster needs 3 or 5`,
		},
		"a bad name": {
			flags: []node.Flag{{Key: "node.name", Value: "n 1", Name: "--name"}},
			want:  `--name: node.name: "n 1" is not a valid name; use 1 to 64 letters, digits, _ and -`,
		},
		"an empty folder": {
			flags: []node.Flag{{Key: "data", Value: "", Name: "--data"}},
			want:  `--data: data: "" is empty; specify a folder`,
		},
		"no address with two ports after it": {
			file: "cluster: { bind: 10.0.0.1:65534, join: [a:1, b:1, c:1], key: CLUSTERKEY }\n",
			want: `FILE:1: cluster.bind: "10.0.0.1:65534" must be host:port with room for the next two ports, such as 10.0.0.1:7946`,
		},
		"no core nodes": {
			file: "cluster: { bind: 'a:1', key: CLUSTERKEY }\n",
			want: "cluster.join: [] lists 0 core nodes; a cluster needs 3 or 5",
		},
		"no key of a cluster": {
			file: "cluster: { join: [a:1, b:1, c:1], key: short }\n",
			want: `FILE:1: cluster.key: [secret] is invalid: ...`,
		},
		"an unknown role": {
			file: "cluster: { roles: [core, master] }\n",
			want: `FILE:1: cluster.roles: "master" is not allowed; use one of core, worker, edge`,
		},
		"a worker without a cluster": {
			file: "cluster: { roles: [worker] }\n",
			want: `FILE:1: cluster.roles: [worker] needs a cluster, because a worker stores nothing; set cluster.join`,
		},
		"probes all the time": {
			file: "cluster: { probeInterval: 1ms }\n",
			want: "FILE:1: cluster.probeInterval: 1ms must be between 50ms and 10s",
		},
		"a lone node that waits for others": {
			file: "log: { awaitRestore: true }\n",
			want: "FILE:1: log.awaitRestore: true applies only to clusters; to restore a single node, stop it and run \"wedsync log restore\"",
		},
		"a cluster with a ClickHouse that one node has": {
			file: "cluster: { join: [a:1, b:1, c:1], key: CLUSTERKEY }\nclickhouse: { dsn: embedded }\n",
			want: `FILE:2: clickhouse.dsn: "embedded" works only on a single node; a cluster needs a ClickHouse server that all nodes can reach`,
		},
		"all at once": {
			file: "dta: x\nshutdown: never\n",
			want: "FILE:1: unknown key dta; did you mean data?\nFILE:2: shutdown: \"never\" is not a valid duration; use a value such as 500ms, 30s, 24h or 3d",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeConfig(t, strings.ReplaceAll(c.file, "CLUSTERKEY", key))
			_, err := node.ReadConfig(path, c.environ, c.flags)
			if want, prefix := strings.CutSuffix(strings.ReplaceAll(c.want, "FILE", path), "..."); err == nil ||
				!strings.HasPrefix(err.Error(), want) || !prefix && err.Error() != want || strings.Contains(err.Error(), "hush") {
				t.Errorf("got\n%v\nwant\n%s", err, want)
			}
		})
	}
}

func TestConfigurationFileThatCannotBeRead(t *testing.T) {
	t.Parallel()
	if _, err := node.ReadConfig(filepath.Join(t.TempDir(), "none.yaml"), nil, nil); err == nil || !strings.Contains(err.Error(), "none.yaml") {
		t.Errorf("got %v, want the missing file's name", err)
	}
	path := writeConfig(t, "http: {\n")
	if _, err := node.ReadConfig(path, nil, nil); err == nil || !strings.Contains(err.Error(), path) {
		t.Errorf("got %v, want the broken file's name", err)
	}
}

func TestSizes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]node.Size{
		"0B": 0, "1000B": 1000, "512KiB": 512 << 10, "3 MiB": 3 << 20, "10GiB": 10 << 30, "2TiB": 2 << 40,
		"25GB": 25e9, "64kb": 64_000, "1.5GiB": 3 << 29, "0.25 TB": 25e10, "Auto": 0,
	} {
		got, err := node.ParseSize(text)
		if err != nil || got != want {
			t.Errorf("%s: %d, %v; want %d", text, got, err, want)
		}
		if again, err := node.ParseSize(got.String()); err != nil || again != got {
			t.Errorf("%s prints as %s, which reads as %d, %v", text, got, again, err)
		}
	}
	for _, text := range []string{"", "10", "KiB", "-1KiB", "9999999999TiB", "1.500MB", "1,5GB", "0.5B", "1GB "} {
		if got, err := node.ParseSize(text); err == nil {
			t.Errorf("%q was read as %d", text, got)
		}
	}
}

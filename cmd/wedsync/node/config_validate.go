package node

import (
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/placeholder"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ws"
)

// ClickHouseOff is the value of clickhouse.dsn with which records stay in the log.
const ClickHouseOff = recording.Off

// The allowed values of logging.level, logging.format and cluster.roles.
var (
	logLevels  = []string{"trace", "debug", "info", "warn", "error"}
	logFormats = []string{"auto", "console", "json"}
	roleNames  = []string{"core", "worker", "edge"}
)

// minTokenKey is the minimum size of an HS256 key in bytes (RFC 7518, section 3.2).
const minTokenKey = 32

// ValueError reports an invalid value for a configuration key.
type ValueError struct {
	Key    string
	Value  string // formatted for display, with secrets hidden
	Reason string // why the value is invalid, and which values are allowed
}

func (e *ValueError) Error() string { return fmt.Sprintf("%s: %s %s", e.Key, e.Value, e.Reason) }

// Validate returns an error for each invalid value, in the order of the keys. Errors for placeholders come last.
func (c Config) Validate() []*ValueError {
	v := &validator{}
	if c.Node.Name != "" && event.CheckID(c.Node.Name) != nil {
		v.wrong("node.name", c.Node.Name, "is not a valid name; use 1 to 64 letters, digits, _ and -")
	}
	c.Cluster.validate(v, c.Log.URL != "")
	c.validateReplicas(v)
	if c.Log.AwaitRestore && !c.Cluster.Enabled() {
		v.wrong("log.awaitRestore", true, "applies only to clusters; to restore a single node, stop it and run \"wedsync log restore\"")
	}
	if c.Log.AwaitRestore && c.Cluster.Enabled() && c.Log.URL != "" {
		v.wrong("log.awaitRestore", true, "does not apply to an external log; run \"wedsync log restore\" before you start the nodes")
	}
	if c.Cluster.Enabled() && c.ClickHouse.DSN == recording.Embedded {
		v.wrong("clickhouse.dsn", c.ClickHouse.DSN, "works only on a single node; a cluster needs a ClickHouse server that all nodes can reach")
	}
	if c.Data == "" {
		v.wrong("data", c.Data, "is empty; specify a folder")
	}
	c.HTTP.validate(v)
	if n := len(c.API.Key.Reveal()); n > 0 && n < access.MinKeyBytes {
		v.wrong("api.key", c.API.Key, fmt.Sprintf("has %d bytes; use at least %d random bytes", n, access.MinKeyBytes))
	}
	if o := c.API.OIDC; o.Issuer+o.ClientID != "" {
		u, err := url.Parse(o.Issuer)
		secure := err == nil && u.Scheme == "https"
		local := err == nil && u.Scheme == "http" && access.Loopback(u.Host)
		if o.ClientID == "" || !secure && !local {
			v.wrong("api.oidc.issuer", o.Issuer, "must be an https URL such as https://accounts.google.com, and be set together with api.oidc.clientId")
		}
	}
	c.Portal.validate(v)
	c.Contacts.validate(v)
	c.Planner.validate(v, c.Contacts.Country)
	between(v, "reminders.maxWait", c.Reminders.MaxWait, c.Reminders.MinWait, 365*24*time.Hour)
	c.WS.validate(v)
	c.Log.validateExternal(v)
	c.Outbox.validate(v)
	c.ClickHouse.validate(v)
	c.Delivery.validate(v)
	c.Weddings.validate(v)
	c.Preflight.validate(v)
	c.Secrets.validate(v)
	c.Tracing.validate(v)
	v.oneOf("logging.level", c.Logging.Level, logLevels...)
	v.oneOf("logging.format", c.Logging.Format, logFormats...)
	position := map[string]int{}
	c.eachSetting(func(key string, f reflect.StructField, value reflect.Value) {
		position[key] = len(position)
		v.inRange(key, f, value)
	})
	slices.SortStableFunc(v.problems, func(a, b *ValueError) int { return position[a.Key] - position[b.Key] })
	c.eachSetting(v.placeholder)
	return v.problems
}

func (c ClusterConfig) validate(v *validator, externalLog bool) {
	for _, role := range c.Roles {
		v.oneOf("cluster.roles", role, roleNames...)
	}
	if !c.Enabled() {
		if roles := c.roles(); roles.Has(cluster.Worker) && !roles.Has(cluster.Core) {
			v.wrong("cluster.roles", c.Roles, "needs a cluster, because a worker stores nothing; set cluster.join")
		}
		return
	}
	for key, addrs := range map[string][]string{"cluster.bind": {c.Bind}, "cluster.advertise": {c.Advertise}, "cluster.join": c.Join} {
		for _, addr := range addrs {
			if _, err := portAfter(addr, 2); err != nil && (addr != "" || key != "cluster.advertise") {
				v.wrong(key, addr, "must be host:port with room for the next two ports, such as 10.0.0.1:7946")
			}
		}
	}
	switch n := len(c.Join); {
	case externalLog:
		if n == 0 {
			v.wrong("cluster.join", c.Join, "is empty; list the gossip addresses of a few nodes, which may include this one")
		}
	case n == 3, n == 5, n == 1 && !slices.Contains(c.Roles, "core"):
	case n == 1:
		v.wrong("cluster.join", c.Join, "lists only one core node; list all 3 or 5 of them, or remove cluster.bind and cluster.join to run a single node")
	default:
		v.wrong("cluster.join", c.Join, fmt.Sprintf("lists %d core nodes; a cluster needs 3 or 5", n))
	}
	if _, err := cluster.ParseKey(c.Key.Reveal()); err != nil {
		v.wrong("cluster.key", c.Key, "is invalid: "+err.Error()+`; generate one with "wedsync cluster-keys new"`)
	}
}

// portAfter returns addr with n added to its port.
func portAfter(addr string, n int) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", err
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil || number == 0 || int(number)+n > 65535 {
		return "", fmt.Errorf("port %q is outside 1 to %d", port, 65535-n)
	}
	return net.JoinHostPort(host, strconv.Itoa(int(number)+n)), nil
}

func (c PortalConfig) validate(v *validator) {
	if u := urlOf(c.URL, "http", "https"); c.URL != "" && (u == nil || strings.Trim(u.Path, "/") != "") {
		v.wrong("portal.url", c.URL, "must be a URL without a path, such as https://sync.example.com")
	}
	if (c.Google.ClientID == "") != (c.Google.ClientSecret.Reveal() == "") {
		v.wrong("portal.google.clientId", c.Google.ClientID, "must be set together with portal.google.clientSecret")
	}
	if c.Google.URL != "" && urlOf(c.Google.URL, "http", "https") == nil {
		v.wrong("portal.google.url", c.Google.URL, "must be the URL of a test server, or empty for Google")
	}
	for _, frame := range c.Frames {
		u, err := url.Parse(frame)
		notOrigin := err != nil || u.Host == "" || u.Scheme+"://"+u.Host != frame
		if notOrigin || strings.ContainsAny(frame, " ;,") {
			v.wrong("portal.frames", frame, "must be an origin such as https://app.example.com")
		}
	}
	for _, pattern := range c.Channels {
		if _, err := event.ParsePattern(pattern); err != nil {
			v.wrong("portal.channels", pattern, "is not a valid pattern: "+err.Error())
		}
	}
	for _, id := range c.Accounts {
		if event.CheckID(id) != nil {
			v.wrong("portal.accounts", id, "is not a valid integration ID")
		}
	}
}

func (c HTTPConfig) validate(v *validator) {
	host, port, err := net.SplitHostPort(c.Addr)
	n, portErr := strconv.Atoi(port)
	badPort := portErr != nil || n < 0 || n > 65535
	if err != nil || badPort {
		v.wrong("http.addr", c.Addr, "must be host:port, such as 127.0.0.1:8080 or [::1]:8080")
		return
	}
	if edge.IsPublic(host) && !c.AllowPublic {
		v.wrong("http.addr", c.Addr, "is reachable from other machines; if you intend that, set http.allowPublic to true (--allow-public) and put a TLS proxy in front of the node")
	}
}

func (c WSConfig) validate(v *validator) {
	for _, key := range c.TokenKeys {
		if n := len(key.Reveal()); n < minTokenKey {
			v.wrong("ws.tokenKeys", key, fmt.Sprintf("has %d bytes; HS256 needs at least %d", n, minTokenKey))
		}
	}
	if c.Insecure && len(c.TokenKeys) > 0 {
		v.wrong("ws.insecure", c.Insecure, "cannot be combined with ws.tokenKeys; remove one of them")
	}
	if c.Insecure && (len(c.PublicKeys) > 0 || c.JWKS != "") {
		v.wrong("ws.insecure", c.Insecure, "cannot be combined with ws.publicKeys or ws.jwks; remove one of them")
	}
	for _, key := range c.PublicKeys {
		if _, err := ws.ParsePublicKey(key); err != nil {
			v.wrong("ws.publicKeys", key, err.Error())
		}
	}
	if err := ws.CheckClaimPath(c.ChannelsClaim); c.ChannelsClaim != "" && err != nil {
		v.wrong("ws.channelsClaim", c.ChannelsClaim, err.Error())
	}
	for _, template := range c.ChannelTemplates {
		if err := ws.CheckChannelTemplate(template); err != nil {
			v.wrong("ws.channelTemplates", template, err.Error())
		}
	}
	for _, p := range c.Visitors {
		if _, err := event.ParsePattern(p); err != nil {
			v.wrong("ws.visitors", p, "must be a channel or a pattern, such as vendors:public:*")
		}
	}
	for _, a := range [][2]string{{"ws.rpc", c.RPC}, {"ws.askConnect", c.AskConnect}, {"ws.askSubscribe", c.AskSubscribe}} {
		if !ws.GoodRPC(a[1]) {
			v.wrong(a[0], a[1], "must be a URL such as http://127.0.0.1:3000/rpc")
		}
	}
	if !ws.GoodJWKS(c.JWKS) {
		v.wrong("ws.jwks", c.JWKS, "must be an https URL (or http on loopback), such as https://login.example.com/.well-known/jwks.json")
	}
	if c.JWKS != "" && (c.Issuer == "" || c.Audience == "") {
		v.wrong("ws.jwks", c.JWKS, "requires ws.issuer and ws.audience, because a provider signs other applications' tokens with the same keys; set both to the iss and aud of your provider's tokens")
	}
	for _, o := range c.Origins {
		u, err := url.Parse(o)
		malformed := err != nil || u.Scheme == "" || u.Host == ""
		if o != "*" && (malformed || strings.TrimSuffix(u.Path, "/") != "") {
			v.wrong("ws.origins", o, `must be an origin such as https://app.example.com, or "*" for any`)
		}
	}
	v.networks("ws.trustedProxies", c.TrustedProxies, "10.1.2.0/24")
	if c.PingInterval%time.Second != 0 {
		v.wrong("ws.pingInterval", c.PingInterval, "must be a whole number of seconds")
	}
}

// clusterName restricts the name of a ClickHouse cluster to characters that are safe in SQL without escaping.
var clusterName = regexp.MustCompile(`^[A-Za-z0-9_-]{0,64}$`)

func (c ClickHouseConfig) validate(v *validator) {
	if !clusterName.MatchString(c.Cluster) {
		v.wrong("clickhouse.cluster", c.Cluster, "is not a valid name; use at most 64 letters, digits, _ and -")
	}
	if c.AnalystDSN != "" {
		v.clickHouseAddress("clickhouse.analystDsn", c.AnalystDSN, "")
	}
	if slices.Contains([]string{recording.Auto, recording.Embedded, ClickHouseOff}, c.DSN) {
		if c.Cluster != "" {
			v.wrong("clickhouse.cluster", c.Cluster, "requires the address of a ClickHouse server in clickhouse.dsn")
		}
		return
	}
	v.clickHouseAddress("clickhouse.dsn", c.DSN, "auto, embedded, off or ")
}

// clickHouseAddress checks a DSN. others names the key's other values, for the error.
func (v *validator) clickHouseAddress(key, dsn, others string) {
	if urlOf(dsn, "clickhouse", "tcp", "http", "https") == nil {
		shown := withoutLogin(dsn)
		if u, err := url.Parse(dsn); err == nil {
			shown = u.Redacted()
		}
		v.wrong(key, shown, "must be "+others+"an address such as clickhouse://user:password@host:9000/database or https://user:password@host:8443/database")
	}
}

func (c DeliveryConfig) validate(v *validator) {
	if n := len(c.RetryWaits); n < 1 || n > 20 {
		v.wrong("delivery.retryWaits", c.RetryWaits, "must have 1 to 20 items")
	}
	for _, w := range c.RetryWaits {
		between(v, "delivery.retryWaits", w, time.Millisecond, time.Hour)
	}
	between(v, "delivery.breakerMaxWait", c.BreakerMaxWait, c.BreakerWait, 24*time.Hour)
	if c.Hostname != "" && !regexp.MustCompile(`^[A-Za-z0-9.-]{1,253}$`).MatchString(c.Hostname) {
		v.wrong("delivery.hostname", c.Hostname, "must be a host name such as mail.example.com")
	}
	v.networks("delivery.allowPrivate", c.AllowPrivate, "127.0.0.0/8 or 10.1.2.0/24")
	c.validateProxy(v)
}

func (c SecretsConfig) validate(v *validator) {
	if c.MasterKey.Reveal() == "" {
		return
	}
	if _, err := registry.NewSealer([]byte(c.MasterKey.Reveal())); err != nil {
		v.wrong("secrets.masterKey", c.MasterKey, "cannot be used: "+err.Error())
	}
	if c.MasterKeyFile != "" {
		v.wrong("secrets.masterKeyFile", c.MasterKeyFile, "cannot be combined with secrets.masterKey; remove one of them")
	}
}

func (c TracingConfig) validate(v *validator) {
	u := urlOf(c.Endpoint, "http", "https")
	custom := c.Endpoint != tracingAuto && c.Endpoint != tracingOff
	if custom && (u == nil || u.User != nil) {
		v.wrong("tracing.endpoint", "...", "must be auto, off or a URL such as http://127.0.0.1:4318; put credentials in OTEL_EXPORTER_OTLP_HEADERS")
	}
}

func (c PreflightConfig) validate(v *validator) {
	if (readiness.PreflightSchedule{At: c.At}).WithDefaults().Validate() != nil {
		v.wrong("preflight.at", c.At, `is not a time of day; use a value such as "07:00"`)
	}
	if (readiness.PreflightSchedule{TimeZone: c.TimeZone}).WithDefaults().Validate() != nil {
		v.wrong("preflight.timeZone", c.TimeZone, "is not a time zone; use a name such as Europe/Berlin")
	}
	between(v, "preflight.days", c.Days, 1, readiness.MaxPreflightDays)
}

func (c ContactsConfig) validate(v *validator) {
	if _, err := address.ParseCountry(c.Country); c.Country != "" && err != nil {
		_, reason, _ := strings.Cut(err.Error(), `" `)
		v.wrong("contacts.country", c.Country, reason)
	}
}

type validator struct{ problems []*ValueError }

func (v *validator) wrong(key string, value any, reason string) {
	shown := fmt.Sprint(value)
	if text, ok := value.(string); ok {
		shown = strconv.Quote(text)
	}
	v.problems = append(v.problems, &ValueError{key, shown, reason})
}

func (v *validator) oneOf(key, value string, allowed ...string) {
	if !slices.Contains(allowed, value) {
		v.wrong(key, value, "is not allowed; use one of "+strings.Join(allowed, ", "))
	}
}

// between rejects a value outside the inclusive range from least to most.
func between[T int | time.Duration](v *validator, key string, value, least, most T) {
	if value < least || value > most {
		v.wrong(key, value, fmt.Sprintf("must be between %v and %v", least, most))
	}
}

// inRange is like between, for the range in a setting's tag. It also accepts the default, which may stand for "automatic".
func (v *validator) inRange(key string, f reflect.StructField, value reflect.Value) {
	from, to, limited := strings.Cut(f.Tag.Get("range"), "..")
	if usual := f.Tag.Get("default"); !limited || usual != "" && value.Equal(tagValue(f, usual)) {
		return
	}
	if least, most := tagValue(f, from), tagValue(f, to); value.Int() < least.Int() || value.Int() > most.Int() {
		v.wrong(key, value.Interface(), fmt.Sprintf("must be between %v and %v", least, most))
	}
}

func (v *validator) networks(key string, all []string, example string) {
	for _, n := range all {
		if _, err := netip.ParsePrefix(n); err != nil {
			v.wrong(key, n, "must be a network in CIDR notation, such as "+example)
		}
	}
}

// urlOf returns nil unless text is a URL with a host and one of the schemes.
func urlOf(text string, schemes ...string) *url.URL {
	if u, err := url.Parse(text); err == nil && u.Host != "" && slices.Contains(schemes, u.Scheme) {
		return u
	}
	return nil
}

// withoutLogin hides the passwords in text, even if it cannot be parsed as a URL.
func withoutLogin(text string) string {
	if at := strings.LastIndexByte(text, '@'); at >= 0 {
		return "..." + text[at:]
	}
	return text
}

// placeholder rejects a secret or a URL that contains a placeholder. That error replaces the key's other errors,
// which would only distract from the cause.
func (v *validator) placeholder(key string, f reflect.StructField, value reflect.Value) {
	found := false
	switch setting := value.Interface().(type) {
	case event.Secret:
		found = placeholder.In(setting.Reveal())
	case Credential:
		found = placeholder.In(string(setting))
	case []event.Secret:
		found = slices.ContainsFunc(setting, func(s event.Secret) bool { return placeholder.In(s.Reveal()) })
	case string: // a URL can contain a password or a token
		isURL := strings.Contains(setting, "://") || f.Name == "URL" || strings.HasSuffix(f.Name, "DSN")
		found = isURL && placeholder.In(setting)
	}
	if found {
		v.problems = slices.DeleteFunc(v.problems, func(e *ValueError) bool { return e.Key == key })
		v.wrong(key, event.SecretOf(""), placeholder.Reason+"; put the real value in the environment variable "+envName(key))
	}
}

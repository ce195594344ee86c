package node

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/edge/input"
)

// defaultConfigFile is read if it exists and no other file is specified.
const defaultConfigFile = "wedsync.yaml"

// ConfigError is a single configuration error with its location.
type ConfigError struct {
	Where string // "wedsync.yaml:12", "WEDSYNC_HTTP_ADDR", "--addr"; "" for a default
	Err   error
}

func (e *ConfigError) Error() string {
	if e.Where == "" {
		return e.Err.Error()
	}
	return e.Where + ": " + e.Err.Error()
}

func (e *ConfigError) Unwrap() error { return e.Err }

// Flag is a key's value from the command line.
type Flag struct {
	Key, Value string
	Name       string // the flag's name for error messages, such as --addr
}

// ReadConfig builds a configuration from the defaults, the file at path, the environment and the flags. Each
// source overrides the ones before it. If path is empty, ReadConfig uses wedsync.yaml if that file exists. It
// reports all invalid settings together, as joined [*ConfigError] values.
func ReadConfig(path string, environ []string, flags []Flag) (Config, error) {
	c := Config{}.WithDefaults()
	c.WS.TokenKeys = []event.Secret{} // callers have always received an empty list rather than nil
	l := &loader{settings: c.byKey(), where: map[string]string{}}
	if err := l.file(path); err != nil {
		return Config{}, err
	}
	l.environment(environ)
	for _, f := range flags {
		l.set(f.Key, f.Value, f.Name)
	}
	if err := errors.Join(l.problems...); err != nil {
		return Config{}, err
	}
	if err := c.expandHome(); err != nil {
		l.fail("", err)
	}
	c.foldKeywords()
	c.Cluster = c.Cluster.withDefaultBind() // the defaults were applied before the cluster settings were read
	for _, p := range c.Validate() {
		l.fail(l.where[p.Key], p)
	}
	return c, errors.Join(l.problems...)
}

// expandHome replaces a leading "~" in path settings with the user's home directory, as a shell does.
func (c *Config) expandHome() error {
	for _, path := range []*string{&c.Data, &c.ClickHouse.Library, &c.Secrets.MasterKeyFile, &c.Log.Credentials, &c.Log.TLS.CA, &c.Log.TLS.Cert, &c.Log.TLS.Key} {
		if *path != "~" && !strings.HasPrefix(*path, "~/") {
			continue
		}
		home, err := os.UserHomeDir()
		if err != nil {
			return fmt.Errorf("%s: %w; use an absolute path", *path, err)
		}
		*path = filepath.Join(home, (*path)[1:])
	}
	return nil
}

// foldKeywords converts keywords, such as INFO, to lower case. Other values stay as they were typed.
func (c *Config) foldKeywords() {
	fold := func(value *string, keywords ...string) {
		if lower := strings.ToLower(*value); slices.Contains(keywords, lower) {
			*value = lower
		}
	}
	fold(&c.Logging.Level, logLevels...)
	fold(&c.Logging.Format, logFormats...)
	fold(&c.ClickHouse.DSN, recording.Auto, recording.Embedded, ClickHouseOff)
	fold(&c.Tracing.Endpoint, tracingAuto, tracingOff)
	for i := range c.Cluster.Roles {
		fold(&c.Cluster.Roles[i], roleNames...)
	}
}

// loader writes the values of each source into a configuration, and collects the errors.
type loader struct {
	settings map[string]reflect.Value // see Config.byKey
	where    map[string]string        // the location that last set each key
	problems []error
}

// fail records an error at a location.
func (l *loader) fail(where string, err error) {
	l.problems = append(l.problems, &ConfigError{where, err})
}

// set converts a value and stores it, or records an error. A nil value keeps the current one.
func (l *loader) set(key string, value any, where string) {
	if retiredSettings[key] != "" {
		if err := checkRetired(key, value); err != nil {
			l.fail(where, err)
		}
		return
	}
	setting, ok := l.settings[key]
	if !ok {
		l.fail(where, unknownKey(key))
		return
	}
	if value == nil {
		return
	}
	v, err := convert(setting.Type(), value)
	if err != nil {
		l.fail(where, &ValueError{key, show(setting.Type(), value), err.Error()})
		return
	}
	setting.Set(reflect.ValueOf(v))
	l.where[key] = where
}

// show formats a value for an error message. It hides secrets.
func show(t reflect.Type, value any) string {
	if t == reflect.TypeFor[event.Secret]() || t == reflect.TypeFor[[]event.Secret]() || t == reflect.TypeFor[Credential]() {
		return fmt.Sprint(event.SecretOf(""))
	}
	if text, ok := scalarText(value); ok {
		return strconv.Quote(text)
	}
	return "the value"
}

func (l *loader) file(path string) error {
	named := path != ""
	if !named {
		if _, err := os.Stat("wedsync.yml"); err == nil {
			return &ConfigError{"wedsync.yml", errors.New("rename it to wedsync.yaml, or pass --config wedsync.yml")}
		}
		path = defaultConfigFile
	}
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) && !named {
		return nil
	}
	if err != nil {
		return fmt.Errorf("configuration file: %w", err)
	}
	docs, err := input.Nodes(text)
	if wrong, ok := errors.AsType[*input.Error](err); ok {
		return &ConfigError{fmt.Sprintf("%s:%d", path, wrong.Line), errors.New(wrong.Reason)}
	}
	if len(docs) > 1 {
		return &ConfigError{fmt.Sprintf("%s:%d", path, docs[1].Line), errors.New("a second YAML document starts here, but only one is allowed; remove the --- line above")}
	}
	for _, doc := range docs {
		l.section(path, "", doc, map[string]bool{})
	}
	return nil
}

// section reads a YAML mapping; prefix is its key with a dot, or "".
func (l *loader) section(path, prefix string, node *yaml.Node, seen map[string]bool) {
	if node.Kind != yaml.MappingNode {
		if !input.IsNull(node) {
			name := cmp.Or(strings.TrimSuffix(prefix, "."), "the file")
			l.fail(fmt.Sprintf("%s:%d", path, node.Line), fmt.Errorf("%s must be a section with indented keys", name))
		}
		return
	}
	for pair := range slices.Chunk(node.Content, 2) {
		key, where := prefix+pair[0].Value, fmt.Sprintf("%s:%d", path, pair[0].Line)
		if seen[key] {
			l.fail(where, fmt.Errorf("%s is set twice", key))
			continue
		}
		seen[key] = true
		switch {
		case l.isSection(key):
			l.section(path, key+".", pair[1], seen)
		case pair[1].Kind == yaml.SequenceNode && slices.ContainsFunc(pair[1].Content, input.IsNull):
			l.fail(where, fmt.Errorf("%s has an item without a value; add one or remove the item", key))
		default:
			l.set(key, asTyped(pair[1]), where)
		}
	}
}

// asTyped returns a value as it was typed: a string, a list of strings, or nil if it is empty. It returns other
// nodes unchanged.
func asTyped(n *yaml.Node) any {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	switch {
	case input.IsNull(n):
		return nil
	case n.Kind == yaml.ScalarNode:
		return n.Value
	case n.Kind == yaml.SequenceNode:
		items := make([]any, len(n.Content))
		for i, item := range n.Content {
			if items[i] = item; item.Kind == yaml.ScalarNode {
				items[i] = item.Value
			}
		}
		return items
	}
	return n
}

func (l *loader) isSection(key string) bool {
	for k := range l.settings {
		if strings.HasPrefix(k, key+".") {
			return true
		}
	}
	return false
}

// Variables maps each environment variable that ReadConfig reads to the key that it sets.
func Variables() map[string]string {
	byName := map[string]string{}
	for key := range configKeys() {
		byName[envName(key)] = key
	}
	return byName
}

// environment applies the non-empty WEDSYNC_ variables. It refuses those that nothing reads.
func (l *loader) environment(environ []string) {
	byName := Variables()
	for key := range retiredSettings {
		byName[envName(key)] = key
	}
	for _, variable := range environ {
		switch name, value, _ := strings.Cut(variable, "="); {
		case value == "", !strings.HasPrefix(name, "WEDSYNC_"):
		case byName[name] != "":
			l.set(byName[name], value, name)
		case !otherVariable.MatchString(name) && !serviceLink.MatchString(variable):
			l.fail(name, unknownVariable(name, slices.Sorted(maps.Keys(byName))))
		}
	}
}

var (
	// otherVariable matches the variables of the commands, the client libraries, the example and the tests.
	otherVariable = regexp.MustCompile(`^WEDSYNC_(CONFIG|CHDB|ADDR|KEY|TOKEN|URL|BINARY|TOKEN_KEY|WEBHOOK_SECRET|SHOTS|(TEST|E2E|BENCH|CHAOS)_\w+)$`)
	// serviceLink matches NAME=value for the variables that Kubernetes sets for a service whose name begins with wedsync.
	serviceLink = regexp.MustCompile(`^\w+_(SERVICE_(HOST|PORT\w*)=|PORT=(tcp|udp|sctp)://|PORT_\d+_\w+=)`)
)

func unknownVariable(name string, known []string) error {
	if similar := input.Nearest(name, known); similar != "" {
		return fmt.Errorf("unknown variable; did you mean %s?", similar)
	}
	return errors.New(`unknown variable; unset it, or see "wedsync config example" for the settings`)
}

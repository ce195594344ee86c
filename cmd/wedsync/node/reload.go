package node

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
)

// Reload applies the log level and alert settings of cfg to the running node. It logs the keys of any other
// changed settings, which take effect only after a restart.
func (n *Node) Reload(cfg Config) {
	cfg = cfg.WithDefaults()
	cfg.Node.Name = cmp.Or(cfg.Node.Name, n.cfg.Node.Name)
	var waiting []string
	n.level.set(cfg.Logging.Level)
	n.watch.Change(cfg.Alerts.Every, cfg.Alerts.TellAfter, cfg.Alerts.ResolveAfter)
	n.alerts.Change(cfg.Alerts.Every, cfg.Alerts.ResolveAfter, uint64(cfg.Alerts.MinFailures)) // #nosec G115 -- at least 1, by Validate
	before, after := n.cfg.byKey(), cfg.byKey()
	for _, key := range slices.Sorted(maps.Keys(before)) {
		if key != "logging.level" && !strings.HasPrefix(key, "alerts.") && !sameSetting(before[key].Interface(), after[key].Interface()) {
			waiting = append(waiting, key)
		}
	}
	n.log.Info().Strs("wait_for_restart", waiting).Msg("configuration reloaded")
}

// sameSetting compares two values of a setting. A secret holds a function, so reflect.DeepEqual cannot compare it.
func sameSetting(a, b any) bool {
	switch a := a.(type) {
	case event.Secret:
		other, _ := b.(event.Secret)
		return a.Reveal() == other.Reveal()
	case []event.Secret:
		other, _ := b.([]event.Secret)
		return slices.EqualFunc(a, other, func(x, y event.Secret) bool { return x.Reveal() == y.Reveal() })
	}
	return reflect.DeepEqual(a, b)
}

// level is the node's minimum log level, which can change while the node runs.
type level struct{ least atomic.Int32 }

func (l *level) set(name string) {
	least, err := zerolog.ParseLevel(name)
	if err != nil { // Validate has already rejected unknown levels
		least = zerolog.InfoLevel
	}
	l.least.Store(int32(least))
}

// Sample implements zerolog.Sampler. It drops messages below the level before they are built.
func (l *level) Sample(of zerolog.Level) bool { return int32(of) >= l.least.Load() }

// Run implements zerolog.Hook. It enforces the level for components that replace the sampler.
func (l *level) Run(e *zerolog.Event, of zerolog.Level, _ string) {
	if !l.Sample(of) {
		e.Discard()
	}
}

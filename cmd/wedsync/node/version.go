package node

import (
	"regexp"
	"runtime/debug"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// source is the release that this source tree belongs to. deploy/package/release.sh reads it too. Increase it
// before the next release.
const source = "v1.9.0"

// Version identifies a build of wedsync.
type Version struct {
	Version  string `json:"version"` // ends in "+dev" if the build is from an untagged commit
	Revision string `json:"revision,omitempty"`
	Time     string `json:"time,omitempty"` // commit time of the revision
	Modified bool   `json:"modified,omitempty"`
	Go       string `json:"go"`
}

// Release builds set these variables with -ldflags -X, because the go command has no version information there.
var release, revision, committed string

// ReadVersion returns the version that the go command or the release build embedded in the binary.
func ReadVersion() Version {
	info, ok := debug.ReadBuildInfo()
	switch {
	case release != "":
		return Version{Version: release, Revision: revision, Time: committed, Go: info.GoVersion}
	case !ok:
		return Version{Version: "unknown"}
	}
	return versionOf(info)
}

// untagged matches the commit time and hash prefix in a pseudo-version (go.dev/ref/mod#pseudo-versions).
var untagged = regexp.MustCompile(`[-.](\d{14})-([0-9a-f]{12})(\+dirty)?$`)

func versionOf(info *debug.BuildInfo) Version {
	self := &info.Main
	for _, m := range info.Deps { // wedsync is a dependency when another program embeds a node
		if m.Path == "github.com/wedsync/wedsync" {
			self = m
		}
	}
	v := Version{Version: self.Version, Go: info.GoVersion}
	if commit := untagged.FindStringSubmatch(v.Version); commit != nil {
		at, _ := time.Parse("20060102150405", commit[1])
		v.Version, v.Revision, v.Time, v.Modified = "", commit[2], at.Format(time.RFC3339), commit[3] != ""
	}
	if v.Version == "" || v.Version == "(devel)" {
		v.Version = source + "+dev"
	}
	if self != &info.Main {
		return v
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Revision = s.Value
		case "vcs.time":
			v.Time = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	return v
}

func (v Version) String() string {
	text := "wedsync " + v.Version
	if v.Revision != "" {
		text += " " + v.Revision[:min(12, len(v.Revision))]
		if v.Modified {
			text += "+changes"
		}
	}
	if v.Time != "" {
		text += " " + v.Time
	}
	return text + " " + v.Go
}

// metric returns a gauge whose labels describe the build.
func (v Version) metric() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_build_info", Help: "Always 1. The labels identify the build that the node runs.",
		ConstLabels: prometheus.Labels{"version": v.Version, "revision": v.Revision, "time": v.Time, "go": v.Go},
	}, func() float64 { return 1 })
}

package node

import (
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cluster/job"
)

// Unexported names that the external tests use.
var (
	ConfigKeys      = configKeys
	GenerateShared  = generateShared
	KeyMakers       = keyMakers
	LinkPrefix      = linkPrefix
	NameFrom        = nameFrom
	NewSpanExporter = newSpanExporter
	OpenKeyring     = openKeyring
	OtelConfigured  = otelConfigured
	ParseSize       = parseSize
	SpaceTrouble    = spaceTrouble
	VersionOf       = versionOf
	WithUnfitNodes  = withUnfitNodes
)

const (
	ClusterKeysFile = clusterKeysFile
	OTLPGRPC        = otlpGRPC
	OTLPHTTP        = otlpHTTP
	Source          = source
	TracingAuto     = tracingAuto
)

// Keep exposes keep to the external tests.
func (k sharedKeys) Keep(dir string, differs func(string)) error { return k.keep(dir, differs) }

// VendorNetwork is the node's way to the vendors.
type VendorNetwork = vendorNetwork

// WrapNetwork replaces the node's way to the vendors.
func (c *Config) WrapNetwork(wrap func(VendorNetwork) VendorNetwork) { c.wrapNetwork = wrap }

// SetJobs configures the supervisor of jobs.
func (c *Config) SetJobs(jobs job.Config) { c.jobs = jobs }

// Books returns the node's analytics, or nil while they are not ready.
func (n *Node) Books() *recording.Books { return n.records.Books() }

// PrepareRestart does what the node does before it ends with ErrRestart.
func (n *Node) PrepareRestart() { n.prepareRestart() }

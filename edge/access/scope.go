package access

import (
	"fmt"
	"slices"
	"strings"
)

// Scope is one thing that a key may do.
type Scope string

// The scopes.
const (
	Admin             Scope = "admin"
	ChannelsPublish   Scope = "channels:publish"
	ChannelsRead      Scope = "channels:read"
	IntegrationsRead  Scope = "integrations:read"
	IntegrationsWrite Scope = "integrations:write"
	SecretsWrite      Scope = "secrets:write"
	MappingsRead      Scope = "mappings:read"
	MappingsWrite     Scope = "mappings:write"
	DeliveriesRead    Scope = "deliveries:read"
	DeadRead          Scope = "dead-letters:read"
	DeadReplay        Scope = "dead-letters:replay"
	AuditRead         Scope = "audit:read"
	KeysRead          Scope = "keys:read"
	KeysWrite         Scope = "keys:write"
	StatusRead        Scope = "status:read"
	WeddingsErase     Scope = "weddings:erase"
	ProfilesSync      Scope = "profiles:sync"
	ClusterWrite      Scope = "cluster:write"
	WeddingsExport    Scope = "weddings:export"
	PortalsWrite      Scope = "portals:write"
)

// ScopeKind is one line of the table of scopes.
type ScopeKind struct {
	Scope   Scope
	Allows  string
	Unbound bool // it is about all owners: a key that is bound to one cannot have it
}

// Scopes returns the table.
func Scopes() []ScopeKind { return slices.Clone(table) }

// table is never written to. A scope's place in it is its bit in a set.
var table = []ScopeKind{
	{Admin, "do everything", true},
	{ChannelsPublish, "publish events", false},
	{ChannelsRead, "read channel history", false},
	{IntegrationsRead, "view integrations and their health", false},
	{IntegrationsWrite, "create, change, delete, pause and resume integrations", false},
	{SecretsWrite, "set integration secrets", false},
	{MappingsRead, "view mappings", false},
	{MappingsWrite, "create, change and delete mappings", false},
	{DeliveriesRead, "view deliveries and statistics", false},
	{DeadRead, "view dead letters, including request bodies", false},
	{DeadReplay, "replay and discard dead letters", false},
	{AuditRead, "read the audit log", false},
	{KeysRead, "view API keys, but not their secret values", false},
	{KeysWrite, "create and revoke API keys with the same or less access", false},
	{StatusRead, "view the status of nodes and the log", true},
	{WeddingsErase, "erase a couple's personal data", true},
	{ProfilesSync, "sync client profiles to vendors and view the progress", false},
	{ClusterWrite, "drain and remove nodes, and rotate cluster keys", true},
	{WeddingsExport, "export all stored data about a couple or a person", true},
	{PortalsWrite, "create portal links for suppliers and couples, and end their sessions", false},
}

// set is a set of scopes.
type set uint32

// setOf leaves out what this release does not know: that allows nothing.
func setOf(scopes ...Scope) set {
	var s set
	for _, scope := range scopes {
		s |= bit(scope)
	}
	return s
}

// bit is the scope's, 0 where it is none.
func bit(scope Scope) set {
	for i := range table {
		if table[i].Scope == scope {
			return 1 << i
		}
	}
	return 0
}

// has reports whether the scope is in the set; Admin is every scope.
func (s set) has(scope Scope) bool { return s&(bit(scope)|bit(Admin)) != 0 }

// whole are the scopes that reach what is on every channel.
var whole = setOf(Admin, WeddingsErase, WeddingsExport)

// ofSome is what remains of the scopes to who reaches some channels only.
func (s set) ofSome() set {
	if s.has(Admin) {
		s = 1<<len(table) - 1
	}
	return s &^ whole
}

// checkScopes returns what is wrong with the scopes of a key that is to be made: one that is bound to an owner, or
// reaches some channels only, cannot have all.
func checkScopes(scopes []Scope, bound, some bool) error {
	if len(scopes) == 0 {
		return fmt.Errorf("scopes: at least one is required; choose from %s", names())
	}
	for i, s := range scopes {
		at := slices.IndexFunc(table, func(k ScopeKind) bool { return k.Scope == s })
		switch {
		case at < 0:
			return fmt.Errorf("scopes[%d]: unknown scope %.40q; choose from %s", i, s, names())
		case slices.Contains(scopes[:i], s):
			return fmt.Errorf("scopes[%d]: %s is listed twice", i, s)
		case bound && table[at].Unbound:
			return fmt.Errorf("scopes[%d]: a key that is bound to an owner cannot have %s, which applies to all owners", i, s)
		case some && whole&bit(s) != 0:
			return fmt.Errorf("scopes[%d]: a key that is restricted to some channels cannot have %s, which applies to all channels", i, s)
		}
	}
	return nil
}

func names() string {
	all := make([]string, len(table))
	for i, k := range table {
		all[i] = string(k.Scope)
	}
	return strings.Join(all, ", ")
}

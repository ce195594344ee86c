package access

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Scope is a permission that an API key can have.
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
	WeddingsRead      Scope = "weddings:read"
	WeddingsWrite     Scope = "weddings:write"
	ContactsRead      Scope = "contacts:read"
	ContactsWrite     Scope = "contacts:write"
	PeopleWrite       Scope = "people:write"
	SettingsWrite     Scope = "settings:write"
)

// ScopeKind describes a scope.
type ScopeKind struct {
	Scope   Scope
	Allows  string
	Unbound bool // the scope applies to all owners, so a key bound to one owner cannot have it; but see agencyScopes
}

// Scopes returns a description of every scope.
func Scopes() []ScopeKind { return slices.Clone(table) }

// table is read-only. A scope's index is its bit in a set.
var table = []ScopeKind{
	{Admin, "do everything", true},
	{ChannelsPublish, "publish events", false},
	{ChannelsRead, "read channel history and weddings", false},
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
	{WeddingsRead, "view the facts and participants of weddings", false},
	{WeddingsWrite, "change the facts and participants of weddings", false},
	{ContactsRead, "view contacts and their addresses", false},
	{ContactsWrite, "create, change and remove contacts", false},
	{PeopleWrite, "view people, and invite, remove and sign in those with the same or less access", false},
	{SettingsWrite, "change the settings of the installation, or of the key's agency", false},
}

// set is a set of scopes.
type set uint32

// setOf returns the set of the given scopes. It ignores scopes that this release does not know.
func setOf(scopes ...Scope) set {
	var s set
	for _, scope := range scopes {
		s |= bit(scope)
	}
	return s
}

// bit returns the scope's bit, or 0 if the scope is unknown.
func bit(scope Scope) set {
	for i := range table {
		if table[i].Scope == scope {
			return 1 << i
		}
	}
	return 0
}

// has reports whether the set contains the scope. Admin implies every scope.
func (s set) has(scope Scope) bool { return s&(bit(scope)|bit(Admin)) != 0 }

// everyScope has all scopes in the table.
var everyScope = set(1)<<len(table) - 1

// allChannelScopes are the scopes that give access to data on every channel.
var allChannelScopes = setOf(Admin, WeddingsErase, WeddingsExport)

// agencyScopes are the unbound scopes that an agency's key can have, because their operations keep to the agency's data.
var agencyScopes = setOf(WeddingsErase, WeddingsExport)

func isAgencyScope(s Scope) bool { return agencyScopes.has(s) }

func isAgency(owner map[string]string) bool { return len(owner) == 1 && owner[event.AgencyVar] != "" }

// suits reports whether a key with an owner, which may be empty, can have the scope.
func (k ScopeKind) suits(owner map[string]string) bool {
	forAgency := isAgency(owner) && isAgencyScope(k.Scope)
	return !k.Unbound || len(owner) == 0 || forAgency
}

// forSomeChannels returns the scopes that remain for a caller that is restricted to some channels.
func (s set) forSomeChannels() set {
	if s.has(Admin) {
		s = everyScope
	}
	return s &^ allChannelScopes
}

// checkScopes validates the scopes of a new key. Some scopes are not allowed if the key is bound to an owner
// or restricted to some channels (some).
func checkScopes(scopes []Scope, owner map[string]string, some bool) error {
	if len(scopes) == 0 {
		return fmt.Errorf("scopes: at least one is required; choose from %s", everyScope.names())
	}
	for i, s := range scopes {
		at := slices.IndexFunc(table, func(k ScopeKind) bool { return k.Scope == s })
		switch {
		case at < 0:
			return fmt.Errorf("scopes[%d]: unknown scope %.40q; choose from %s", i, s, everyScope.names())
		case slices.Contains(scopes[:i], s):
			return fmt.Errorf("scopes[%d]: %s is listed twice", i, s)
		case !table[at].suits(owner):
			return fmt.Errorf("scopes[%d]: a key that is bound to an owner cannot have %s, which applies to all owners", i, s)
		case some && allChannelScopes&bit(s) != 0:
			return fmt.Errorf("scopes[%d]: a key that is restricted to some channels cannot have %s, which applies to all channels", i, s)
		}
	}
	return nil
}

// names returns the scopes in the set as a comma-separated list.
func (s set) names() string {
	var all []string
	for i, k := range table {
		if s&(1<<i) != 0 {
			all = append(all, string(k.Scope))
		}
	}
	return strings.Join(all, ", ")
}

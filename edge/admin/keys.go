package admin

import (
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

const keysPath = "/admin/keys"

func (a *Admin) routeKeys(s *site) {
	s.page(page{path: keysPath, name: "Keys", icon: "key", group: operationsGroup, scope: access.KeysRead, show: a.keys})
	s.act(keysPath+"/create", a.createKey)
	s.act(keysPath+"/{id}/revoke", func(v *visit) (templ.Component, error) {
		return done("Key revoked. It no longer works on any node."), v.RevokeKey(v.Context(), v.PathValue("id"))
	})
}

func (a *Admin) keys(v *visit) (screen, error) {
	all, err := v.Keys(v.Context())
	if err != nil {
		return screen{}, err
	}
	all = slices.DeleteFunc(all, func(k access.Key) bool { return k.Email != "" }) // people have their own page
	slices.SortFunc(all, func(a, b access.Key) int { return strings.Compare(a.Name, b.Name) })
	return screen{title: "Keys", body: keysBody(v, all), live: []part{{"keys", keysTable(v, all)}}}, nil
}

// scopeGroup is a heading in the list of permissions.
type scopeGroup struct {
	name   string
	scopes []access.ScopeKind
}

// scopeGroups returns the scopes that the visitor can grant, by topic.
func (v *visit) scopeGroups() []scopeGroup {
	groups := []scopeGroup{{name: "Weddings and events"}, {name: "Integrations and mappings"}, {name: "Deliveries"}, {name: "Administration"}}
	for _, k := range access.Scopes() {
		g := &groups[3]
		switch topic, _, _ := strings.Cut(string(k.Scope), ":"); topic {
		case "weddings", "channels", "portals":
			g = &groups[0]
		case "integrations", "secrets", "mappings", "profiles":
			g = &groups[1]
		case "deliveries", "dead-letters":
			g = &groups[2]
		}
		if v.may(k.Scope) {
			g.scopes = append(g.scopes, k)
		}
	}
	return slices.DeleteFunc(groups, func(g scopeGroup) bool { return len(g.scopes) == 0 })
}

// createKey creates a key from the form and shows its secret once.
func (a *Admin) createKey(v *visit) (templ.Component, error) {
	k := access.Key{Name: strings.TrimSpace(v.PostFormValue("name")), Channels: listOf(v.PostFormValue("channels"))}
	if k.Name == "" || strings.ContainsAny(k.Name, " \t") {
		return nil, wrongField(problem.KeySpecInvalid, "name", "enter a name without spaces, such as alice")
	}
	for _, s := range v.PostForm["scope"] {
		k.Scopes = append(k.Scopes, access.Scope(s))
	}
	if len(k.Scopes) == 0 {
		return nil, wrongField(problem.KeySpecInvalid, "scope", "choose at least one permission")
	}
	var err error
	if k.Owner, err = readOwner(v.PostFormValue("owner")); err != nil {
		return nil, err
	}
	if days, err := event.ParseSpan(v.PostFormValue("lasts")); err == nil {
		k.ExpiresAt = v.now().Add(days).UTC().Truncate(time.Second)
	}
	made, text, err := v.CreateKey(v.Context(), k)
	return newKey(made.Name, text), err
}

package admin

import (
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

const keysPath = "/admin/keys"

func (a *Admin) routeKeys(s *site) {
	s.page(page{path: keysPath, name: "Keys", icon: "key", scope: access.KeysRead, show: a.keys})
	s.act(keysPath+"/create", a.createKey)
	s.act(keysPath+"/{id}/revoke", func(v *visit) (templ.Component, error) {
		if err := v.RevokeKey(v.Context(), v.PathValue("id")); err != nil {
			return nil, err
		}
		return done("Key revoked. It no longer works on any node."), nil
	})
}

func (a *Admin) keys(v *visit) (screen, error) {
	all, err := v.Keys(v.Context())
	if err != nil {
		return screen{}, err
	}
	slices.SortFunc(all, func(a, b access.Key) int { return strings.Compare(a.Name, b.Name) })
	return screen{title: "Keys", body: keysBody(v, all), live: []part{{"keys", keysTable(v, all)}}}, nil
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
	if days, err := time.ParseDuration(v.PostFormValue("lasts")); err == nil {
		k.ExpiresAt = v.now().Add(days).UTC().Truncate(time.Second)
	}
	made, text, err := v.CreateKey(v.Context(), k)
	if err != nil {
		return nil, err
	}
	return newKey(made.Name, text), nil
}

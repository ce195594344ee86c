package registry

import (
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/event"
)

// sparingCopy returns the values without a refresh token that would overwrite the renewed tokens in the secret. If 1.6 has renewed
// them, only the secret's previous value is known to be used.
func (g *grantStore) sparingCopy(id string, secrets event.Secrets, values map[string]event.Secret) map[string]event.Secret {
	record, _, _ := g.get(id) // an unreadable record replaces nothing
	value := values[grant.SecretName]
	isRenewed := len(strings.Fields(secrets.Current(grant.SecretName).Reveal())) > 1
	if isRenewed && (record.Replaces(value) || slices.ContainsFunc(secrets[grant.SecretName], value.Equal)) {
		values = maps.Clone(values)
		delete(values, grant.SecretName)
	}
	return values
}

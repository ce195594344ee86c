package registry

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/event"
)

// copyToSecret stores a grant.LegacyCopy for nodes of 1.6, unless a user has entered another value meanwhile.
func (n *renewal) copyToSecret(value event.Secret) {
	if value.Reveal() == "" {
		return
	}
	ctx, cancel := context.WithTimeout(n.r.open, renewTimeout)
	defer cancel()
	err := n.r.Secrets.change(ctx, n.account, func(_ *Entry, secrets event.Secrets) error {
		if current := secrets.Current(grant.SecretName); current.Equal(n.current()) || grant.IsLegacyCopy(current) {
			secrets[grant.SecretName] = []event.Secret{value}
		}
		return nil
	})
	if err != nil {
		n.r.log.Warn().Err(err).Str("integration", n.account).Msg("cannot store the renewed tokens for earlier releases")
	}
}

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

package registry

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// The digests of a secret's former values are sealed with the secrets, so that an outdated file or form cannot bring one back. They
// are one value under retiredPrefix and the secret's name, which every release preserves.

const (
	retiredPrefix = "retired:" // no secret's name has a colon
	maxRetired    = 8          // per secret, besides the first
)

func secretDigest(value event.Secret) string {
	sum := sha256.Sum256([]byte(value.Reveal()))
	return hex.EncodeToString(sum[:8])
}

func retiredDigests(secrets event.Secrets, name string) []string {
	return strings.Fields(secrets.Current(retiredPrefix + name).Reveal())
}

func isRetired(secrets event.Secrets, name string, value event.Secret) bool {
	return slices.Contains(retiredDigests(secrets, name), secretDigest(value))
}

// markRetired notes a former value of a secret. It never forgets the first, which is the likeliest to be in a file.
func markRetired(secrets event.Secrets, name string, value event.Secret) {
	if isRetired(secrets, name, value) {
		return
	}
	digests := append(retiredDigests(secrets, name), secretDigest(value))
	if len(digests) > 1+maxRetired {
		digests = slices.Delete(digests, 1, 2)
	}
	secrets[retiredPrefix+name] = []event.Secret{event.SecretOf(strings.Join(digests, " "))}
}

// withoutRetired returns the secrets without the digests of their former values.
func withoutRetired(secrets event.Secrets) event.Secrets {
	secrets = maps.Clone(secrets)
	maps.DeleteFunc(secrets, func(name string, _ []event.Secret) bool { return strings.HasPrefix(name, retiredPrefix) })
	return secrets
}

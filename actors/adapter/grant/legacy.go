package grant

import (
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// IsLegacyCopy reports whether a value of the secret is a copy of the Record's tokens, which release 1.7 has stored. It has the
// refresh token, the access token and its expiry. A plus sign before the expiry tells it from the tokens that 1.6 has renewed.
func IsLegacyCopy(s event.Secret) bool {
	parts := strings.Fields(s.Reveal())
	return len(parts) == 3 && strings.HasPrefix(parts[2], "+")
}

package grant

import (
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// LegacyCopy returns the tokens as a value of the secret, which is where releases up to 1.6 look for them. A plus sign before the
// expiry, which those releases accept but never write, marks the value as a copy of the Record.
func LegacyCopy(refresh string, access Token) event.Secret {
	return event.SecretOf(fmt.Sprintf("%s %s %+d", refresh, access.Value, access.Until.Unix()))
}

// IsLegacyCopy reports whether LegacyCopy has made a value.
func IsLegacyCopy(s event.Secret) bool {
	parts := strings.Fields(s.Reveal())
	return len(parts) == 3 && strings.HasPrefix(parts[2], "+")
}

package placeholder_test

import (
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/placeholder"
)

func TestIn(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"${KEY}", "${key}", "whsec_${KEY}", "${KEY:-none}", "${env:KEY}", "$KEY", "$KEY_2\n", "$(KEY)", "$smtp_password", "Bearer $TOKEN",
		"nats://app:$PASSWORD@log:4222", "nats://$TOKEN@log", "tcp://db?password=$PASSWORD&secure=1", "https://example.com/hooks/$PATH_TOKEN",
	} {
		if !placeholder.In(text) {
			t.Errorf("%q is a placeholder", text)
		}
	}
	for _, text := range []string{
		"", "$", "pa$$word", "$ecret", "$Tr0ub4dor", "abc$DEF", "$ABC!def", "a:$B/c", "x${y", "${}", "$2b$12$R9h/cIPz0gi.URNNX3kh2O",
		"nats://app:pa$SWORD@log", "nats://app:%24PASSWORD@log",
	} {
		if placeholder.In(text) {
			t.Errorf("%q is not a placeholder", text)
		}
	}
}

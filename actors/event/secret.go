package event

import "fmt"

const redacted = "[secret]"

// Secret is a string that is never printed. Formatting it, or encoding it as JSON or text, gives "[secret]".
//
// Methods alone cannot ensure that: fmt calls none for unexported fields or for %p and %w, a panic prints strings
// directly, and debug dumpers follow pointers by reflection. The value is therefore kept in a closure, for which
// all of these print only an address. Secrets cannot be compared with ==; use Equal.
type Secret struct{ open func() string }

// SecretOf returns a Secret that holds text.
func SecretOf(text string) Secret {
	if text == "" {
		return Secret{}
	}
	return Secret{func() string { return text }}
}

// Reveal returns the secret value.
func (s Secret) Reveal() string {
	if s.open == nil {
		return ""
	}
	return s.open()
}

// Equal reports whether two secrets have the same value. It does not run in constant time, so do not use it to
// check untrusted input.
func (s Secret) Equal(other Secret) bool { return s.Reveal() == other.Reveal() }

// Format writes "[secret]".
func (s Secret) Format(f fmt.State, _ rune) { _, _ = f.Write([]byte(redacted)) }

// MarshalText writes "[secret]".
func (s Secret) MarshalText() ([]byte, error) { return []byte(redacted), nil }

// UnmarshalText sets the secret to text.
func (s *Secret) UnmarshalText(text []byte) error {
	*s = SecretOf(string(text))
	return nil
}

// Secrets holds an integration's secrets, keyed by the adapter's field name. The first value of each name is the
// current one. The others predate a rotation and are still used to verify inbound requests.
type Secrets map[string][]Secret

// Current returns the current value of the named secret, or the zero Secret if there is none.
func (s Secrets) Current(name string) Secret {
	if v := s[name]; len(v) > 0 {
		return v[0]
	}
	return Secret{}
}

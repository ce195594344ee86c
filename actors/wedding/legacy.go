package wedding

import "slices"

// StoredAs restores the key of a stored wedding that a node of an earlier release has written without it.
func (w *Wedding) StoredAs(key string) {
	if keys := w.Keys(); keys[0] != key {
		w.Stored = append([]string{key}, slices.DeleteFunc(keys[1:], func(other string) bool { return other == key })...)
	}
}

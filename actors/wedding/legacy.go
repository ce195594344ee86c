package wedding

import "slices"

// Convert brings a wedding that an earlier release has stored under a key into today's form, and reports whether that has changed it.
// Release 1.7 has stored every chat as a record system.
func (w *Wedding) Convert(key string, isChat func(integration string) bool) (changed bool) {
	steps := []bool{w.restoreKey(key), w.Book().AdoptComments(), w.adoptNotifying(), w.AdoptChats(isChat)}
	return slices.Contains(steps, true)
}

// restoreKey gives a wedding back the key that a node of an earlier release has dropped, and reports whether it was missing.
func (w *Wedding) restoreKey(key string) bool {
	keys := w.Keys()
	if keys[0] == key {
		return false
	}
	w.Stored = append([]string{key}, slices.DeleteFunc(keys[1:], func(other string) bool { return other == key })...)
	return true
}

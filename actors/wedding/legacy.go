package wedding

import "slices"

// AdoptComments adds a remark for each comment that release 1.2 has stored only with its answer, where the next change would hide it, and
// reports whether there was one. It notifies nobody. The same stored wedding always gets the same remarks, so readers need not store
// them.
func (w *Wedding) AdoptComments() (adopted bool) { return w.Book().AdoptComments() }

// HasOldComments reports whether AdoptComments may have changed the stored wedding.
func (w *Wedding) HasOldComments() bool { return w.Book().HasOldComments() }

// StoredAs restores the key of a stored wedding that a node of an earlier release has written without it.
func (w *Wedding) StoredAs(key string) {
	if keys := w.Keys(); keys[0] != key {
		w.Stored = append([]string{key}, slices.DeleteFunc(keys[1:], func(other string) bool { return other == key })...)
	}
}

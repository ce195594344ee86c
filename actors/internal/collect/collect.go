// Package collect has the operations on slices and maps that the packages slices and maps lack.
package collect

import "slices"

// First returns the first item that is wanted, or the zero value.
func First[T any](all []T, wanted func(T) bool) (item T) {
	if at := slices.IndexFunc(all, wanted); at >= 0 {
		item = all[at]
	}
	return item
}

// Filter returns the wanted items in a new slice, which is nil if there are none.
func Filter[T any](all []T, wanted func(T) bool) (some []T) {
	for _, item := range all {
		if wanted(item) {
			some = append(some, item)
		}
	}
	return some
}

// Map returns the result of convert for each item. It returns nil if there are none.
func Map[T, U any](all []T, convert func(T) U) []U {
	results := slices.Grow([]U(nil), len(all))
	for _, item := range all {
		results = append(results, convert(item))
	}
	return results
}

// AppendNew appends the items that are not in the slice yet.
func AppendNew[T comparable](all []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(all, item) {
			all = append(all, item)
		}
	}
	return all
}

// Put sets a key of a map, and creates the map if it is nil.
func Put[M ~map[K]V, K comparable, V any](m *M, key K, value V) {
	if *m == nil {
		*m = M{}
	}
	(*m)[key] = value
}

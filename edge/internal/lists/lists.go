// Package lists converts slices.
package lists

// Map returns the result of convert for each item. The result is never nil, so it is encoded as a JSON array.
func Map[T, U any](items []T, convert func(T) U) []U {
	all := make([]U, len(items))
	for i, item := range items {
		all[i] = convert(item)
	}
	return all
}

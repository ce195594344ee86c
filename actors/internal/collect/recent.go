package collect

// Recent is a map that forgets old entries. It has two generations: Put writes to the newer one, and Rotate drops the older one.
// The zero value is empty. It is not safe for concurrent use.
type Recent[K comparable, V any] struct{ newer, older map[K]V }

// Get returns a key's value, or the zero value.
func (r *Recent[K, V]) Get(key K) V {
	if value, ok := r.newer[key]; ok {
		return value
	}
	return r.older[key]
}

// Put sets a key's value until the second rotation from now.
func (r *Recent[K, V]) Put(key K, value V) { Put(&r.newer, key, value) }

// Rotate forgets the keys that have not been set since the previous rotation.
func (r *Recent[K, V]) Rotate() { r.newer, r.older = nil, r.newer }

// RotateAt rotates if at least size keys have been set since the previous rotation.
func (r *Recent[K, V]) RotateAt(size int) {
	if len(r.newer) >= size {
		r.Rotate()
	}
}

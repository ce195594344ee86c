package stream

// Value is an entry in a key-value bucket.
type Value struct {
	Key      string
	Data     []byte
	Revision uint64 // increases with every change in the bucket
}

// Change is an update reported by a bucket watch.
type Change struct {
	Value
	Deleted bool // if true, Data is empty
}

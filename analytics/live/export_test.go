package live

// Decode decodes latencies and encodes them again.
func Decode(l Latencies) (Latencies, error) {
	var h histogram
	err := h.add(l)
	return h.pack(), err
}

// Bytes returns the memory used by the pages of past minutes.
func (b *Book) Bytes() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.bytes
}

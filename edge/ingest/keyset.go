package ingest

import "bytes"

// linearSearchKeys is the number of keys up to which duplicates are found by linear search.
const linearSearchKeys = 16

// names is the set of keys in the object being scanned. It detects duplicates.
type names struct {
	s    *scanner
	from int
	many map[string]struct{} // used once there are more than linearSearchKeys
}

func newNames(s *scanner) names { return names{s: s, from: len(s.names)} }

func (n *names) add(key []byte) bool {
	if n.many != nil {
		_, dup := n.many[string(key)]
		n.many[string(key)] = struct{}{}
		return !dup
	}
	open := n.s.names[n.from:]
	for _, have := range open {
		if bytes.Equal(have, key) {
			return false
		}
	}
	n.s.names = append(n.s.names, key)
	if len(open) == linearSearchKeys {
		n.many = make(map[string]struct{}, 4*linearSearchKeys)
		for _, k := range n.s.names[n.from:] {
			n.many[string(k)] = struct{}{}
		}
	}
	return true
}

func (n *names) close() { n.s.names = n.s.names[:n.from] }

package delivery

// chain is a doubly linked list whose values hold their own links, so that it allocates nothing.
type chain[T any] struct {
	first, last *link[T]
	n           int
}

// link is a value's place in a chain. It is zero while the value is in none.
type link[T any] struct {
	value      T
	list       *chain[T]
	prev, next *link[T]
}

func (c *chain[T]) push(l *link[T], value T) {
	*l = link[T]{value: value, list: c, prev: c.last}
	if c.last == nil {
		c.first = l
	} else {
		c.last.next = l
	}
	c.last = l
	c.n++
}

func (c *chain[T]) remove(l *link[T]) {
	if l.prev == nil {
		c.first = l.next
	} else {
		l.prev.next = l.next
	}
	if l.next == nil {
		c.last = l.prev
	} else {
		l.next.prev = l.prev
	}
	*l = link[T]{}
	c.n--
}

// leave removes a link from the chain that it is in, if any.
func (l *link[T]) leave() {
	if l.list != nil {
		l.list.remove(l)
	}
}

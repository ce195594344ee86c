package delivery

// wakeList collects callbacks to run after the mutex is unlocked.
type wakeList []func()

func (w *wakeList) add(wake func()) {
	if wake != nil {
		*w = append(*w, wake)
	}
}

func (w *wakeList) run() {
	for _, wake := range *w {
		wake()
	}
}

// gateList is a doubly linked list.
type gateList struct {
	first, last *gateEntry
	n           int
}

func (l *gateList) push(v *gateEntry) {
	v.list, v.prev, v.next = l, l.last, nil
	if l.last == nil {
		l.first = v
	} else {
		l.last.next = v
	}
	l.last = v
	l.n++
}

func (l *gateList) remove(v *gateEntry) {
	if v.prev == nil {
		l.first = v.next
	} else {
		v.prev.next = v.next
	}
	if v.next == nil {
		l.last = v.prev
	} else {
		v.next.prev = v.prev
	}
	v.list, v.prev, v.next = nil, nil, nil
	l.n--
}

package turns

import (
	"container/list"

	"github.com/wedsync/wedsync/actors/priority"
)

// Line shares a number of turns among its places: by class, and in order of arrival within a class. It is not safe for
// concurrent use.
type Line struct {
	Limit int // places that may have a turn at the same time

	called  int
	waiting ByClass[list.List]
	turns   Turns
}

// Place is a place in a Line.
type Place struct {
	class   priority.Class
	element *list.Element // nil once it is called
	call    func()
}

// Called reports whether the place has its turn.
func (p *Place) Called() bool { return p.element == nil }

// Join adds a place. When it gets its turn, which may be immediately, call runs. It must not block or use the Line.
func (l *Line) Join(class priority.Class, call func()) *Place {
	p := &Place{class: class, call: call}
	p.element = l.waiting.Of(class).PushBack(p)
	l.advance()
	return p
}

// Leave ends a place's turn or its wait. Call it once for each place.
func (l *Line) Leave(p *Place) {
	if p.Called() {
		l.called--
	} else {
		l.waiting.Of(p.class).Remove(p.element)
	}
	l.advance()
}

// Len returns the number of places, with and without a turn.
func (l *Line) Len() int {
	n := l.called
	for i := range l.waiting {
		n += l.waiting[i].Len()
	}
	return n
}

func (l *Line) advance() {
	for l.called < l.Limit {
		class, ok := l.turns.Next(func(c priority.Class) bool { return l.waiting.Of(c).Len() > 0 })
		if !ok {
			return
		}
		queue := l.waiting.Of(class)
		p, _ := queue.Remove(queue.Front()).(*Place)
		p.element = nil
		l.called++
		p.call()
	}
}

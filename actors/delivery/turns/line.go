package turns

import "container/list"

// Line shares a number of turns among its places: by rank, and in order of arrival within a rank. It is not safe for
// concurrent use.
type Line struct {
	Limit int // places that may have a turn at the same time

	called  int
	waiting ByRank[list.List]
	turns   Turns
}

// Place is a place in a Line.
type Place struct {
	rank    Rank
	element *list.Element // nil once it is called
	call    func()
}

// Called reports whether the place has its turn.
func (p *Place) Called() bool { return p.element == nil }

// Join adds a place. When it gets its turn, which may be immediately, call runs. It must not block or use the Line.
func (l *Line) Join(rank Rank, call func()) *Place {
	p := &Place{rank: rank, call: call}
	p.element = l.waiting.Of(rank).PushBack(p)
	l.advance()
	return p
}

// Leave ends a place's turn or its wait. Call it once for each place.
func (l *Line) Leave(p *Place) {
	if p.Called() {
		l.called--
	} else {
		l.waiting.Of(p.rank).Remove(p.element)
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
		rank, ok := l.turns.NextRank(func(r Rank) bool { return l.waiting.Of(r).Len() > 0 })
		if !ok {
			return
		}
		queue := l.waiting.Of(rank)
		p, _ := queue.Remove(queue.Front()).(*Place)
		p.element = nil
		l.called++
		p.call()
	}
}

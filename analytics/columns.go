package analytics

import (
	"slices"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"
)

// column buffers one column of the rows to insert.
type column interface {
	header() string
	add(from *origin)
	send(to driver.BatchColumn, from, until int) error
	// keep drops the rows that are not marked.
	keep(marked []bool)
	reset()
}

// values is a column of one Go type.
type values[T any] struct {
	name string
	of   func(*origin) T
	rows []T
}

func value[T any](name string, of func(*origin) T) *values[T] { return &values[T]{name: name, of: of} }

func (v *values[T]) add(from *origin) { v.rows = append(v.rows, v.of(from)) }

func (v *values[T]) header() string { return v.name }

func (v *values[T]) send(to driver.BatchColumn, from, until int) error {
	return to.Append(v.rows[from:until])
}

func (v *values[T]) keep(marked []bool) {
	kept := v.rows[:0]
	for i, x := range v.rows {
		if marked[i] {
			kept = append(kept, x)
		}
	}
	v.rows = kept
}

func (v *values[T]) reset() {
	clear(v.rows) // release the previous batch's strings
	v.rows = v.rows[:0]
}

// labels is a LowCardinality column. It stores pointers, because clickhouse-go looks them up in its dictionary
// twice as fast as strings.
type labels struct {
	values[*string]
	text  func(*origin) string
	known map[string]*string
	last  *string // the most recent value, which the next row often repeats
}

func label(name string, text func(*origin) string) *labels {
	return &labels{name: name, text: text, known: map[string]*string{}}
}

func (l *labels) add(from *origin) {
	x := l.text(from)
	if l.last == nil || *l.last != x {
		p := l.known[x]
		if p == nil {
			p = new(x)
			l.known[x] = p
		}
		l.last = p
	}
	l.rows = append(l.rows, l.last)
}

func (l *labels) reset() {
	l.values.reset()
	clear(l.known)
	l.last = nil
}

// place is the position in the log that a row comes from. It is unique within a table.
type place struct {
	seq uint64
	pos uint16 // index among the rows with the same sequence number
}

// block holds one batch's rows for one table. The last columns are the rows' positions in the log.
type block struct {
	table   string
	columns []column
	sent    []column // the columns that the table has
	seq     *values[uint64]
	pos     *values[uint16]
}

// newBlock returns an empty block for a table that stores the place of each row.
func newBlock(table string, columns ...column) *block {
	b := &block{
		table: table,
		seq:   value("log_seq", func(o *origin) uint64 { return o.at.seq }),
		pos:   value("log_pos", func(o *origin) uint16 { return o.at.pos }),
	}
	b.columns = slices.Concat(columns, []column{
		label("log_epoch", func(o *origin) string { return o.log.epoch }),
		value("log_generation", func(o *origin) uint16 { return o.log.generation }), b.seq, b.pos,
	})
	b.sent = b.columns
	return b
}

// newUnplacedBlock returns an empty block for a table that has only the given columns.
func newUnplacedBlock(table string, columns ...column) *block {
	b := newBlock(table, columns...)
	b.sent = columns
	return b
}

func (b *block) add(from *origin) {
	for _, c := range b.columns {
		c.add(from)
	}
}

func (b *block) len() int { return len(b.seq.rows) }

func (b *block) reset() {
	for _, c := range b.columns {
		c.reset()
	}
}

// without drops the rows whose places are given.
func (b *block) without(present map[place]struct{}) {
	marked := make([]bool, b.len())
	for i := range marked {
		_, there := present[place{b.seq.rows[i], b.pos.rows[i]}]
		marked[i] = !there
	}
	b.keep(marked)
}

// keep drops the rows that are not marked.
func (b *block) keep(marked []bool) {
	for _, c := range b.columns {
		c.keep(marked)
	}
}

package table

import (
	"cmp"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// block is a range of merged cells. Only its first cell has a value. Lines count from 1, and columns from 0.
type block struct{ top, bottom, left, right int }

// readBlock reads a range such as B2:B3.
func readBlock(ref string) (b block, ok bool) {
	from, to, _ := strings.Cut(ref, ":")
	left, top, fromErr := excelize.CellNameToCoordinates(from)
	right, bottom, toErr := excelize.CellNameToCoordinates(to)
	return block{top, bottom, left - 1, right - 1}, fromErr == nil && toErr == nil
}

// rowAt returns the index of the row that has a line.
func rowAt(rows []Row, line int) (index int, found bool) {
	return slices.BinarySearchFunc(rows, line, func(r Row, line int) int { return cmp.Compare(r.Line, line) })
}

func (r *Row) cell(column int) Cell {
	if column < len(r.Cells) {
		return r.Cells[column]
	}
	return Cell{}
}

func (r *Row) set(column int, c Cell) {
	r.Cells = padded(r.Cells, column+1)
	r.Cells[column] = c
}

// spread repeats the value of merged cells in each of their rows that isItem accepts. Any other row only makes the one above it
// taller. A value is not repeated across columns, where it would mean something else.
func spread(rows []Row, merged []block, isItem func(Row) bool) error {
	if len(merged) == 0 {
		return nil
	}
	items := make([]bool, len(rows))
	for i, r := range rows {
		items[i] = isItem(r)
	}
	work := 0
	for _, b := range merged {
		first, found := rowAt(rows, b.top)
		if !found || rows[first].cell(b.left).Text == "" {
			continue
		}
		for i := first + 1; i < len(rows) && rows[i].Line <= b.bottom; i++ {
			if work += 1 + max(0, b.left-len(rows[i].Cells)); work > maxCells {
				return errTooManyCells
			}
			if items[i] {
				rows[i].set(b.left, rows[first].Cells[b.left])
			}
		}
	}
	var g grid // the repeated values count towards the limits
	for _, r := range rows {
		if err := g.add(r); err != nil {
			return err
		}
	}
	return nil
}

// spreadMerged gives the values of merged cells to each row that has a value of its own in a column that is read.
func (t *Table) spreadMerged() error {
	return spread(t.rows, t.merged, func(r Row) bool {
		return slices.ContainsFunc(t.used, func(column int) bool { return r.cell(column).Words() != "" })
	})
}

// turnedBlocks returns where merged cells are once [Table.upright] has made rows of a sheet's columns.
func turnedBlocks(s sheet) (all []block) {
	for _, b := range s.merged {
		if column, found := rowAt(s.rows, b.top); found {
			all = append(all, block{top: b.left + 1, bottom: b.right + 1, left: column, right: column})
		}
	}
	return all
}

package table

import (
	"fmt"

	"github.com/wedsync/wedsync/edge/input"
)

// Limits on the contents of a table. A small file can describe a very large table, so the file size is not enough.
const (
	maxColumns   = 1000      // columns of an imported file; if exceeded: the file is refused
	maxCells     = 5_000_000 // counted up to the last value of each row
	maxCellBytes = 64 << 10
	maxTextBytes = 64 << 20 // in all cells; a workbook stores repeated text only once

	// excelColumns is the width of an Excel sheet. Excel may pad rows to that width with empty cells.
	excelColumns = 16_384
)

var (
	errTooManyRows    = fmt.Errorf("there are more than %d rows; split the file", MaxRows)
	errTooManyColumns = fmt.Errorf("there are more than %d columns; delete the columns that you do not need", maxColumns)
	errTooManyCells   = fmt.Errorf("there are more than %d cells; split the file, or delete the columns that you do not need", maxCells)
	errCellTooLong    = fmt.Errorf("a cell has more than %d KiB of text; shorten it", maxCellBytes>>10)
	errTooMuchText    = fmt.Errorf("the cells have more than %d MiB of text; split the file", maxTextBytes>>20)
)

// grid collects the rows of a table, within the limits.
type grid struct {
	rows             []Row
	cells, textBytes int
}

// add appends a row that has cells, or returns an error if the table would exceed a limit.
func (g *grid) add(r Row) error {
	if len(r.Cells) == 0 { // formatting makes Excel save empty rows
		return nil
	}
	if len(r.Cells) > maxColumns {
		return atLine(r.Line, errTooManyColumns)
	}
	g.cells += len(r.Cells)
	for _, c := range r.Cells {
		n := max(len(c.Text), len(c.Raw))
		if n > maxCellBytes {
			return atLine(r.Line, errCellTooLong)
		}
		g.textBytes += n
	}
	switch {
	case len(g.rows) == MaxRows:
		return errTooManyRows
	case g.cells > maxCells:
		return errTooManyCells
	case g.textBytes > maxTextBytes:
		return errTooMuchText
	}
	g.rows = append(g.rows, r)
	return nil
}

func atLine(line int, err error) error { return &input.Error{Line: line, Reason: err.Error()} }

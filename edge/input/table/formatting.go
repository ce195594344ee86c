package table

import (
	"cmp"
	"encoding/xml"
	"slices"
	"strconv"

	"github.com/xuri/excelize/v2"
)

// formatting collects the merged cells and the styles of a sheet while its XML is checked. Package excelize would
// load the whole sheet to find them.
type formatting struct {
	merged []block
	styled []styledCell // those with a value and a style, in the order of the file

	current styledCell
}

// styledCell is small, because a sheet can have millions.
type styledCell struct {
	line          int32
	column, style uint16
}

// add records the formatting in one XML element. line is the current row's number.
func (f *formatting) add(e xml.StartElement, line int) {
	switch e.Name.Local {
	case "mergeCell":
		if b, ok := readBlock(attribute(e, "ref")); ok {
			f.merged = append(f.merged, b)
		}
	case "row":
		f.current = styledCell{line: int32(min(max(line, 0), excelize.TotalRows))}
	case "c":
		f.startCell(e)
	case "v", "is":
		if f.current.style > 0 {
			f.styled = append(f.styled, f.current)
			f.current.style = 0
		}
	}
}

func (f *formatting) startCell(e xml.StartElement) {
	f.current.column++ // a cell need not have a name
	if column, _, err := excelize.CellNameToCoordinates(attribute(e, "r")); err == nil {
		f.current.column = uint16(min(max(column, 0), excelColumns))
	}
	style, _ := strconv.ParseUint(attribute(e, "s"), 10, 16)
	f.current.style = uint16(style)
}

// styleAt returns the ID of a cell's style. Columns count from 0.
func (f *formatting) styleAt(line, column int) int {
	at, found := slices.BinarySearchFunc(f.styled, column+1, func(c styledCell, column int) int {
		return cmp.Or(cmp.Compare(int(c.line), line), cmp.Compare(int(c.column), column))
	})
	if !found {
		return 0
	}
	return int(f.styled[at].style)
}

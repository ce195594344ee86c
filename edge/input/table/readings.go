package table

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Readings returns the ways to read a file that need not have a header. A workbook has one for each sheet. Text has its whole lines
// first, and then one for each separator that it contains.
func Readings(raw []byte) ([][]Row, error) {
	if IsExcel(raw) {
		return sheets(raw)
	}
	if err := checkText(raw); err != nil {
		return nil, err
	}
	text, err := unicodeText(raw)
	if err != nil {
		return nil, err
	}
	text = withNewlines(text)
	lines, err := split(text, "\n")
	if err != nil {
		return nil, err
	}
	all := [][]Row{lines}
	for _, separator := range "\t;,|" {
		if !bytes.ContainsRune(text, separator) {
			continue
		}
		rows, err := parse(text, separator, 0, math.MaxInt)
		if err != nil { // typed text has quotation marks anywhere
			rows, err = split(text, string(separator))
		}
		if err == nil {
			all = append(all, rows)
		}
	}
	return all, nil
}

// Width returns the number of a row's cells, including the empty ones at its end.
func (r Row) Width() int { return max(r.width, len(r.Cells)) }

// split reads text without regard to quotation marks.
func split(text []byte, separator string) ([]Row, error) {
	var g grid
	for line := range strings.Lines(string(text)) {
		r := Row{Line: len(g.rows) + 1}
		for _, cell := range strings.SplitN(strings.TrimSuffix(line, "\n"), separator, maxColumns+1) {
			r.Cells = append(r.Cells, Cell{cell, cell})
		}
		if err := g.add(r); err != nil {
			return nil, err
		}
	}
	return g.rows, nil
}

// sheetsRead limits the sheets of a workbook that Readings returns.
const sheetsRead = 20

func sheets(raw []byte) (all [][]Row, err error) {
	f, err := openWorkbook(raw)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	names := f.GetSheetList()
	for _, name := range names[:min(len(names), sheetsRead)] {
		s, err := f.readSheet(name)
		if err == nil {
			err = spread(s.rows, s.merged, hasWording)
		}
		if err != nil {
			return nil, fmt.Errorf("sheet %s: %w", name, err)
		}
		all = append(all, s.rows)
	}
	return all, nil
}

// hasWording reports whether a row has more than times. One that has not is a further time slot of the item above it.
func hasWording(r Row) bool {
	return slices.ContainsFunc(r.Cells, func(c Cell) bool {
		text := c.Words()
		return text != "" && (text[0] < '0' || text[0] > '9')
	})
}

package table

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/htmlindex"
)

// Limits on the XML in a workbook. They bound what excelize allocates before it returns a row.
const (
	maxXMLDepth    = 64
	maxAttributes  = 40_000    // in one element; counted as "=" signs, so it exceeds the length of an Excel cell
	maxListed      = 3_000_000 // elements in a part that grows with the cells, such as the shared strings
	maxDefinitions = 500_000   // elements in another part that is loaded whole, or in the cells of one row
	maxFormatBytes = 1 << 10   // length of a number format
	maxFormatTexts = 4         // "@" signs in a number format; each repeats the cell's text
)

var errTooComplex = errors.New("the workbook is too complex to read; copy the values to a new workbook, or save them as CSV")

// outline is what checking a workbook finds out about it. The names of its parts are in lower case.
type outline struct {
	sheetParts map[string]string      // by the ID of the workbook's relationship
	formatting map[string]*formatting // by part
}

// checkWorkbook returns an error if a file is not a workbook, or if reading it would take too much memory.
func checkWorkbook(raw []byte) (outline, error) {
	o := outline{sheetParts: map[string]string{}, formatting: map[string]*formatting{}}
	archive, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if err != nil {
		return o, damagedWorkbook(err)
	}
	if err := checkArchive(archive); err != nil {
		return o, err
	}
	var unpacked uint64
	for _, f := range archive.File { // package zip fails if a file is larger than it declares
		if f.UncompressedSize64 > MaxUnpacked-unpacked {
			return o, fmt.Errorf("the workbook is larger than %d MiB uncompressed; split it", MaxUnpacked>>20)
		}
		unpacked += f.UncompressedSize64
	}
	for _, f := range archive.File { // any file can be a sheet, whatever its name
		if err := o.checkPart(f); err != nil {
			return o, fmt.Errorf("%.80q: %w", f.Name, err)
		}
	}
	return o, nil
}

// locateSheet records an element that says in which part a sheet is.
func (o *outline) locateSheet(part string, e xml.StartElement) {
	if e.Name.Local != "Relationship" || !strings.HasSuffix(attribute(e, "Type"), "/worksheet") {
		return
	}
	target := partName(attribute(e, "Target"))
	if !path.IsAbs(attribute(e, "Target")) {
		target = path.Join(part, "../..", target) // the part is in the folder _rels beside the workbook
	}
	o.sheetParts[attribute(e, "Id")] = target
}

func partName(name string) string {
	return strings.TrimPrefix(strings.ToLower(strings.ReplaceAll(name, `\`, "/")), "/")
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// checkPart checks one file of a workbook.
func (o *outline) checkPart(f *zip.File) error {
	r, err := f.Open()
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }()
	d := xml.NewDecoder(&attributeLimiter{r: r})
	d.CharsetReader = func(label string, r io.Reader) (io.Reader, error) {
		e, err := htmlindex.Get(label)
		if err != nil {
			return nil, err
		}
		return e.NewDecoder().Reader(r), nil
	}
	var p part
	name := partName(f.Name)
	formats := &formatting{}
	o.formatting[name] = formats
	for {
		token, err := d.RawToken()
		if errors.Is(err, errTooComplex) {
			return err
		}
		if token == nil { // the file ends, or the rest is not XML and excelize cannot decode it either
			return nil
		}
		if err := p.count(token); err != nil {
			return err
		}
		if e, ok := token.(xml.StartElement); ok {
			o.locateSheet(name, e)
			formats.add(e, p.line)
		}
	}
}

// attributeLimiter fails if an element has too many attributes. The XML decoder would collect them all first.
type attributeLimiter struct {
	r      io.Reader
	markup bool // a "<" has been read
	signs  int  // "=" signs since the last "<"
}

func (l *attributeLimiter) Read(p []byte) (int, error) {
	n, err := l.r.Read(p)
	for i, c := range p[:n] {
		switch {
		case c == '<':
			l.markup, l.signs = true, 0
		case c == '=' && l.markup:
			if l.signs++; l.signs > maxAttributes {
				return i, errTooComplex
			}
		}
	}
	return n, err
}

// part counts the contents of one XML file.
type part struct {
	root            string
	depth, elements int

	line, lastLine int  // the current row's number, and the highest so far
	rowsEnded      bool // the sheet's data has ended
	row            rowSize

	itemDepth int  // the depth of the open cell or shared string; 0 if none is open
	itemBytes int  // the length of its text
	emptyCell bool // it is a cell that has no child element so far
}

// rowSize is the size of the current row.
type rowSize struct{ cells, values, elements int }

func (p *part) count(token xml.Token) error {
	switch t := token.(type) {
	case xml.StartElement:
		return p.start(t)
	case xml.EndElement:
		p.rowsEnded = p.rowsEnded || t.Name.Local == "sheetData"
		if p.depth == p.itemDepth {
			p.itemDepth = 0
		}
		p.depth--
	case xml.CharData:
		if p.itemBytes += len(t); p.itemDepth > 0 && p.itemBytes > maxCellBytes {
			return atLine(p.line, errCellTooLong)
		}
	}
	return nil
}

func (p *part) start(e xml.StartElement) error {
	if p.elements == 0 {
		p.root = e.Name.Local
	}
	p.depth++
	p.elements++
	switch name := e.Name.Local; {
	case p.itemDepth > 0:
		if p.lastLine > 0 {
			p.row.elements++
		}
		if p.emptyCell {
			p.row.values++
		}
		p.emptyCell = false
	case name == "row":
		p.startRow(e)
	case name == "c" && p.lastLine > 0:
		p.row.cells++
		p.itemDepth, p.itemBytes, p.emptyCell = p.depth, 0, true
	case name == "si":
		p.itemDepth, p.itemBytes, p.emptyCell = p.depth, 0, false
	}
	switch {
	case p.row.cells > excelColumns, p.row.values > maxColumns:
		return atLine(p.line, errTooManyColumns)
	case p.depth > maxXMLDepth, p.row.elements > maxDefinitions, p.tooManyElements(), hasCostlyFormat(e):
		return errTooComplex
	}
	return nil
}

// startRow begins a new count only if the row number ascends, because excelize merges the other rows.
func (p *part) startRow(e xml.StartElement) {
	p.line++
	if n, err := strconv.Atoi(attribute(e, "r")); err == nil && n != 0 {
		p.line = n
	}
	if p.line > p.lastLine && !p.rowsEnded {
		p.row = rowSize{}
	}
	p.lastLine = max(p.lastLine, p.line, 1)
}

// tooManyElements applies to the parts that excelize loads whole. It streams sheets and ignores the other parts.
func (p *part) tooManyElements() bool {
	switch p.root {
	case "sst", "calcChain":
		return p.elements > maxListed
	case "workbook", "styleSheet", "theme", "Relationships", "Types", "comments":
		return p.elements > maxDefinitions
	}
	return false
}

// hasCostlyFormat reports whether e defines a number format that makes the displayed text much longer than the value.
func hasCostlyFormat(e xml.StartElement) bool {
	for _, a := range e.Attr {
		if strings.HasPrefix(a.Name.Local, "formatCode") && (len(a.Value) > maxFormatBytes || strings.Count(a.Value, "@") > maxFormatTexts) {
			return true
		}
	}
	return false
}

package table

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/wedsync/wedsync/edge/input"
)

// The remedies for a file that cannot be read.
const (
	saveAs    = "save it as an Excel workbook (.xlsx) or as CSV"
	copyTable = "copy its table into a spreadsheet, and import that"
	getSource = "import the spreadsheet that it was made from, or type its rows into one"
)

func unsupported(format, remedy string) error {
	return fmt.Errorf("the file is %s, which cannot be imported; %s", format, remedy)
}

// signatures recognize a format by the first bytes of a file, of which each that is not ASCII is replaced by "?".
var signatures = []struct {
	start          *regexp.Regexp
	format, remedy string
}{
	{regexp.MustCompile(`^%PDF-`), "a PDF document", getSource},
	{regexp.MustCompile(`(?s)^(\?PNG\r\n|\?{4}..(JFIF|Exif)|\?{4}\x00|GIF8[79]a|II\*\x00|MM\x00\*|RIFF....WEBP|....ftyp(hei|mif|avi)|BM....\x00{4})`), "a picture", getSource},
	{regexp.MustCompile(`^\{\\rtf`), "a text document (.rtf)", copyTable},
	{regexp.MustCompile(`^(\x1f\?\x08|7z\?\?'\x1c|Rar!\x1a)`), "a compressed archive", "unpack it, and import the file inside"},
	{regexp.MustCompile(`^!BDN`), "an Outlook data file (.pst)", "in Outlook, save the calendar as iCalendar (.ics), or export the contacts as CSV"},
	{regexp.MustCompile(`(?i)^\s*<(!doctype html|html|head|body|meta|table)[\s>]`), "a web page", "open it in Excel, and " + saveAs},
	{regexp.MustCompile(`^\s*<\?xml\s`), "an XML document", "open it in Excel, and " + saveAs},
}

// signatureBytes is enough for each signature, after some blank lines.
const signatureBytes = 256

// head returns the start of a file as signatures expects it.
func head(raw []byte) []byte {
	start := bytes.Clone(raw[:min(len(raw), signatureBytes)])
	if text, err := input.Text(start); err == nil { // it may be UTF-16
		start = text
	}
	start = bytes.TrimPrefix(start, []byte("\ufeff"))
	for i, c := range start {
		if c >= 0x80 {
			start[i] = '?'
		}
	}
	return start
}

func begins(raw []byte, component string) bool {
	return bytes.HasPrefix(bytes.ToUpper(bytes.TrimSpace(head(raw))), []byte("BEGIN:"+component))
}

// IsCalendar reports whether a file is in the iCalendar format.
func IsCalendar(raw []byte) bool { return begins(raw, "VCALENDAR") }

// IsVCard reports whether a file is in the vCard format.
func IsVCard(raw []byte) bool { return begins(raw, "VCARD") }

// checkText returns an error that names the format of a file that is neither a workbook nor a table in text.
func checkText(raw []byte) error {
	switch {
	case IsCalendar(raw):
		return errors.New("the file is a calendar, not a table; " + ToWeddings)
	case IsVCard(raw):
		return errors.New("the file has contact cards (vCard), not a table; " + ToSuppliers)
	}
	start := head(raw)
	for _, s := range signatures {
		if s.start.Match(start) {
			return unsupported(s.format, s.remedy)
		}
	}
	return nil
}

// Where each kind of file can be imported.
const (
	ToWeddings  = `import weddings on the Weddings page, or with "wedsync weddings import"`
	ToSuppliers = `import suppliers on the Suppliers page, or with "wedsync contacts import"`
	ToRunSheet  = "open the wedding's editor, and choose Paste or import"
)

// compoundFileError names what a file in the container format of Office 97 holds. Its streams are named in UTF-16.
func compoundFileError(raw []byte) error {
	has := func(stream string) bool {
		return bytes.Contains(raw, []byte(strings.Join(strings.Split(stream, ""), "\x00")))
	}
	switch {
	case has("EncryptedPackage"):
		return errors.New("the workbook has a password, so it cannot be read; save a copy without the password")
	case has("__substg1.0_"):
		return unsupported("an Outlook item (.msg)", "save its attachment, or save the appointment as iCalendar (.ics), and import that")
	case has("WordDocument"):
		return unsupported("a Word document (.doc)", copyTable)
	}
	return errors.New("the workbook is in the old Excel format (.xls); " + saveAs)
}

// checkArchive returns an error that names the format of a ZIP file that is not an Excel workbook.
func checkArchive(archive *zip.Reader) error {
	officePackage := false
	for _, f := range archive.File {
		switch name := strings.ToLower(f.Name); {
		case name == "mimetype" && strings.Contains(firstBytes(f), "opendocument.spreadsheet"):
			return unsupported("an OpenDocument spreadsheet (.ods)", saveAs)
		case name == "mimetype" && strings.Contains(firstBytes(f), "opendocument"):
			return unsupported("an OpenDocument text or presentation", copyTable)
		case strings.HasSuffix(name, ".iwa"), strings.HasSuffix(name, ".numbers/index.zip"):
			return unsupported("an Apple Numbers or Pages document", "in Numbers, choose File, Export To, Excel")
		case strings.HasPrefix(name, "word/"):
			return unsupported("a Word document (.docx)", copyTable)
		case strings.HasPrefix(name, "ppt/"):
			return unsupported("a PowerPoint presentation", copyTable)
		case name == "xl/workbook.bin":
			return unsupported("a binary Excel workbook (.xlsb)", saveAs)
		case strings.HasSuffix(name, ".rels"):
			officePackage = true
		}
	}
	if !officePackage {
		return unsupported("a ZIP archive", "unpack it, and import the file inside")
	}
	return nil
}

// firstBytes returns the start of a file in an archive, or "" if it cannot be read.
func firstBytes(f *zip.File) string {
	r, err := f.Open()
	if err != nil {
		return ""
	}
	defer func() { _ = r.Close() }()
	start, _ := io.ReadAll(io.LimitReader(r, signatureBytes))
	return string(start)
}

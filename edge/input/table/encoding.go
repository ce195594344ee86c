package table

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"

	"github.com/wedsync/wedsync/edge/input"
)

// FileEncoding is an encoding that a file may have.
type FileEncoding struct {
	Name   string `json:"name" doc:"The value for the request's encoding."`
	Region string `json:"region" doc:"Where the encoding is used."`
	Sample string `json:"sample" doc:"Some of the file's words in this encoding."`
}

// legacyEncodings are those in which spreadsheet programs save CSV, the most common first. It is read-only.
var legacyEncodings = []FileEncoding{
	{Name: "windows-1252", Region: "Western Europe and the Americas"},
	{Name: "windows-1250", Region: "Central Europe"},
	{Name: "macintosh", Region: "Older Macs"},
	{Name: "cp850", Region: "MS-DOS, Western Europe"},
	{Name: "cp437", Region: "MS-DOS, United States"},
	{Name: "windows-1254", Region: "Turkish"},
	{Name: "windows-1257", Region: "Baltic"},
	{Name: "windows-1251", Region: "Cyrillic"},
	{Name: "windows-1253", Region: "Greek"},
	{Name: "windows-1255", Region: "Hebrew"},
	{Name: "windows-1256", Region: "Arabic"},
	{Name: "gbk", Region: "Simplified Chinese"},
	{Name: "big5", Region: "Traditional Chinese"},
	{Name: "shift_jis", Region: "Japanese"},
	{Name: "euc-kr", Region: "Korean"},
}

// unicodeText returns the text of a file that must be UTF-8 or UTF-16.
func unicodeText(raw []byte) ([]byte, error) {
	text, err := input.Text(raw)
	if err != nil && bytes.Contains(raw, []byte{0, 0}) {
		return nil, unsupported("neither a spreadsheet nor text", "open it in the program that made it, and "+saveAs)
	}
	if err != nil {
		return nil, fmt.Errorf(`%w ("CSV UTF-8" in Excel)`, err)
	}
	return text, nil
}

// Decode returns a file's text in UTF-8. Code pages cannot be told apart, so a file that is not Unicode needs the name of its
// encoding. layout receives the encodings that such a file may have; it may be nil.
func Decode(raw []byte, name string, layout *FileLayout) ([]byte, error) {
	text, err := unicodeText(raw)
	if _, legacy := errors.AsType[*input.Error](err); !legacy {
		if err != nil || name == "" {
			return text, err
		}
		return text, checkUnicode(raw, text, name)
	}
	candidates := candidateEncodings(raw)
	if layout != nil {
		layout.Encodings = candidates
	}
	if name == "" {
		return nil, fmt.Errorf("%w, or specify its encoding%s", err, describeEncodings(candidates))
	}
	return decodeAs(raw, name)
}

// checkUnicode returns an error if the named encoding would misread a Unicode file.
func checkUnicode(raw, text []byte, name string) error {
	e, err := encodingNamed(name)
	if err != nil {
		return err
	}
	named, err := e.NewDecoder().Bytes(raw)
	if err != nil || !bytes.Equal(bytes.TrimPrefix(named, []byte("\ufeff")), text) {
		return fmt.Errorf("the file is Unicode, not %s; do not specify an encoding", name)
	}
	return nil
}

func encodingNamed(name string) (encoding.Encoding, error) {
	if e, err := htmlindex.Get(name); err == nil {
		return e, nil
	}
	if e, _ := ianaindex.IANA.Encoding(name); e != nil { // only this index has the code pages of MS-DOS
		return e, nil
	}
	return nil, fmt.Errorf("unknown encoding %q; use a name such as windows-1252", name)
}

// decodeAs converts text to UTF-8. It fails at a byte that the encoding does not define.
func decodeAs(raw []byte, name string) ([]byte, error) {
	e, err := encodingNamed(name)
	if err != nil {
		return nil, err
	}
	text, err := e.NewDecoder().Bytes(raw)
	if at := bytes.IndexAny(text, "\ufffd\x00"); at >= 0 {
		line := 1 + bytes.Count(text[:at], []byte("\n"))
		return nil, atLine(line, fmt.Errorf("the file is not %s; specify another encoding, or none to see the choices", name))
	}
	return text, err
}

// candidateEncodings returns the encodings that can read a file. Of those that read it alike, it returns the first.
func candidateEncodings(raw []byte) (all []FileEncoding) {
	words := foreignWords(raw)
	readings := []string{""}
	for _, e := range legacyEncodings {
		text, err := decodeAs(words, e.Name)
		if err == nil && !slices.Contains(readings, string(text)) {
			readings = append(readings, string(text))
			e.Sample = Shorten(string(text), 60)
			all = append(all, e)
		}
	}
	return all
}

// foreignWords lists the first word with each byte that is not ASCII. No legacy encoding has a byte below "@" within a letter.
func foreignWords(raw []byte) []byte {
	var words [][]byte
	seen := map[byte]bool{}
	for word := range bytes.FieldsFuncSeq(raw, func(r rune) bool { return r < '@' }) {
		before := len(seen)
		for _, c := range word {
			if c >= utf8.RuneSelf {
				seen[c] = true
			}
		}
		if len(seen) > before {
			words = append(words, word)
		}
	}
	return bytes.Join(words, []byte(", "))
}

// describeEncodings returns a line for each encoding, to follow an error.
func describeEncodings(all []FileEncoding) string {
	var lines strings.Builder
	for _, e := range all {
		fmt.Fprintf(&lines, "\n  %s reads: %s", e.Name, e.Sample)
	}
	return lines.String()
}

package contacts

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"mime/quotedprintable"
	"slices"
	"strings"

	"github.com/emersion/go-vcard"
	"golang.org/x/text/encoding/htmlindex"

	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/input/table"
)

// cardsAsCSV converts a vCard file to a table in which each card keeps its line, except a card in line 1. It adds damaged cards to t.Mistakes.
func (t *Table) cardsAsCSV(raw []byte) ([]byte, error) {
	if text, err := input.Text(raw); err == nil { // otherwise its values name their encodings, or the table's reader asks
		raw = text
	}
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	_ = w.Write([]string{"Company", "Name", "Role", "Email", "Mobile"}) // a buffer cannot fail
	written := 1
	for _, c := range splitCards(raw) {
		card, err := vcard.NewDecoder(strings.NewReader(c.text)).Decode()
		if err != nil {
			t.Mistakes = append(t.Mistakes, &input.Error{Line: c.line, Reason: "the card is incomplete; export it again"})
			continue
		}
		for written++; written < c.line; written++ {
			_ = w.Write(nil)
		}
		_ = w.Write(cardCells(card))
	}
	if len(t.Mistakes) > table.MaxRows {
		return nil, fmt.Errorf("there are more than %d cards; split the file", table.MaxRows)
	}
	w.Flush()
	return text.Bytes(), w.Error()
}

func cardCells(card vcard.Card) []string {
	company, _, _ := strings.Cut(valueOf(card.Preferred(vcard.FieldOrganization)), ";") // departments follow
	name := valueOf(card.Preferred(vcard.FieldFormattedName))
	if last, others, ok := strings.Cut(valueOf(card.Preferred(vcard.FieldName)), ";"); ok {
		first, _, _ := strings.Cut(others, ";")
		name = cmp.Or(name, strings.TrimSpace(first+" "+last))
	}
	mobile := ""
	if at := slices.IndexFunc(card[vcard.FieldTelephone], isMobile); at >= 0 { // any other number may not get texts
		mobile = strings.TrimPrefix(valueOf(card[vcard.FieldTelephone][at]), "tel:")
	}
	return []string{company, name, valueOf(card.Preferred(vcard.FieldRole)), valueOf(card.Preferred(vcard.FieldEmail)), mobile}
}

func isMobile(f *vcard.Field) bool {
	return f.Params.HasType(vcard.TypeCell) || len(f.Params.Types()) == 0
}

// valueOf returns a field's text on one line. f may be nil. Version 2.1, which Android and Outlook write, can encode each value.
func valueOf(f *vcard.Field) string {
	if f == nil {
		return ""
	}
	value := f.Value
	if strings.EqualFold(f.Params.Get("ENCODING"), quotedPrintable) {
		if decoded, err := io.ReadAll(quotedprintable.NewReader(strings.NewReader(value))); err == nil {
			value = string(decoded)
		}
	}
	if charset, err := htmlindex.Get(f.Params.Get("CHARSET")); err == nil {
		value, _ = charset.NewDecoder().String(value) // it replaces what is invalid
	}
	return strings.Join(strings.Fields(value), " ")
}

const quotedPrintable = "QUOTED-PRINTABLE"

// cardText is one card, in the syntax of version 3.0.
type cardText struct {
	line int // where it begins
	text string
}

// splitCards returns a file's cards, so that a damaged one does not hide the others.
func splitCards(raw []byte) (all []cardText) {
	var text strings.Builder
	number, begin, continued := 0, 0, false
	finish := func() {
		if begin > 0 {
			all = append(all, cardText{begin, text.String()})
		}
		text.Reset()
	}
	for line := range strings.Lines(string(raw)) {
		number++
		line = strings.TrimRight(line, "\r\n")
		if strings.EqualFold(strings.TrimSpace(line), "BEGIN:VCARD") {
			finish()
			line, begin, continued = "BEGIN:VCARD", number, false
		}
		encoded := continued
		if name, value, ok := strings.Cut(line, ":"); ok && !continued && name != "" && name[0] != ' ' && name[0] != '\t' {
			line, encoded = namedParameters(name)+":"+value, strings.Contains(strings.ToUpper(name), quotedPrintable)
		}
		if continued = encoded && strings.HasSuffix(line, "="); continued { // a soft line break
			text.WriteString(strings.TrimSuffix(line, "="))
		} else {
			text.WriteString(line + "\n")
		}
	}
	finish()
	return all
}

// namedParameters rewrites TEL;CELL, which version 2.1 allows, as TEL;TYPE=CELL.
func namedParameters(name string) string {
	parts := strings.Split(name, ";")
	for i := 1; i < len(parts); i++ {
		if strings.EqualFold(parts[i], quotedPrintable) {
			parts[i] = "ENCODING=" + parts[i]
		} else if !strings.Contains(parts[i], "=") {
			parts[i] = "TYPE=" + parts[i]
		}
	}
	return strings.Join(parts, ";")
}

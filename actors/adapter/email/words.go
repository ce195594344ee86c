package email

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
)

// The patterns cover English, German, French, Spanish and Italian. They are narrow, because a leftover quotation does
// less harm than a missing sentence.
var (
	// attribution matches a line such as "On 3 May 2031, at 09:12, Weddings <weddings@example.com> wrote:".
	attribution = regexp.MustCompile(`^(?:(?:On|Le|El|Il) .*\d:\d\d.* (?:wrote|a écrit|escribió|ha scritto)|Am .*\d:\d\d.* schrieb .+|` +
		`[^.!?]*<[^<>]+@[^<>]+> (?:wrote|a écrit|escribió|ha scritto|schrieb am .+|hat am .+ geschrieben)) ?:$`)
	attributionStart = regexp.MustCompile(`^(?:On|Am|Le|El|Il) .*\d{4}.*\d:\d\d`)
	timeOfDay        = regexp.MustCompile(`\d:\d\d`)
	// separator matches a line that announces an unmarked quotation.
	separator = regexp.MustCompile(`(?i)^-{2,} ?(?:original message|ursprüngliche nachricht|original-?nachricht|message d['’]origine|message original|` +
		`mensaje original|messaggio originale) ?-{2,}$`)
	// quotedHeader matches the fields with which Outlook starts a quotation.
	quotedHeader = regexp.MustCompile(`^\*?(?:From|Von|De|Da) ?:.*\n(?:.*\n)?\*?(?:Sent|Date|Gesendet|Datum|Envoyé|Enviado(?: el)?|Fecha|Inviato|Data) ?:.*\n` +
		`(?:.*\n){0,4}\*?(?:Subject|Betreff|Objet|Asunto|Oggetto) ?:`)
	// advertisement matches the signature that a mail program adds.
	advertisement = regexp.MustCompile(`(?i)^(?:(?:sent (?:from|with|via)|get|(?:diese nachricht wurde )?von|gesendet (?:von|mit)|envoyé (?:de|depuis|à partir de)|` +
		`(?:obtenir|télécharger|téléchargez)|enviado desde|obtener|inviato da(?:l)?|ottieni|scarica) (?:(?:my|meinem|der|mon|mi|(?:il )?mio) )?)?` +
		`(?:(?:iphone|ipad|android|samsung|galaxy|huawei|smartphone|outlook|gmail|yahoo|proton|mail|courrier|correo|posta|windows|ios|mobile|app|for|für|pour|para|per|\d+)[ -]?)+` +
		`(?:gesendet|herunterladen|beziehen)?\.?(?: ?<[^<>]*>)?$`)
	// product matches the names of which an advertisement has at least one.
	product    = regexp.MustCompile(`(?i) (?:iphone|ipad|android|samsung|galaxy|huawei|smartphone|outlook|gmail|yahoo|proton|windows|ios)`)
	postscript = regexp.MustCompile(`(?i)^P\.? ?[SD]\b`)
)

// wordsChars is how much of a reply's text is passed on, which is more than a wedding stores.
const wordsChars = 4000

// ownWords removes quotations, signatures and links from the text of a reply. It keeps what is written between and below
// the lines of a marked quotation.
func ownWords(text string) string {
	raw := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	lines := make([]string, len(raw))
	for i, line := range raw {
		lines[i] = plain.OneLine(strings.ReplaceAll(line, "\ufeff", ""))
	}
	var kept []string
	signature := false
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		switch n := introduction(lines[i:]); {
		case n > 0:
			i += n - 1
		case isQuoted(lines, i):
			signature = false
		case raw[i] == "-- ": // RFC 3676, section 4.3
			signature = true
		case signature && !postscript.MatchString(line):
		case product.MatchString(line) && advertisement.MatchString(line):
		case line != "" && strings.Trim(line, "_") == "": // a horizontal rule
		case line != "" || len(kept) > 0 && kept[len(kept)-1] != "":
			kept, signature = append(kept, line), false
		}
	}
	return plain.Shorten(protocol.WithoutLinks(strings.Join(kept, "\n")), wordsChars)
}

// introduction returns how many of the first lines introduce a quotation, or 0. An unmarked quotation has no end, so it
// counts as part of its introduction.
func introduction(lines []string) int {
	first := lines[0]
	if first == "" || first[0] == '>' {
		return 0
	}
	if separator.MatchString(first) || strings.Contains(first, ":") && quotedHeader.MatchString(strings.Join(lines[:min(len(lines), 8)], "\n")) {
		if marked := slices.IndexFunc(lines[:min(len(lines), 3)], func(l string) bool { return strings.HasPrefix(l, ">") }); marked > 0 {
			return marked
		}
		return len(lines)
	}
	for n := 1; n <= min(len(lines), 3) && lines[n-1] != ""; n++ {
		// Gmail wraps a long attribution. If the next line has a time too, the first is the person's own.
		if n > 1 && (!attributionStart.MatchString(first) || timeOfDay.MatchString(lines[n-1])) {
			break
		}
		if text := strings.Join(lines[:n], " "); strings.HasSuffix(text, ":") && attribution.MatchString(text) {
			if next := slices.IndexFunc(lines[n:], func(l string) bool { return l != "" }); next < 0 || lines[n+next][0] == '>' {
				return n
			}
			if strings.Contains(text, "@") {
				return len(lines)
			}
		}
	}
	return 0
}

// isQuoted reports whether a line is marked as a quotation. On its own, ">100 guests is too many" is not.
func isQuoted(lines []string, i int) bool {
	marked := func(i int) bool { return i >= 0 && i < len(lines) && strings.HasPrefix(lines[i], ">") }
	rest, ok := strings.CutPrefix(lines[i], ">")
	inQuote := marked(i-1) || marked(i+1)
	notAmount := rest == "" || !unicode.IsDigit(rune(rest[0]))
	return ok && (notAmount || inQuote)
}

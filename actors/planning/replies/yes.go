package replies

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// The phrases of a plain yes, in English, German, French, Spanish and Italian. Any other word makes a reply a remark.
var (
	yesPhrases = phrases(`yes, yep, yeah, ok, okay, o k, got it, confirm, confirmed, I confirm, we confirm, noted, received, understood, agreed,
		sounds good, looks good, all good, fine, that's fine, that works, works for me, works for us, perfect, will do, I'll be there, we'll be there,
		ja, passt, das passt, passt so, passt für mich, passt für uns, alles klar, in Ordnung, geht klar, einverstanden, verstanden, bestätigt, erhalten, notiert, perfekt,
		oui, d'accord, daccord, c'est noté, bien noté, noté, bien reçu, entendu, compris, confirmé, je confirme, nous confirmons, ça marche, c'est bon, parfait, c'est parfait,
		sí, vale, de acuerdo, entendido, recibido, confirmado, confirmo, confirmamos, perfecto,
		va bene, d'accordo, ricevuto, ho capito, confermo, confermiamo, confermato, perfetto,
		👍, 👌, ✅, ✔`)
	politePhrases = phrases(salutations + `, thanks, thank you, many thanks, thanks a lot, thanks so much, thank you very much, thank you so much, great, super,
		best, regards, best regards, kind regards, warm regards, best wishes, all the best, cheers, sincerely, warmly,
		danke, danke schön, dankeschön, vielen Dank, gerne, Gruß, Grüße, viele Grüße, liebe Grüße, beste Grüße, herzliche Grüße, schöne Grüße, mit freundlichen Grüßen, LG, VG, MfG,
		merci, merci beaucoup, cordialement, bien cordialement, bien à vous, bonne journée, à bientôt,
		gracias, muchas gracias, saludos, un saludo, saludos cordiales, un abrazo, atentamente,
		grazie, grazie mille, saluti, un saluto, cordiali saluti, buona giornata, a presto,
		🙂, 😊, 🙏, ❤`)
)

const salutations = `hi, hey, hello, dear, good morning, good afternoon, good evening, hallo, liebe, lieber, guten Tag, guten Morgen, guten Abend, sehr geehrte, sehr geehrter,
	bonjour, bonsoir, salut, cher, chère, hola, buenos días, buenas tardes, estimado, estimada, ciao, buongiorno, buonasera, salve, gentile, caro, cara`

var (
	// addressee matches a greeting with a name at the start of a reply. wedsync does not know what the sender calls the planner.
	addressee = regexp.MustCompile(`^\s*(?i:` + strings.Join(regexp.MustCompile(`,\s+`).Split(salutations, -1), "|") + `) ` +
		`(?:(?i:mrs?|ms|frau|herr|madame|monsieur|sra?|signora?)\.? )?\p{Lu}\p{Ll}+(?:-\p{Lu}\p{Ll}+)? *(?:[,!:\n]|$)`)
	// replyWord matches a word or a symbol. A question mark is a symbol, so "ok?" is no yes.
	replyWord = regexp.MustCompile(`[\pL\pN][\pL\pN\pM]*|[^\s\pZ.,!¡'’–—\x{fe0f}\x{1f3fb}-\x{1f3ff}-]`)
)

// maxYesBytes is more than any plain yes has.
const maxYesBytes = 1000

func phrases(list string) (all [][]string) {
	for phrase := range strings.SplitSeq(list, ",") {
		all = append(all, foldedWords(phrase))
	}
	return all
}

func foldedWords(text string) []string { return replyWord.FindAllString(facts.Fold(text), -1) }

// isPlainYes reports whether a reply has nothing but a yes, greetings, thanks and the given names.
func isPlainYes(text string, names ...string) bool {
	if len(text) > maxYesBytes {
		return false
	}
	text = addressee.ReplaceAllString(text, "")
	signatures := signaturesIn(text, names)
	saidYes := false
	words := foldedWords(text)
	for at := 0; at < len(words); {
		yes, polite, name := longestAt(words[at:], yesPhrases), longestAt(words[at:], politePhrases), longestAt(words[at:], signatures)
		longest := max(yes, polite, name)
		if longest == 0 {
			return false
		}
		mayBeName := name == longest && at > 0 // Valentina signs as "Vale"
		saidYes = saidYes || yes == longest && !mayBeName
		at += longest
	}
	return saidYes
}

// signaturesIn returns the words of each name, and its first word if the text has that with a capital. A name may begin with an
// ordinary word, as in "Late Night Band".
func signaturesIn(text string, names []string) (all [][]string) {
	written := replyWord.FindAllString(text, -1)
	for _, name := range names {
		words := foldedWords(name)
		all = append(all, words)
		if len(words) > 1 && slices.ContainsFunc(written, func(word string) bool {
			letters := []rune(word)
			return len(letters) > 2 && unicode.IsUpper(letters[0]) && unicode.IsLower(letters[1]) && facts.Fold(word) == words[0]
		}) {
			all = append(all, words[:1])
		}
	}
	return all
}

// longestAt returns the length of the longest phrase with which words start, or 0.
func longestAt(words []string, phrases [][]string) (longest int) {
	for _, phrase := range phrases {
		if len(phrase) <= len(words) && slices.Equal(phrase, words[:len(phrase)]) {
			longest = max(longest, len(phrase))
		}
	}
	return longest
}

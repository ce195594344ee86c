package email

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/wedsync/wedsync/actors/adapter/protocol"
)

// fingerprint identifies a passage of a mail, however a mail program has wrapped, marked and formatted it. It has the
// length of the passage's essence above hashBits bits of its hash.
type fingerprint uint64

const (
	fingerprintBytes = 5
	hashBits         = 28
	longestPassage   = 1<<(8*fingerprintBytes-hashBits) - 1 // in characters of its essence
	maxPassages      = 17                                   // with the subject, they keep a Message-ID below 255 characters
	hashBase         = 0x9e3779b97f4a7c15
)

// ornaments are the characters that mail programs add, drop or replace when they convert and quote a text.
const ornaments = "*_/\\|<>[]=#-–—:.,;·•'\"‘’“”«»"

// annotation matches what mail programs put in a text in place of a link's target, a picture or our attachments.
var annotation = regexp.MustCompile(strings.Join([]string{
	`<(?:https?://|mailto:|tel:)[^\s<>]*>`, `\[(?:https?://|mailto:|cid:)[^\s\]]*\]`, `\( ?https?://[^\s)]* ?\)`,
	`\[image:`, `<(?:invite|other-days)\.ics>`,
}, "|"))

// essence returns the characters of a line that survive quoting. It leaves out confirmation links, and does not tell
// other links apart, because mail filters rewrite them.
func essence(line string) (kept []rune) {
	if strings.ContainsAny(line, "<[(") { // most lines have no annotation
		line = annotation.ReplaceAllString(line, " ")
	}
	kept = make([]rune, 0, len(line))
	for word := range strings.FieldsSeq(line) {
		switch {
		case !strings.ContainsAny(word, "./"): // most words are no links
		case protocol.TokenIn(word) != "":
			word = strings.Replace(protocol.WithoutLinks(word), "[link]", "", 1)
		default:
			word = protocol.WithoutLinks(word)
		}
		for _, r := range norm.NFKC.String(word) {
			if survivesQuoting(r) {
				kept = append(kept, unicode.ToLower(r))
			}
		}
	}
	return kept
}

func survivesQuoting(r rune) bool {
	if unicode.IsLetter(r) || unicode.IsDigit(r) { // the usual case
		return true
	}
	return !strings.ContainsRune(ornaments, r) && !unicode.In(r, unicode.C, unicode.Z, unicode.Variation_Selector)
}

// fingerprintOf returns the fingerprint of an essence. That of a longer one than longestPassage matches no passage.
func fingerprintOf(passage []rune) fingerprint {
	if len(passage) > longestPassage {
		return 0
	}
	var hash uint64
	for _, r := range passage {
		hash = hash*hashBase + uint64(r)
	}
	return newFingerprint(len(passage), hash)
}

func newFingerprint(length int, hash uint64) fingerprint {
	mixed := (hash ^ hash>>32) * hashBase
	return fingerprint(uint64(length)<<hashBits | mixed>>(64-hashBits))
}

// passagesOf returns the fingerprints of at most maxPassages passages that cover the texts. A passage is one line, or as
// few lines of one text as that limit allows.
func passagesOf(texts ...string) []fingerprint {
	essences := make([][][]rune, len(texts))
	for i, text := range texts {
		for line := range strings.Lines(text) {
			if kept := essence(line); len(kept) > 0 {
				essences[i] = append(essences[i], kept)
			}
		}
	}
	for size := 1; ; size += 1 + size/8 {
		var all []fingerprint
		for _, lines := range essences {
			for passage := range slices.Chunk(lines, size) {
				all = append(all, fingerprintOf(slices.Concat(passage...)))
			}
		}
		slices.Sort(all)
		if all = slices.Compact(all); len(all) <= maxPassages {
			return all
		}
	}
}

// findPassages reports for each character of an essence whether it is part of one of the passages.
func findPassages(text []rune, passages []fingerprint) []bool {
	prefixes := make([]uint64, len(text)+1) // the hash of each prefix, from which that of any part follows
	for i, r := range text {
		prefixes[i+1] = prefixes[i]*hashBase + uint64(r)
	}
	found := make([]bool, len(text))
	for _, passage := range passages {
		length := int(passage >> hashBits)
		shift := uint64(1)
		for range length {
			shift *= hashBase
		}
		marked := 0
		for end := length; end <= len(text); end++ {
			if newFingerprint(length, prefixes[end]-prefixes[end-length]*shift) != passage {
				continue
			}
			for marked = max(marked, end-length); marked < end; marked++ {
				found[marked] = true
			}
		}
	}
	return found
}

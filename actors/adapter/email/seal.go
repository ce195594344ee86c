package email

import (
	"cmp"
	"encoding/base32"
	"encoding/binary"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/event/origin"
)

// seal is the part of a Message-ID by which a reply is compared with the mail that it answers. Mail programs copy that ID
// into the reply, so wedsync need not store what it has sent.
type seal struct {
	proof    string // see origin.Proof; empty unless the mail lets one person answer about one wedding
	subject  fingerprint
	passages []fingerprint
}

// A seal is written as labels of a host name: "k-" and the proof, and then "q-" and some fingerprints for each label.
const labelFingerprints = 7

// copyPrefix marks the copy of a mail's own Message-ID in its References. Some providers, such as Amazon SES, replace
// the original.
const copyPrefix = "copy."

var (
	sealEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
	messageIDs   = regexp.MustCompile(`<[^<>]+>`)
	sealedID     = regexp.MustCompile(`^<(copy\.)?dlv_\w+@(?:[0-9a-f]+\.)?(?:k-(\w+)\.)?((?:q-(?:[a-z2-7]{8}){1,7}\.){1,3})`)
)

// sealOf returns the seal of a mail. token is that of its reader's link, or empty.
func sealOf(b *emailBody, page *emailPage, token string) seal {
	// Mail programs quote either the text or the HTML. Some leave out the signature, the hidden preview or the logo.
	text, signature, _ := strings.Cut(b.Text, "\n-- \n")
	visible := strings.TrimPrefix(htmlAsText(b.HTML), plain.OneLine(page.Preview)+"\n")
	visible = strings.TrimPrefix(visible, page.Name+"\n")
	s := seal{subject: subjectPrint(b.Subject), passages: passagesOf(text, signature, page.Preview, page.Name, page.sender, visible)}
	if token != "" {
		s.proof = origin.Proof(token)
	}
	return s
}

// answerToken returns the token with which the reader of a mail answers, or "" unless the mail is about one wedding.
func answerToken(n *rendering.Message) (token string) {
	for _, part := range n.Parts() {
		if part.Wedding != n.Wedding {
			return ""
		}
		token = cmp.Or(token, part.PageToken)
	}
	return token
}

// labels returns the seal as part of a host name.
func (s seal) labels() string {
	var labels []string
	if s.proof != "" {
		labels = append(labels, "k-"+s.proof)
	}
	for some := range slices.Chunk(slices.Concat([]fingerprint{s.subject}, s.passages), labelFingerprints) {
		var data []byte
		for _, f := range some {
			data = append(data, binary.BigEndian.AppendUint64(nil, uint64(f))[8-fingerprintBytes:]...)
		}
		labels = append(labels, "q-"+sealEncoding.EncodeToString(data))
	}
	return strings.Join(labels, ".")
}

// readSeal parses the groups of sealedID.
func readSeal(proof, labels string) seal {
	data, _ := sealEncoding.DecodeString(strings.NewReplacer("q-", "", ".", "").Replace(labels)) // the pattern admits nothing else
	var all []fingerprint
	for bytes := range slices.Chunk(data, fingerprintBytes) {
		var f fingerprint
		for _, b := range bytes {
			f = f<<8 | fingerprint(b)
		}
		all = append(all, f)
	}
	return seal{proof: proof, subject: all[0], passages: all[1:]}
}

// original returns the seal of the last mail from wedsync in a reply's thread, or the zero seal. direct is true if the
// reply answers that mail itself, and not a later one that a person has written.
func (m *inboundMail) original() (s seal, direct bool) {
	thread := messageIDs.FindAllString(m.header.Get("References"), -1)
	if parent := messageIDs.FindString(m.header.Get("In-Reply-To")); parent != "" {
		thread = slices.Compact(append(thread, parent))
	}
	for i, id := range slices.Backward(thread) {
		found := sealedID.FindStringSubmatch(strings.ToLower(strings.Join(strings.Fields(id), "")))
		if found == nil {
			continue
		}
		later := len(thread) - 1 - i
		if found[1] == copyPrefix { // it is followed by the ID that the provider has given the mail
			later--
		}
		return readSeal(found[2], found[3]), later == 0
	}
	return seal{}, false
}

// sealHeaders adds the copy of a sealed Message-ID to a mail's header. thread may be empty.
func sealHeaders(header map[string]string, messageID, thread string) map[string]string {
	if header == nil {
		header = map[string]string{}
	}
	header["References"] = "<" + plain.Join("> <", thread, copyPrefix+messageID) + ">"
	return header
}

// replyPrefix matches what mail programs and filters put before the subject of a reply. Outlook translates it.
var replyPrefix = regexp.MustCompile(`(?i)^(?:(?:\[(?:ext|extern|external|externe|externo|esterno)\]|(?:re|aw|antw|r|rif|rép)(?:\[\d+\])? ?:) ?)*`)

func subjectPrint(subject string) fingerprint {
	return fingerprintOf(essence(replyPrefix.ReplaceAllString(subject, "")))
}

// hasSubject reports whether the subject of a reply says nothing but the sealed mail's own.
func (s seal) hasSubject(subject string) bool {
	own := subjectPrint(subject)
	return own != 0 && own == s.subject || replyPrefix.FindString(subject) == subject
}

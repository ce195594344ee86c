package webhook

import (
	"cmp"
	"crypto/sha1" // #nosec G505 -- some vendors sign with HMAC-SHA1
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"hash"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// scheme describes the signatures of a sender that does not follow Standard Webhooks: a header with an HMAC of
// the body and, optionally, a timestamp.
type scheme struct {
	header   string
	hash     func() hash.Hash
	decode   func(string) ([]byte, error)
	prefix   string // before the signature
	stamp    string // the timestamp header; empty if no timestamp is signed
	template string // the signed text, with the placeholders {timestamp} and {body}
	id       string // the message ID header, or bodyPrefix and a field path; empty if there is no ID
}

// bodyPrefix marks a verify_id value as a field path in the body.
const bodyPrefix = "body."

// readScheme reads the verify_ settings. It returns nil if the sender follows Standard Webhooks.
func readScheme(f *settings.Form) *scheme {
	const name = `^[A-Za-z0-9-]{1,64}$`
	hashes := map[string]func() hash.Hash{"sha256": sha256.New, "sha1": sha1.New, "sha512": sha512.New}
	decoders := map[string]func(string) ([]byte, error){"hex": hex.DecodeString, "base64": base64.StdEncoding.DecodeString}
	s := &scheme{
		header: f.Matching("verify_header", name, "a valid header name"), stamp: f.Matching("verify_timestamp", name, "a valid header name"),
		prefix: f.Text("verify_prefix"), template: f.Text("verify_signed"),
		hash: hashes[f.OneOf("verify_algorithm", "sha256", "sha1", "sha512")], decode: decoders[f.OneOf("verify_encoding", "hex", "base64")],
	}
	if s.stamp != "" {
		s.template = cmp.Or(s.template, "{timestamp}.{body}")
	}
	s.template = cmp.Or(s.template, "{body}")
	if strings.Count(s.template, "{body}") != 1 || strings.Contains(s.template, "{timestamp}") != (s.stamp != "") {
		f.Problem("settings.verify_signed", "must contain {body} once, and must contain {timestamp} if and only if verify_timestamp is set")
	}
	s.id = f.Matching("verify_id", `^([A-Za-z0-9-]{1,64}|body(\.[^.]{1,64}){1,8})$`, "a header name or a body field such as body.event.id")
	if s.header == "" {
		if s.id != "" {
			f.Problem("settings.verify_id", "requires verify_header; with Standard Webhooks the ID is always in the webhook-id header")
		}
		return nil
	}
	return s
}

// messageID returns the sender's message ID. It returns "" if the message has none.
func (s *scheme) messageID(r *contract.Inbound) string {
	path, inBody := strings.CutPrefix(s.id, bodyPrefix)
	id := ""
	if inBody {
		raw := json.RawMessage(r.Body)
		for name := range strings.SplitSeq(path, ".") {
			var fields map[string]json.RawMessage
			if json.Unmarshal(raw, &fields) != nil {
				return ""
			}
			raw = fields[name]
		}
		id, _ = payload.Scalar(raw)
	} else if s.id != "" {
		id = r.Header.Get(s.id)
	}
	if len(id) > event.MaxIDBytes {
		return ""
	}
	return id
}

// verify accepts a webhook if any signature in the header matches any key.
func (s *scheme) verify(keys []event.Secret, r *contract.Inbound, now time.Time) error {
	given := r.Header.Get(s.header)
	if given == "" {
		return &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: s.header + " is missing"}
	}
	parts := strings.FieldsFunc(given, func(c rune) bool { return c == ',' || c == ';' || c == ' ' })
	parts = parts[:min(len(parts), protocol.MaxSignatures)]
	stamp := ""
	if s.stamp != "" {
		if stamp = r.Header.Get(s.stamp); strings.EqualFold(s.stamp, s.header) {
			stamp = ""
			for _, part := range parts {
				if name, value, _ := strings.Cut(part, "="); name == "t" || name == "ts" {
					stamp = value
				}
			}
		}
		at, err := readStamp(stamp)
		if err != nil {
			return &contract.VerifyError{Code: contract.CodeTimestampInvalid, Reason: s.stamp + " has no Unix time, and no date and time with an offset"}
		}
		if err := protocol.CheckRecent(at.Unix(), s.stamp, now); err != nil {
			return err
		}
	}
	before, after, _ := strings.Cut(strings.ReplaceAll(s.template, "{timestamp}", stamp), "{body}")
	if protocol.SignedBy(keys, s.hash, protocol.ReadSignatures(parts, s.prefix, s.decode), []byte(before), r.Body, []byte(after)) != nil {
		return nil
	}
	return &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "no signature in " + s.header + " matches the body and this integration's secret"}
}

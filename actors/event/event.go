package event

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// Version is the version of the records that this release writes into the log.
const Version = 1

// Limits on events.
const (
	MaxPayloadBytes = 256 << 10 // size of a payload; if exceeded: payload_too_large
	MaxTypeBytes    = 64        // size of an event type's name; if exceeded: type_invalid
	MaxIDBytes      = 128       // size of an ID, including a payload's "weddingId" and "coupleId"; if exceeded: id_invalid or context_invalid
)

// Event is something that happened on a channel. Events are ordered by their sequence number in the log.
type Event struct {
	V             int             `json:"v"`
	ID            string          `json:"id"` // a UUIDv7, or chosen by the sender; unique per channel, see DedupKey
	Channel       string          `json:"channel"`
	Type          string          `json:"type"`                    // such as "timeline.updated"
	Payload       json.RawMessage `json:"payload"`                 // a JSON object, at most MaxPayloadBytes
	OccurredAt    time.Time       `json:"occurredAt"`              // as reported by the sender
	AcceptedAt    time.Time       `json:"acceptedAt"`              // when a node accepted it; latency is measured from here
	Source        string          `json:"source"`                  // "client:<user>", "api", "webhook:<integration>", "integration:<id>", "system"
	Client        string          `json:"client,omitempty"`        // ID of the client connection that published it
	CorrelationID string          `json:"correlationId,omitempty"` // shared by the event and everything it causes
	TraceParent   string          `json:"traceparent,omitempty"`   // W3C trace context
	WeddingID     string          `json:"weddingId,omitempty"`     // ID of the couple that the event is about
	Via           []string        `json:"via,omitempty"`           // integrations whose deliveries caused the event, oldest first; one per hop

	// Author is the owner for whom the sender speaks, such as supplierId=42 or coupleId=c1; see also AuthorChannel. It is
	// set only for events about a wedding, and not for those from an integration without an owner. It is empty but not nil
	// if the product itself has used the API, which distinguishes such events from those of releases without authors.
	Author map[string]string `json:"author,omitzero"`
	Origin *Origin           `json:"origin,omitempty"` // set if an integration forwarded an event about a wedding
	// Sender identifies the supplier, couple or user who caused an event without an Author; see [SenderOf].
	Sender string `json:"sender,omitempty"`
	// Copies is the number of channels on which an event about a wedding was published together, if there are several.
	Copies int `json:"copies,omitempty"`
	// Undated is set if the event announces a change of a wedding that has no start yet. Vendors that require one skip it.
	Undated bool    `json:"undated,omitempty"`
	Intent  *Intent `json:"intent,omitempty"`
	// Waited is how long the change was in the product's outbox before it was accepted. That time counts as latency.
	Waited Duration `json:"waited,omitzero"`
	// Bulk is set if the event is part of bulk work, such as an import. Its deliveries wait for others, unless they are urgent.
	Bulk bool `json:"bulk,omitempty"`
	// Heavy is set if both its caller and its wedding or channel had published much more than others just before. During a
	// backlog, it waits for the other events of its class.
	Heavy bool `json:"heavy,omitempty"`
	// Originals is set only if sanitizing has changed what the product published. Among responses, only data exports have it.
	Originals Originals `json:"originals,omitempty" hidden:"true"`
	// Publisher names the API key, the person or the outbox that has published the event, if Source does not; see [Event.PublishedBy].
	// Clients must not see it. It is the last stored field, so that [Public] can cut it off.
	Publisher string `json:"publisher,omitempty" hidden:"true"`

	// RoutedAgency is set when a delivery of the event is checked again. It is the agency that the wedding had at routing.
	RoutedAgency string `json:"-"`
	// UniqueID makes the log refuse the event, on all its channels, if a recent event has its ID and another [Event.Submission].
	// Otherwise such an event counts as a duplicate.
	UniqueID bool `json:"-"`
	// Current holds the facts of the event's wedding while the event is encoded for a person who may know them.
	Current *WeddingSummary `json:"-"`
	// EarlierNotes are those of a message's notes that were written before the cancellation or the reader's removal.
	EarlierNotes []string `json:"-"`
	// Composed is set if the event stands for a wedding's own message while the mappings are asked about it; see [Event.FromFacts].
	Composed bool `json:"-"`
	// Test marks a sample that is sent to test an integration. A message to a person says so.
	Test bool `json:"-"`

	Seq uint64 `json:"-"` // position in the event log; 0 before it is appended
}

// Prefixes of Event.Source for events that come from an integration. The integration's ID follows the prefix.
const (
	WebhookSource     = "webhook:"     // the event came from the integration's webhook
	IntegrationSource = "integration:" // the event was published by a delivery to the integration
)

// DedupKey returns the key by which the log deduplicates events: 22 characters from A-Za-z0-9_-.
//
// The key covers the ID and the channel, because clients choose their IDs independently. For a webhook, the key
// covers the source instead of the channel. Its ID is derived from the signature or the message, which must
// produce only one event on any channel.
func (ev *Event) DedupKey() string {
	scope := ev.Channel
	if strings.HasPrefix(ev.Source, WebhookSource) {
		scope = "/" + ev.Source // cannot collide with a channel name
	}
	sum := sha256.Sum256([]byte(scope + "\x00" + ev.ID))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

// SenderOf returns the short hash by which pacing and budgets know an owner. Variables besides the supplier's or the
// couple's ID do not make another sender.
func SenderOf(owner map[string]string) string {
	name := TenantOf(owner)
	for _, key := range []string{"coupleId", "supplierId"} {
		if owner[key] != "" {
			name = key + "=" + owner[key]
		}
	}
	sum := sha256.Sum256([]byte(name))
	return base64.RawStdEncoding.EncodeToString(sum[:6])
}

// CheckType returns an error if t is not a valid event type. A valid type has 1 to 64 characters from a-z 0-9 _ .
// and -, and starts with a letter.
func CheckType(t string) error {
	if t == "" || len(t) > MaxTypeBytes {
		return fmt.Errorf("event type %.80q: must be 1 to %d bytes long", t, MaxTypeBytes)
	}
	for i := range len(t) {
		c := t[i]
		letter := c >= 'a' && c <= 'z'
		digit := c >= '0' && c <= '9'
		separator := c == '.' || c == '_' || c == '-'
		allowedLater := i > 0 && (digit || separator)
		if !letter && !allowedLater {
			return fmt.Errorf("event type %q: must start with a letter and contain only a-z 0-9 . _ and -, as in timeline.updated", t)
		}
	}
	return nil
}

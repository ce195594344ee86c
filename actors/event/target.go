package event

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// ParticipantsID is the ID of the built-in integration that publishes events on the channels of their weddings' participants. The
// recipient of one of its deliveries is a role, or empty for all participants.
const ParticipantsID = "wedsync-participants"

// Target is a destination of a mapping, together with its delivery rules. It is a category, one integration, or the participants of
// the event's wedding.
type Target struct {
	Category     Category `json:"category,omitempty"`
	Integration  string   `json:"integration,omitempty"`
	Participants bool     `json:"participants,omitempty" doc:"Publishes the event on the channel of each participant of its wedding."`
	Roles        []string `json:"roles,omitempty" minItems:"1" doc:"Restricts participants to those with one of these roles. Default: all."`

	// Types restricts the target to some of the mapping's event types. Empty means all of them.
	Types []string `json:"types,omitempty"`
	// Recipients lists addresses in the vendor's format: an E.164 number, an email address or a Slack channel.
	// Each gets its own delivery. If it is empty, the integration's settings name the recipient.
	Recipients []string `json:"recipients,omitempty"`
	// QuietHours is a daily period in which nothing is sent. Deliveries are scheduled for its end.
	QuietHours *QuietHours `json:"quietHours,omitempty"`
	// Digest combines the events within a time window into one message.
	Digest *Digest `json:"digest,omitempty"`
	// Critical lists the event types that are sent immediately, despite QuietHours and Digest.
	Critical []string `json:"critical,omitempty"`
}

// QuietHours is a daily period in the recipient's time zone.
type QuietHours struct {
	From     string `json:"from"`     // local time, such as "22:00"
	To       string `json:"to"`       // such as "07:00": the first minute that is not quiet
	TimeZone string `json:"timeZone"` // an IANA name, such as "Europe/Paris"
}

// Digest sets how long events are collected for one message. The window starts with the first event.
type Digest struct {
	Window Duration `json:"window"` // such as "15m"
}

// Limits on a target's rules.
const (
	MinDigest = time.Second
	MaxDigest = 24 * time.Hour // window of a digest; if exceeded: mapping_invalid

	MaxRecipients     = 50  // recipients or roles of a target; if exceeded: mapping_invalid
	MaxRecipientBytes = 254 // size of a recipient; if exceeded: mapping_invalid. The longest email address (RFC 5321, 4.5.3.1.3).
)

// FieldError describes an invalid field. Field is a path such as "targets[0].recipients[1]".
type FieldError struct{ Field, Reason string }

func (e *FieldError) Error() string {
	if e.Field == "" {
		return e.Reason
	}
	return e.Field + ": " + e.Reason
}

// In returns a copy of the error with field prepended to its path.
func (e *FieldError) In(field string) *FieldError {
	if e.Field != "" {
		field += "." + e.Field
	}
	return &FieldError{field, e.Reason}
}

func fieldErrorf(field, format string, args ...any) *FieldError {
	return &FieldError{field, fmt.Sprintf(format, args...)}
}

const oneDestination = "set exactly one of category, integration and participants"

// check validates the target. types are the event types of its mapping.
func (t *Target) check(types []string) *FieldError {
	switch {
	case t.Participants:
		if err := t.checkParticipants(); err != nil {
			return err
		}
	case len(t.Roles) > 0:
		return fieldErrorf("roles", "applies only to a target with participants: true")
	case t.Integration == ParticipantsID:
		return fieldErrorf("integration", "%s is built in; set participants: true instead", ParticipantsID)
	case (t.Category == "") == (t.Integration == ""):
		return fieldErrorf("", oneDestination)
	case t.Category != "":
		if err := t.Category.Check(); err != nil {
			return fieldErrorf("", "%v", err)
		}
	default:
		if err := CheckID(t.Integration); err != nil {
			return fieldErrorf("", "%v", err)
		}
	}
	for field, types := range map[string][]string{"types": t.Types, "critical": t.Critical} {
		if len(types) > MaxMappingTypes {
			return fieldErrorf(field, "has %d items; the maximum is %d", len(types), MaxMappingTypes)
		}
	}
	for i, name := range t.Types {
		field := fmt.Sprintf("types[%d]", i)
		if err := CheckType(name); err != nil {
			return fieldErrorf(field, "%v", err)
		}
		if len(types) > 0 && !slices.Contains(types, name) {
			return fieldErrorf(field, "%s is not one of the mapping's types %v, so this target would never receive it", name, types)
		}
	}
	if t.Digest != nil && (time.Duration(t.Digest.Window) < MinDigest || time.Duration(t.Digest.Window) > MaxDigest) {
		return fieldErrorf("digest.window", "is %v; it must be between %v and %v", time.Duration(t.Digest.Window), MinDigest, MaxDigest)
	}
	if len(t.Critical) > 0 && t.QuietHours == nil && t.Digest == nil {
		return fieldErrorf("critical", "has no effect unless quietHours or digest is set")
	}
	for i, name := range t.Critical {
		if err := CheckType(name); err != nil {
			return fieldErrorf(fmt.Sprintf("critical[%d]", i), "%v", err)
		}
	}
	return checkRecipients("recipients", "an address", t.Recipients)
}

// checkParticipants validates what is particular to a target for the participants.
func (t *Target) checkParticipants() *FieldError {
	if t.Category != "" || t.Integration != "" {
		return fieldErrorf("", oneDestination)
	}
	if len(t.Recipients) > 0 || t.QuietHours != nil || t.Digest != nil {
		return fieldErrorf("", "remove recipients, quietHours and digest; each participant's own mappings and contact decide them")
	}
	return checkRecipients("roles", "a role", t.Roles)
}

// checkRecipients applies the checks that do not depend on the vendor to a list of addresses or roles. noun is what errors call an item.
func checkRecipients(list, noun string, all []string) *FieldError {
	if len(all) > MaxRecipients {
		return fieldErrorf(list, "has %d items; the maximum is %d", len(all), MaxRecipients)
	}
	for i, r := range all {
		field := fmt.Sprintf("%s[%d]", list, i)
		switch {
		case strings.TrimSpace(r) == "" || len(r) > MaxRecipientBytes || !printable(r):
			return fieldErrorf(field, "%.80q: %s must be 1 to %d bytes of printable UTF-8", r, noun, MaxRecipientBytes)
		case slices.Contains(all[:i], r):
			return fieldErrorf(field, "%s is listed twice", r)
		}
	}
	return nil
}

// Takes reports whether the target receives an event type that its mapping has already matched.
func (t *Target) Takes(eventType string) bool {
	return len(t.Types) == 0 || slices.Contains(t.Types, eventType)
}

package event

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Category groups vendors by their role in a wedding. A mapping can target a whole category.
// Besides the built-in categories, a team can use any name that passes Check.
type Category string

// Built-in categories.
const (
	PhotographyCRM       Category = "photography-crm"
	VenueManagement      Category = "venue-management"
	WhatsAppBusiness     Category = "whatsapp-business"
	SlackNotifications   Category = "slack-notifications"
	EmailService         Category = "email-service"
	SMSNotifications     Category = "sms-notifications"
	SupplierDashboards   Category = "supplier-dashboards"
	ProjectManagement    Category = "project-management"
	TimelineCoordination Category = "timeline-coordination"
	ClientCommunications Category = "client-communications"
	CalendarSync         Category = "calendar-sync" // kept up to date even if its owner is not notified
)

// Categories returns the built-in categories.
func Categories() []Category {
	return []Category{
		PhotographyCRM, VenueManagement, WhatsAppBusiness, SlackNotifications, EmailService, SMSNotifications,
		SupplierDashboards, ProjectManagement, TimelineCoordination, ClientCommunications, CalendarSync,
	}
}

// MaxCategoryBytes limits the size of a category's name; if exceeded: integration_invalid.
const MaxCategoryBytes = 64

// Custom reports whether c is set and is not a built-in category.
func (c Category) Custom() bool { return c != "" && !slices.Contains(Categories(), c) }

// Check returns an error unless c is a valid name. Names have one spelling, so that Florist and florist cannot become
// two categories.
func (c Category) Check() error {
	beginsWithLetter := c != "" && c[0] >= 'a' && c[0] <= 'z'
	if !beginsWithLetter || len(c) > MaxCategoryBytes || strings.Trim(string(c), "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return fmt.Errorf("%.80q is not a valid category; use up to %d characters from a-z 0-9 and -, beginning with a letter, such as florist or %s",
			c, MaxCategoryBytes, PhotographyCRM)
	}
	return nil
}

// Integration is one connection to one vendor for one owner. Its secrets are stored separately.
type Integration struct {
	V        int               `json:"v"`
	ID       string            `json:"id"` // see CheckID
	Name     string            `json:"name,omitempty"`
	Vendor   string            `json:"vendor"`
	Category Category          `json:"category"`        // set from the vendor's adapter, unless the adapter has no category
	Owner    map[string]string `json:"owner,omitempty"` // such as supplierId=42; it receives no events of other owners
	// ChargedTo is the tenant whose key stored the integration, if Owner has more variables than that key. It keeps
	// an owner from escaping the limits by adding variables. See Tenant.
	ChargedTo string `json:"chargedTo,omitempty"`
	// Everybody confirms that an integration without an owner should receive the events of all owners. A system that has
	// neither receives them too, but its webhooks change no wedding, and the API creates no such system.
	Everybody bool `json:"everybody,omitempty"`
	// Unencrypted confirms that the integration may call a public address without TLS.
	Unencrypted bool `json:"unencrypted,omitempty"`
	// Account is the ID of another integration whose settings and secrets this one shares. This integration keeps
	// its own recipient, language and time zone.
	Account  string          `json:"account,omitempty"`
	Settings json.RawMessage `json:"settings"`          // a JSON object that follows the adapter's schema
	Channel  string          `json:"channel,omitempty"` // Template of the channel that inbound webhooks go to
	Limits   Limits          `json:"limits,omitzero"`
	Disabled bool            `json:"disabled,omitempty"` // neither sends nor receives; its deliveries are skipped
	Paused   *Pause          `json:"paused,omitempty"`   // nothing is sent; its deliveries stay pending
	Resumed  time.Time       `json:"resumed,omitzero"`   // when an admin's pause last ended
	Created  time.Time       `json:"created,omitzero"`   // zero if created by a release that did not record it
	// HandedOver is when the integration last got another Tenant, who does not see the deliveries from before.
	HandedOver time.Time `json:"handedOver,omitzero"`

	// SecretsFor lists the addresses that the secrets were entered for. It is set only if the settings have since
	// changed to other addresses.
	SecretsFor []string `json:"secretsFor,omitempty"`
	// OldSecretsEnd is when secrets replaced by a rotation expire. If it is zero, they work until they are retired.
	OldSecretsEnd time.Time `json:"oldSecretsEnd,omitzero"`

	Revision uint64 `json:"-"` // revision in the configuration store; 0 if not stored yet
	Chat     bool   `json:"-"` // the registry derives it from the settings; see ChatMedium
}

// Pause records why an integration is paused, by whom and since when.
type Pause struct {
	Reason string    `json:"reason"`
	By     string    `json:"by"` // "admin:<name>", or PausedBySystem
	At     time.Time `json:"at"`
}

// PausedBySystem is the value of Pause.By for an automatic pause, after a response that only an admin can fix.
const PausedBySystem = "system"

// Wanted reports whether an admin requested the pause. It returns false for an automatic pause and for nil.
func (p *Pause) Wanted() bool { return p != nil && p.By != PausedBySystem }

// Reasons for an automatic pause that only the integration's owner can end, by connecting it again.
const (
	ReasonRevoked         = "access_revoked"
	ReasonCalendarDeleted = "calendar_deleted"
)

// NeedsConsent reports whether the pause is automatic, and has one of the reasons that only the owner can fix. p may be nil.
func (p *Pause) NeedsConsent() bool {
	automatic := p != nil && !p.Wanted()
	return automatic && (strings.HasPrefix(p.Reason, ReasonRevoked) || strings.HasPrefix(p.Reason, ReasonCalendarDeleted))
}

// NeedsConsent is like [Pause.NeedsConsent].
func (h *Health) NeedsConsent() bool {
	return h.State == Paused && (&Pause{Reason: h.Reason, By: PausedBySystem}).NeedsConsent()
}

// Limits are the limits of one integration. A zero field uses the vendor's default, or else the node's.
type Limits struct {
	PerSecond       float64  `json:"perSecond,omitzero"`       // calls per second
	Burst           int      `json:"burst,omitzero"`           // calls allowed in one burst
	PerRecipient    Duration `json:"perRecipient,omitzero"`    // minimum interval between calls to one recipient
	RecipientBurst  int      `json:"recipientBurst,omitzero"`  // calls allowed in one burst to one recipient; default 1
	MaxInFlight     int      `json:"maxInFlight,omitzero"`     // concurrent calls; default 20, or 100 without an owner
	WebhooksPerHour int      `json:"webhooksPerHour,omitzero"` // inbound, verified; default 1000
	Timeout         Duration `json:"timeout,omitzero"`         // timeout of one attempt; default 30 s
	ParkLimit       Duration `json:"parkLimit,omitzero"`       // a delivery pending for longer is dead-lettered; default 48 h
	PerDay          int      `json:"perDay,omitzero"`          // messages per UTC day, including those of the integrations that share this account; default unlimited
	Unpaced         bool     `json:"unpaced,omitzero"`         // people get each message separately, however many one author causes in a row
}

// Or returns l with each zero field taken from other. As an exception, if l sets a rate, the matching burst is
// not taken from other, because a burst chosen for a different rate could defeat the limit.
func (l Limits) Or(other Limits) Limits {
	if l.PerSecond == 0 {
		l.PerSecond, l.Burst = other.PerSecond, cmp.Or(l.Burst, other.Burst)
	}
	if l.PerRecipient == 0 {
		l.PerRecipient, l.RecipientBurst = other.PerRecipient, cmp.Or(l.RecipientBurst, other.RecipientBurst)
	}
	l.MaxInFlight = cmp.Or(l.MaxInFlight, other.MaxInFlight)
	l.WebhooksPerHour = cmp.Or(l.WebhooksPerHour, other.WebhooksPerHour)
	l.PerDay = cmp.Or(l.PerDay, other.PerDay)
	l.Unpaced = l.Unpaced || other.Unpaced
	l.Timeout = cmp.Or(l.Timeout, other.Timeout)
	l.ParkLimit = cmp.Or(l.ParkLimit, other.ParkLimit)
	return l
}

// Duration is a time.Duration that is encoded in JSON as a string, such as "1m30s".
type Duration time.Duration

// MarshalText formats the duration like time.Duration.String. A negative duration, which can result from a clock
// adjustment, is written as 0s so that UnmarshalText accepts it.
func (d Duration) MarshalText() ([]byte, error) {
	return []byte(time.Duration(max(d, 0)).String()), nil
}

// UnmarshalText parses a duration like [ParseSpan], but rejects negative values.
func (d *Duration) UnmarshalText(text []byte) error {
	v, err := ParseSpan(string(text))
	if err != nil || v < 0 {
		return fmt.Errorf("invalid duration %.40q: use a value such as 500ms, 30s, 24h or 3d", text)
	}
	*d = Duration(v)
	return nil
}

// ParseSpan is like time.ParseDuration, but also accepts a leading number of days, as in 7d, 1.5d or 1d12h. A day
// has 24 hours.
func ParseSpan(text string) (time.Duration, error) {
	days, rest, ok := strings.Cut(text, "d")
	if !ok {
		return time.ParseDuration(text)
	}
	hours, err := time.ParseDuration(days + "h")
	var more time.Duration
	if err == nil && rest != "" {
		more, err = time.ParseDuration(rest)
	}
	malformed := err != nil || strings.Trim(days, "0123456789.") != "" || strings.ContainsAny(rest, "+-")
	if malformed || hours > (math.MaxInt64-more)/24 {
		return 0, fmt.Errorf("invalid duration %.40q", text)
	}
	return 24*hours + more, nil
}

// CheckID returns an error if id is not a valid integration or mapping ID: 1 to 64 characters from A-Za-z0-9_-.
func CheckID(id string) error {
	if id == "" || len(id) > MaxSegmentBytes {
		return fmt.Errorf("id %.80q: must be 1 to %d bytes long", id, MaxSegmentBytes)
	}
	if bad := firstDisallowed(id, func(c byte) bool { return segmentByte(c) && c != '.' }); bad != "" {
		return fmt.Errorf("id %q: %q is not allowed; an id may contain only A-Z a-z 0-9 _ and -", id, bad)
	}
	return nil
}

// Mapping routes events to integrations. It applies to events of the listed types on channels that match Pattern.
// If a target is a category, the event goes to each integration whose owner variables equal the values that the pattern captured.
type Mapping struct {
	V       int      `json:"v"`
	ID      string   `json:"id"`             // see CheckID
	Name    string   `json:"name,omitempty"` // display name; if empty, a description of the mapping is shown
	Pattern string   `json:"pattern"`
	Types   []string `json:"types,omitempty"` // empty means all types
	Targets []Target `json:"targets"`
	// Offered has the types from which a contact has chosen Types in the portal. The mapping also matches the types that are offered later.
	Offered []string `json:"offered,omitempty"`
	// When is an optional condition. The mapping ignores events for which the expression is false.
	When string `json:"when,omitempty"`
	// Fields maps payload field names to expressions. Each expression adds or replaces that field in the
	// delivered payload. The stored event is not changed.
	Fields map[string]string `json:"fields,omitempty"`
	// Shared declares that the channels belong to no owner, although their names have a segment in the place of an ID.
	Shared bool `json:"shared,omitempty"`
	// ChargedTo is the tenant whose limits the mapping counts toward. It is empty if no owner has stored the mapping.
	ChargedTo string `json:"chargedTo,omitempty"`

	Revision uint64 `json:"-"`
}

// Limits on a mapping.
const (
	MaxMappingNameBytes  = 128     // size of a mapping's name; if exceeded: mapping_invalid
	MaxTargets           = 100     // targets of a mapping; if exceeded: mapping_invalid
	MaxMappingTypes      = 100     // event types in each list of a mapping or a target; if exceeded: mapping_invalid
	MaxExpressionBytes   = 4 << 10 // size of an expression; if exceeded: mapping_invalid
	MaxMappingFields     = 32      // payload fields that a mapping sets; if exceeded: mapping_invalid
	MaxMappingFieldBytes = 64      // size of such a field's name; if exceeded: mapping_invalid
)

// Validate returns an error that describes the first problem with the mapping.
func (m *Mapping) Validate() error {
	if err := CheckID(m.ID); err != nil {
		return fmt.Errorf("mapping: %w", err)
	}
	if len(m.Name) > MaxMappingNameBytes || !utf8.ValidString(m.Name) {
		return fmt.Errorf("mapping %s: name: must be UTF-8 of at most %d bytes", m.ID, MaxMappingNameBytes)
	}
	if _, err := ParsePattern(m.Pattern); err != nil {
		return fmt.Errorf("mapping %s: pattern: %w", m.ID, err)
	}
	if len(m.Types) > MaxMappingTypes {
		return fmt.Errorf("mapping %s: types: has %d items; the maximum is %d, or omit types to match all events", m.ID, len(m.Types), MaxMappingTypes)
	}
	for _, t := range m.Types {
		if err := CheckType(t); err != nil {
			return fmt.Errorf("mapping %s: types: %w", m.ID, err)
		}
	}
	if len(m.Targets) == 0 {
		return fmt.Errorf("mapping %s: targets: name at least one category or integration, or the participants", m.ID)
	}
	if len(m.Targets) > MaxTargets {
		return fmt.Errorf("mapping %s: targets: has %d items; the maximum is %d, so move the rest to another mapping", m.ID, len(m.Targets), MaxTargets)
	}
	for i := range m.Targets {
		if err := m.Targets[i].check(m.Types); err != nil {
			return fmt.Errorf("mapping %s: %w", m.ID, err.In(fmt.Sprintf("targets[%d]", i)))
		}
	}
	return cmp.Or(m.checkShared(), m.checkExpressions())
}

// checkShared checks that a shared mapping cannot open an owner's channel by accident, or by an owner's choice.
func (m *Mapping) checkShared() error {
	if !m.Shared {
		return nil
	}
	if m.ChargedTo != "" {
		return fmt.Errorf("mapping %s: shared: only a key without an owner can share a channel", m.ID)
	}
	if strings.ContainsAny(m.Pattern, "*{") {
		return fmt.Errorf("mapping %s: shared: %s can match an owner's channel; name one channel, such as supplier:dashboard:all", m.ID, m.Pattern)
	}
	return nil
}

// checkExpressions checks the names and sizes of the expressions without compiling them.
func (m *Mapping) checkExpressions() error {
	if len(m.When) > MaxExpressionBytes {
		return fmt.Errorf("mapping %s: when: has %d bytes; the maximum is %d", m.ID, len(m.When), MaxExpressionBytes)
	}
	if len(m.Fields) > MaxMappingFields {
		return fmt.Errorf("mapping %s: fields: has %d items; the maximum is %d", m.ID, len(m.Fields), MaxMappingFields)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Fields)) {
		switch source := m.Fields[name]; {
		case name == "" || len(name) > MaxMappingFieldBytes || !printable(name):
			return fmt.Errorf("mapping %s: fields: %.80q: a name must be 1 to %d bytes of printable UTF-8", m.ID, name, MaxMappingFieldBytes)
		case strings.TrimSpace(source) == "":
			return fmt.Errorf("mapping %s: fields.%s: the expression is empty", m.ID, name)
		case len(source) > MaxExpressionBytes:
			return fmt.Errorf("mapping %s: fields.%s: has %d bytes; the maximum is %d", m.ID, name, len(source), MaxExpressionBytes)
		}
	}
	return nil
}

func printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

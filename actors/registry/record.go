package registry

import (
	"errors"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
)

// Key prefixes in the buckets, each followed by an ID. The index ignores keys with other prefixes.
const (
	integrationPrefix = "integration."
	mappingPrefix     = "mapping."
)

// Limits on the stored data of one integration. They keep the memory for 100,000 integrations small, and are far
// above what any vendor needs.
const (
	MaxNameBytes     = 128                      // size of an integration's name; if exceeded: integration_invalid
	MaxSettingsBytes = 16 << 10                 // size of an integration's settings; if exceeded: integration_invalid
	MaxSecretBytes   = 8 << 10                  // size of an integration's secrets; if exceeded: secrets_invalid
	MaxOwnerVars     = event.MaxChannelSegments // variables in an integration's owner; if exceeded: integration_invalid. A pattern cannot capture more.
)

// decodeIntegration decodes a stored integration. id is the ID in its key. A value that a newer release might
// support, such as an unknown vendor, is not an error here; Entry.Connection reports it.
func decodeIntegration(id string, data []byte, revision uint64) (event.Integration, error) {
	var in event.Integration
	if err := decodeRecord(data, &in, &in.V); err != nil {
		return event.Integration{}, err
	}
	if in.ID != id {
		return event.Integration{}, fmt.Errorf("the record has a different id, %.80q", in.ID)
	}
	in.Revision = revision
	return in, checkIntegration(in)
}

// decodeRoute decodes and compiles a stored mapping.
func decodeRoute(id string, data []byte, revision uint64) (*route, error) {
	var m event.Mapping
	if err := decodeRecord(data, &m, &m.V); err != nil {
		return nil, err
	}
	if m.ID != id {
		return nil, fmt.Errorf("the record has a different id, %.80q", m.ID)
	}
	if err := m.Validate(); err != nil {
		return nil, err
	}
	m.Revision = revision
	r, err := newRoute(m)
	if err == nil {
		r.digest = shorthash.Number(id, string(data))
	}
	return r, err
}

// decodeRecord decodes a record of the current version or an older one. A newer record may have a different
// structure, so a version mismatch is reported in preference to a decoding error.
func decodeRecord(data []byte, into any, version *int) error {
	err := event.Decode(data, into)
	if err != nil {
		var only struct {
			V int `json:"v"`
		}
		if event.Decode(data, &only) != nil {
			return fmt.Errorf("invalid JSON record: %w", err)
		}
		*version = only.V
	}
	switch {
	case *version > event.Version:
		return fmt.Errorf("written by a newer release (version %d; this release reads up to version %d)", *version, event.Version)
	case *version < 1:
		return fmt.Errorf("invalid record version %d", *version)
	case err != nil:
		return fmt.Errorf("unexpected record format: %w", err)
	}
	return nil
}

// checkIntegration applies the checks that do not depend on the vendor.
func checkIntegration(in event.Integration) error {
	if err := event.CheckID(in.ID); err != nil {
		return err
	}
	switch {
	case in.Vendor == "":
		return errors.New("vendor: is required")
	case !event.ValidSegment(string(in.Category)):
		return fmt.Errorf("category: %.80q is not a valid category", in.Category)
	case len(in.Name) > MaxNameBytes || !utf8.ValidString(in.Name):
		return fmt.Errorf("name: must be UTF-8 of at most %d bytes", MaxNameBytes)
	case len(in.Settings) > MaxSettingsBytes:
		return fmt.Errorf("settings: has %d bytes; the maximum is %d", len(in.Settings), MaxSettingsBytes)
	case in.Everybody && len(in.Owner) > 0:
		return errors.New("everybody: cannot be combined with an owner; remove one of the two")
	case len(in.Owner) > MaxOwnerVars:
		return fmt.Errorf("owner: has %d variables; the maximum is %d, the number of segments in a channel", len(in.Owner), MaxOwnerVars)
	}
	for name, value := range in.Owner {
		if !validVar(name) {
			return fmt.Errorf("owner: %.80q is not a valid variable name; use letters, digits and _, as in supplierId", name)
		}
		if !event.ValidSegment(value) {
			return fmt.Errorf("owner: %s=%.80q can never match, because the value is not a valid channel segment", name, value)
		}
	}
	if in.Channel != "" {
		if _, err := event.ParseTemplate(in.Channel); err != nil {
			return err
		}
	}
	if in.Limits.PerDay != 0 && in.Account != "" {
		return fmt.Errorf("limits.perDay: applies to a whole account; set it on %.80q instead", in.Account)
	}
	return checkLimits(in.Limits)
}

func checkLimits(l event.Limits) error {
	switch {
	case l.PerSecond < 0 || math.IsNaN(l.PerSecond) || math.IsInf(l.PerSecond, 0):
		return fmt.Errorf("limits.perSecond: is %v; use a positive number, or 0 for the vendor's default", l.PerSecond)
	case l.Burst < 0:
		return fmt.Errorf("limits.burst: is %d; use a positive number, or 0 for the vendor's default", l.Burst)
	case l.RecipientBurst < 0:
		return fmt.Errorf("limits.recipientBurst: is %d; use a positive number, or 0 for the vendor's default", l.RecipientBurst)
	case l.MaxInFlight < 0:
		return fmt.Errorf("limits.maxInFlight: is %d; use a positive number, or 0 for the default", l.MaxInFlight)
	case l.WebhooksPerHour < 0:
		return fmt.Errorf("limits.webhooksPerHour: is %d; use a positive number, or 0 for the default", l.WebhooksPerHour)
	case l.PerDay < 0:
		return fmt.Errorf("limits.perDay: is %d; use a positive number, or 0 for no ceiling", l.PerDay)
	case l.PerRecipient < 0 || l.Timeout < 0 || l.ParkLimit < 0:
		return errors.New("limits: a duration is negative; use a positive duration, or 0 for the default")
	}
	return nil
}

// validVar reports whether name is a valid name for a capture in a pattern.
func validVar(name string) bool {
	_, err := event.ParsePattern("{" + name + "}")
	return err == nil
}

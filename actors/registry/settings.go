package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wording"
)

const settingsKey = "settings"

// Settings are the settings of the installation or an agency that can change while it runs. A zero field is not set.
type Settings struct {
	Name          string   `json:"name,omitempty" doc:"The planner's or agency's name."`
	Logo          string   `json:"logo,omitempty" doc:"The URL of a public image."`
	TimeZone      string   `json:"timeZone,omitempty" doc:"The time zone of new weddings, unless they state another."`
	URL           string   `json:"url,omitempty" doc:"The public URL, like portal.url."`
	Accounts      []string `json:"accounts,omitempty" doc:"Like portal.accounts."`
	Country       string   `json:"country,omitempty" doc:"Like contacts.country."`
	PlannerEmail  string   `json:"plannerEmail,omitempty" doc:"Like planner.email."`
	PlannerMobile string   `json:"plannerMobile,omitempty" doc:"Like planner.mobile."`
	Reminders     *bool    `json:"reminders,omitempty" doc:"Like reminders.enabled."`
	MovedBy       string   `json:"movedBy,omitempty" doc:"Who may move or cancel a wedding. By default, the planner and the couple may, and suppliers propose it. With api, the couple propose it too. With anyone, suppliers decide the date, time, place and status themselves."`
	MinorFacts    []string `json:"minorFacts,omitzero" doc:"The facts whose changes ask nobody unless they name who must confirm, such as guestCount. For an agency, null restores the installation's list."`

	Color          string            `json:"color,omitempty" example:"#2f4f46" doc:"An agency's color in messages and pages."`
	ReplyTo        string            `json:"replyTo,omitempty" doc:"The address that gets the replies to an agency's mails. They then do not appear in wedsync."`
	Language       string            `json:"language,omitempty" example:"de" doc:"The language of an agency's messages to people who have not chosen one."`
	FactOwners     map[string]string `json:"factOwners,omitempty" doc:"An agency's replacement for weddings.factOwners."`
	PreflightAt    string            `json:"preflightAt,omitempty" example:"07:00" doc:"When an agency gets its daily preflight, in its time zone."`
	MessagesPerDay int               `json:"messagesPerDay,omitempty" minimum:"0" doc:"An agency's budget at the installation's accounts. Only an admin sets it. Default: owners.messagesPerDay."`
}

// Reminds reports whether the settings turn reminders on.
func (s Settings) Reminds() bool { return s.Reminders != nil && *s.Reminders }

// Stored is the record of what has been set or learned while the installation ran.
type Stored struct {
	V           int      `json:"v"`
	Settings    Settings `json:"settings"`
	FailedTests []string `json:"failedTests,omitempty"` // the integrations whose last test failed, oldest first
	Layouts     []Layout `json:"layouts,omitempty"`     // newest first

	revision uint64
	merged   Settings // with Config.Fixed or, for an agency, with the installation's
}

// Layout holds what a planner has said about one kind of spreadsheet.
type Layout struct {
	Titles []string          `json:"titles"`
	Fields map[string]string `json:"fields,omitempty"` // by title
	Dates  string            `json:"dates,omitempty"`  // dmy or mdy

	Answers map[string]string `json:"answers,omitempty"` // about its columns and their values, by the ID of the question
}

// Check brings the settings into their canonical form. Its error is an *event.FieldError.
func (s *Settings) Check() error {
	var invalid *event.FieldError
	check := func(field string, value *string, parse func(string) (string, error)) {
		if *value = strings.TrimSpace(*value); *value != "" && invalid == nil {
			var err error
			if *value, err = parse(*value); err != nil {
				invalid = &event.FieldError{Field: field, Reason: err.Error()}
			}
		}
	}
	must := func(advice string, valid func(string) bool) func(string) (string, error) {
		return func(text string) (string, error) {
			if !valid(text) {
				return "", fmt.Errorf("%.80q %s", text, advice)
			}
			return text, nil
		}
	}
	s.URL = strings.TrimRight(strings.TrimSpace(s.URL), "/")
	check("name", &s.Name, must("must be one line of at most 60 characters", func(text string) bool {
		return utf8.RuneCountInString(text) <= 60 && !strings.ContainsAny(text, "\r\n")
	}))
	check("logo", &s.Logo, must("must be the web address of an image, such as https://example.com/logo.png", func(text string) bool { return webURL(text) != nil }))
	check("url", &s.URL, must("must be a web address without a path, such as https://sync.example.com", func(text string) bool {
		u := webURL(text)
		return u != nil && u.Scheme+"://"+u.Host == text
	}))
	check("timeZone", &s.TimeZone, must("is not a time zone; use a name such as Europe/Berlin", func(text string) bool { return fact.Location(text) != nil }))
	check("movedBy", &s.MovedBy, must("must be api, anyone or empty", func(text string) bool { return text == "api" || text == "anyone" }))
	check("country", &s.Country, address.ParseCountry)
	email := func(text string) (string, error) {
		a, err := address.ParseEmail(text)
		return a.Value, err
	}
	check("plannerEmail", &s.PlannerEmail, email)
	check("replyTo", &s.ReplyTo, email)
	check("color", &s.Color, must("must be a color such as #2f4f46", regexp.MustCompile(`^#[0-9a-fA-F]{6}$`).MatchString))
	check("language", &s.Language, must("is not one of "+strings.Join(wording.Languages(), ", "), func(text string) bool { return slices.Contains(wording.Languages(), text) }))
	check("preflightAt", &s.PreflightAt, must("must be a time such as 07:00", regexp.MustCompile(`^([01]\d|2[0-3]):[0-5]\d$`).MatchString))
	check("plannerMobile", &s.PlannerMobile, func(text string) (string, error) {
		a, err := address.ParsePhone(text, s.Country)
		return a.Value, err
	})
	if invalid != nil {
		return invalid
	}
	return nil
}

// webURL returns nil unless text is an http or https URL of a reasonable length.
func webURL(text string) *url.URL {
	u, err := url.Parse(text)
	notHTTP := err != nil || u.Scheme != "http" && u.Scheme != "https"
	if notHTTP || u.Hostname() == "" {
		return nil
	}
	if u.User != nil || len(text) > 1000 {
		return nil
	}
	return u
}

// SettingsStore has the settings of the installation and of each agency.
type SettingsStore struct {
	r           *Registry
	records     sync.Map    // a *Stored for each agency, and for the installation under ""
	hasAgencies atomic.Bool // set once there has been one
}

// Fixed returns the JSON names of the settings that Config.Fixed has, in order.
func (ss *SettingsStore) Fixed() []string {
	var set map[string]json.RawMessage
	data, _ := json.Marshal(ss.r.config.Fixed) // text cannot fail
	_ = json.Unmarshal(data, &set)
	return slices.Sorted(maps.Keys(set))
}

// Installation returns the installation's settings that are in effect. The result is shared and must not be modified.
func (ss *SettingsStore) Installation() *Settings { return ss.Of("") }

// noSettings applies until the installation has a record. It is never modified.
var noSettings Settings

// Of is like Installation, for an agency. It returns the installation's if there is no such agency.
func (ss *SettingsStore) Of(agency string) *Settings {
	if s := ss.Stored(agency); s != nil {
		return &s.merged
	}
	if agency != "" {
		return ss.Of("")
	}
	return &noSettings
}

// Stored returns the record of an agency, or nil if there is none. The empty ID stands for the installation. The record is
// shared and must not be modified.
func (ss *SettingsStore) Stored(agency string) *Stored {
	found, _ := ss.records.Load(agency)
	s, _ := found.(*Stored)
	return s
}

// IDs returns the sorted IDs of all agencies.
func (as *Agencies) IDs() (ids []string) {
	for key := range as.r.Settings.records.Range {
		if id, _ := key.(string); id != "" {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func settingsKeyOf(agency string) recordKey {
	return recordKey{configBucket, strings.TrimSuffix(settingsKey+"."+agency, ".")}
}

// Change stores the record of the installation or an agency as edit leaves it, and creates the agency if necessary. It
// calls edit again if another write comes first.
func (ss *SettingsStore) Change(ctx context.Context, agency string, edit func(*Stored) error) error {
	key := settingsKeyOf(agency)
	return ss.r.retry(ctx, key, func() (uint64, error) {
		old, s := cmp.Or(ss.Stored(agency), &Stored{}), Stored{}
		overlay(&s, old)
		s.V = event.Version
		err := edit(&s)
		if err == nil {
			data, _ := json.Marshal(s) // text cannot fail
			_, err = ss.r.swap(ctx, key, data, old.revision)
		}
		return old.revision, err
	})
}

// Delete removes an agency's record. It returns ErrNotFound if there is none.
func (as *Agencies) Delete(ctx context.Context, agency string) error {
	return as.r.remove(ctx, settingsKeyOf(agency))
}

// overlay sets the fields that each layer has, in order. The result shares no memory with the layers.
func overlay[T any](to *T, layers ...*T) {
	for _, layer := range layers {
		data, _ := json.Marshal(layer) // text cannot fail
		_ = json.Unmarshal(data, to)
	}
}

// set makes a record current. It removes an agency whose record has no revision.
func (ss *SettingsStore) set(agency string, s Stored) bool {
	switch s.merged = (Settings{}); {
	case agency == "":
		overlay(&s.merged, &s.Settings, &ss.r.config.Fixed)
		ss.records.Store(agency, &s)
		for _, id := range ss.r.Agencies.IDs() {
			ss.set(id, *ss.Stored(id))
		}
	case s.revision == 0:
		ss.records.Delete(agency)
	default:
		ss.hasAgencies.Store(true)
		defaults := *ss.Installation()
		defaults.PlannerEmail, defaults.PlannerMobile = "", "" // they are another planner's
		overlay(&s.merged, &defaults, &s.Settings)
		ss.records.Store(agency, &s)
	}
	return true
}

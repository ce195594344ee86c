package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/address"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
	"github.com/wedsync/wedsync/cluster/journal"
)

const settingsKey = "settings"

// Settings are the installation's settings that can change while it runs. A zero field is not set.
type Settings struct {
	Name          string   `json:"name,omitempty" doc:"The planner's or agency's name."`
	Logo          string   `json:"logo,omitempty" doc:"The URL of a public image."`
	TimeZone      string   `json:"timeZone,omitempty" doc:"The time zone that is suggested for new weddings, and assumed by imports."`
	URL           string   `json:"url,omitempty" doc:"The public URL, like portal.url."`
	Accounts      []string `json:"accounts,omitempty" doc:"Like portal.accounts."`
	Country       string   `json:"country,omitempty" doc:"Like contacts.country."`
	PlannerEmail  string   `json:"plannerEmail,omitempty" doc:"Like planner.email."`
	PlannerMobile string   `json:"plannerMobile,omitempty" doc:"Like planner.mobile."`
	Reminders     bool     `json:"reminders,omitempty" doc:"Like reminders.enabled."`
	MovedBy       string   `json:"movedBy,omitempty" doc:"If it is api, others can only propose to move or cancel a wedding. It is like start and status in weddings.factOwners."`
}

// Stored is the record of what has been set or learned while the installation ran.
type Stored struct {
	V           int      `json:"v"`
	Settings    Settings `json:"settings"`
	FailedTests []string `json:"failedTests,omitempty"` // the integrations whose last test failed, oldest first
	Layouts     []Layout `json:"layouts,omitempty"`     // newest first

	revision uint64
	merged   Settings // with Config.Fixed
}

// Layout holds what a planner has said about one kind of spreadsheet.
type Layout struct {
	Titles []string          `json:"titles"`
	Fields map[string]string `json:"fields,omitempty"` // by title
	Dates  string            `json:"dates,omitempty"`  // dmy or mdy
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
	check("movedBy", &s.MovedBy, must("must be api or empty", func(text string) bool { return text == "api" }))
	check("country", &s.Country, address.ParseCountry)
	check("plannerEmail", &s.PlannerEmail, func(text string) (string, error) {
		a, err := address.ParseEmail(text)
		return a.Value, err
	})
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
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || len(text) > 1000 {
		return nil
	}
	return u
}

// Fixed returns the JSON names of the settings that Config.Fixed has, in order.
func (r *Registry) Fixed() []string {
	var set map[string]json.RawMessage
	data, _ := json.Marshal(r.config.Fixed) // text cannot fail
	_ = json.Unmarshal(data, &set)
	return slices.Sorted(maps.Keys(set))
}

// Settings returns the settings that are in effect. The result is shared and must not be modified.
func (r *Registry) Settings() *Settings { return &r.Stored().merged }

// Stored returns the stored record. It is shared and must not be modified.
func (r *Registry) Stored() *Stored {
	if s := r.settings.Load(); s != nil {
		return s
	}
	return &Stored{}
}

// Change stores the record as edit leaves it. It calls edit again if another write comes first.
func (r *Registry) Change(ctx context.Context, edit func(*Stored) error) error {
	key := recordKey{configBucket, settingsKey}
	for {
		s := *r.Stored()
		s.V, s.Settings.Accounts, s.FailedTests, s.Layouts = event.Version, slices.Clone(s.Settings.Accounts), slices.Clone(s.FailedTests), slices.Clone(s.Layouts)
		if err := cmp.Or(r.writable(key), edit(&s)); err != nil {
			return err
		}
		data, _ := json.Marshal(s) // text cannot fail
		var err error
		if s.revision == 0 {
			err = r.CreateCharged(ctx, "", settingsKey, data)
		} else {
			_, err = r.put(ctx, settingsKey, data, s.revision)
		}
		if !errors.Is(err, journal.ErrConflict) && !errors.Is(err, ErrConflict) {
			return err
		}
		if err := r.awaitConflictingWrite(ctx, key, s.revision); err != nil {
			return err
		}
	}
}

// setStored makes a record current.
func (r *Registry) setStored(s *Stored) bool {
	s.merged = s.Settings
	s.merged.Accounts = slices.Clone(s.merged.Accounts)
	fixed, _ := json.Marshal(r.config.Fixed) // text cannot fail
	_ = json.Unmarshal(fixed, &s.merged)
	r.settings.Store(s)
	return true
}

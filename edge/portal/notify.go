package portal

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const notifyPath = "/portal/notify"

// routeNotify adds the notification pages. A contact is stored as an integration that belongs to the guest and
// sends through one of the planner's accounts, plus mappings from the guest's channels. Both are created only
// after the guest has entered the code that was sent to the address.
func (p *Portal) routeNotify(mux *http.ServeMux) {
	p.endpoint(mux, "GET "+notifyPath, p.showContacts)
	p.endpoint(mux, "POST "+notifyPath, p.askForCode)
	p.endpoint(mux, "POST "+notifyPath+"/confirm", p.confirm)
	p.endpoint(mux, "POST "+notifyPath+"/forget", p.forgetCode)
	p.endpoint(mux, "POST "+notifyPath+"/resend", p.resendCode)
	p.endpoint(mux, "POST "+notifyPath+"/{id}/verify", p.verifyAgain)
	p.endpoint(mux, "GET "+notifyPath+"/{id}", p.showContact)
	p.endpoint(mux, "POST "+notifyPath+"/{id}", p.changeContact)
	p.endpoint(mux, "POST "+notifyPath+"/{id}/test", p.testContact)
	p.endpoint(mux, "POST "+notifyPath+"/{id}/delete", p.deleteContact)
}

// preferences says which updates a guest wants, and when.
type preferences struct {
	Types  []string          `json:"types"`
	Zone   string            `json:"zone,omitempty"` // time zone for the times in messages; empty if unknown
	Quiet  *event.QuietHours `json:"quiet,omitempty"`
	Window event.Duration    `json:"window,omitempty"` // digest window; 0 sends each update immediately
	Urgent bool              `json:"urgent,omitempty"` // cancellations and date changes skip quiet hours and digests
}

// target converts the preferences to a mapping target.
func (w *preferences) target(integration string) event.Target {
	t := event.Target{Integration: integration, QuietHours: w.Quiet}
	if w.Window > 0 {
		t.Digest = &event.Digest{Window: w.Window}
	}
	if w.Urgent && (w.Quiet != nil || t.Digest != nil) {
		t.Critical = []string{adapter.TypeWeddingCancelled, adapter.TypeWeddingDateChanged}
	}
	return t
}

// holds reports whether updates can be held for a digest or for quiet hours.
func (w *preferences) holds() bool { return w.Window > 0 || w.Quiet != nil }

// preferencesOf is the inverse of target.
func (v *visit) preferencesOf(m *api.Mapping, t *event.Target) preferences {
	w := preferences{Types: m.Types, Quiet: t.QuietHours, Urgent: len(t.Critical) > 0}
	if t.Digest != nil {
		w.Window = t.Digest.Window
	}
	// If nothing is held now, choosing a digest must not start to hold cancellations.
	w.Urgent = w.Urgent || !w.holds()
	if len(w.Types) == 0 { // a mapping without types matches all of them
		w.Types = v.allKinds()
	}
	return w
}

// choices returns the event types that a guest can choose from, with custom types last.
func (v *visit) choices() []topic {
	all := slices.Clone(v.topics)
	for _, t := range v.OwnTypes() {
		if !slices.ContainsFunc(all, func(h topic) bool { return h.kind == t.Name }) {
			all = append(all, topic{t.Name, t.Title, t.Description})
		}
	}
	return all
}

func (v *visit) allKinds() (all []string) {
	for _, h := range v.choices() {
		all = append(all, h.kind)
	}
	return all
}

// defaultPreferences returns the initial values of the form.
func (v *visit) defaultPreferences() preferences {
	return preferences{Types: v.allKinds(), Urgent: true}
}

// readPreferences reads the submitted form.
func readPreferences(r *http.Request) preferences {
	w := preferences{Urgent: r.PostFormValue("urgent") != "", Zone: strings.TrimSpace(r.PostFormValue("zone"))}
	w.Types = r.PostForm["type"] // PostFormValue has parsed the form
	if r.PostFormValue("quiet") != "" {
		w.Quiet = &event.QuietHours{From: r.PostFormValue("from"), To: r.PostFormValue("to"), TimeZone: w.Zone}
	}
	if window, err := event.ParseSpan(r.PostFormValue("window")); err == nil {
		w.Window = event.Duration(window)
	}
	return w
}

// contact is an address at which the guest receives notifications.
type contact struct {
	told        api.Told
	vendor      string
	preferences preferences
	trouble     bool
	unmapped    bool
	unreachable string // why the address is known to fail
}

// account is one of the planner's integrations through which notifications can be sent.
type account struct{ id, vendor string }

func (v *visit) accounts() (all []account) {
	for _, id := range v.page.Accounts {
		if vendor := v.AccountVendor(id); vendor != "" {
			all = append(all, account{id, vendor})
		}
	}
	return all
}

// contacts returns the guest's confirmed contacts.
func (v *visit) contacts() (all []contact, err error) {
	systems, err := v.Integrations(v.Context(), "", 1000)
	if err != nil {
		return nil, err
	}
	mappings, err := v.Mappings(v.Context(), "", 1000)
	if err != nil {
		return nil, err
	}
	for _, in := range systems {
		if in.Account == "" {
			continue
		}
		var settings struct {
			To, Language string
			Zone         string `json:"time_zone"`
		}
		_ = json.Unmarshal(in.Settings, &settings) // StoreTold wrote these settings, so they are valid
		one := contact{vendor: in.Vendor, trouble: len(in.Problems) > 0}
		one.told = api.Told{ID: in.ID, Account: in.Account, Address: settings.To, Language: settings.Language, TimeZone: settings.Zone}
		for i := range mappings {
			if t := targetOf(&mappings[i], in.ID); t != nil {
				one.preferences = v.preferencesOf(&mappings[i], t)
			}
		}
		if weddings := v.portal.cfg.Calendars.weddings.Load(); weddings != nil {
			m, _ := weddings.Directory().Describe(wedding.Address{Integration: in.ID})
			one.unreachable = m.Unreachable
		}
		one.preferences.Zone = settings.Zone
		all = append(all, one)
	}
	return all, nil
}

// targetOf returns the mapping's target for an integration, or nil.
func targetOf(m *api.Mapping, integration string) *event.Target {
	for i := range m.Targets {
		if m.Targets[i].Integration == integration {
			return &m.Targets[i]
		}
	}
	return nil
}

// contact returns the guest's contact with the given integration ID.
func (v *visit) contact(id string) (contact, error) {
	all, err := v.contacts()
	if err != nil {
		return contact{}, err
	}
	at := slices.IndexFunc(all, func(w contact) bool { return w.told.ID == id })
	if at < 0 {
		return contact{}, problem.New(problem.IntegrationUnknown, "there is no integration %.80q", id)
	}
	return all[at], nil
}

// contactForm is a submitted form and its validation error.
type contactForm struct {
	account, address string
	preferences      preferences
	wrong            string // error message for the guest
	status           int    // HTTP status of that error; default 422
}

func (p *Portal) showContacts(w http.ResponseWriter, v *visit) {
	p.showContactsWith(w, v, http.StatusOK, contactForm{preferences: v.defaultPreferences()})
}

func (p *Portal) showContactsWith(w http.ResponseWriter, v *visit, status int, form contactForm) {
	all, err := v.contacts()
	if err != nil {
		p.fail(w, v, err)
		return
	}
	healths, _ := v.Healths(v.Context()) // the page is still useful without health data
	for i := range all {
		all[i].unmapped = slices.ContainsFunc(healths, func(h event.Health) bool { return h.Integration == all[i].told.ID && h.Reason == api.UnmappedReason })
	}
	waiting, err := p.pendingOf(v)
	if err != nil {
		p.fail(w, v, err)
		return
	}
	p.send(w, v.Request, status, layout(v, v.notifyTitle, notifyPath, contactsPage(v, all, v.accounts(), waiting, form)))
}

// validate returns an error message for the guest, or "" if the preferences are valid.
func (v *visit) validate(w *preferences) string {
	if len(w.Types) == 0 {
		return v.chooseNews
	}
	if _, err := time.LoadLocation(w.Zone); err != nil {
		return v.wrongHours
	}
	if registry.CheckMapping(event.Mapping{ID: "wish", Pattern: "a", Types: w.Types, Targets: []event.Target{w.target("a")}}) != nil {
		return v.wrongHours // the quiet hours are the only free-form input left
	}
	return ""
}

// askForCode sends a code to the submitted address, and stores the preferences until the code is confirmed.
func (p *Portal) askForCode(w http.ResponseWriter, v *visit) {
	form := contactForm{account: v.PostFormValue("account"), address: strings.TrimSpace(v.PostFormValue("address")), preferences: readPreferences(v.Request)}
	p.submitContact(w, v, form)
}

// resendCode sends a new code to the address that awaits confirmation.
func (p *Portal) resendCode(w http.ResponseWriter, v *visit) {
	one, err := p.pendingOf(v)
	if err != nil {
		p.fail(w, v, err)
		return
	}
	p.submitContact(w, v, contactForm{account: one.Told.Account, address: one.Told.Address, preferences: one.Wish})
}

// verifyAgain sends a code to a contact that has become unreachable.
func (p *Portal) verifyAgain(w http.ResponseWriter, v *visit) {
	one, err := v.contact(v.PathValue("id"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	p.submitContact(w, v, contactForm{account: one.told.Account, address: one.told.Address, preferences: one.preferences})
}

func (p *Portal) submitContact(w http.ResponseWriter, v *visit, form contactForm) {
	accounts := v.accounts()
	at := slices.IndexFunc(accounts, func(a account) bool { return a.id == form.account })
	if at < 0 {
		form.wrong = v.chooseContact
	} else {
		form.wrong = v.validate(&form.preferences)
	}
	if form.wrong == "" {
		form.wrong = p.sendCode(v, accounts[at], &form)
	}
	if form.wrong != "" {
		p.showContactsWith(w, v, cmp.Or(form.status, http.StatusUnprocessableEntity), form)
		return
	}
	redirect(w, v, notifyPath, "code")
}

// language returns the page's language, or "" if the account's WhatsApp templates are not approved in it.
func (v *visit) language(a account) string {
	if a.vendor == "whatsapp" {
		return v.TemplateLanguage(a.id, v.code)
	}
	return v.code
}

// changeContact saves new preferences for a contact.
func (p *Portal) changeContact(w http.ResponseWriter, v *visit) {
	one, err := v.contact(v.PathValue("id"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	before := one.preferences
	one.preferences = readPreferences(v.Request)
	if wrong := v.validate(&one.preferences); wrong != "" {
		p.send(w, v.Request, http.StatusUnprocessableEntity, layout(v, v.notifyTitle, notifyPath, contactPage(v, &one, wrong)))
		return
	}
	err = v.applyPreferences(v.Context(), one.told.ID, &one.preferences)
	if err == nil && one.preferences.Zone != one.told.TimeZone {
		one.told.TimeZone = one.preferences.Zone
		_, err = v.StoreTold(v.Context(), one.told)
	}
	if err != nil {
		p.fail(w, v, err)
		return
	}
	if before.holds() && one.preferences.holds() {
		redirect(w, v, notifyPath, "held")
		return
	}
	redirect(w, v, notifyPath, "saved")
}

func (p *Portal) showContact(w http.ResponseWriter, v *visit) {
	one, err := v.contact(v.PathValue("id"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	p.show(w, v, v.notifyTitle, notifyPath, contactPage(v, &one, ""))
}

// applyPreferences maps the guest's channels to an integration with the given preferences. It updates existing
// mappings in place instead of recreating them, so that no event is missed.
func (v *visit) applyPreferences(ctx context.Context, integration string, w *preferences) error {
	stored, err := v.Mappings(ctx, "", 1000)
	if err != nil {
		return err
	}
	patterns := v.invited.Patterns()
	for i := range stored {
		m := &stored[i]
		if targetOf(m, integration) == nil || len(m.Targets) > 1 {
			continue
		}
		at := slices.Index(patterns, m.Pattern)
		if at < 0 {
			err = v.DeleteMapping(ctx, m.ID)
		} else {
			patterns = slices.Delete(patterns, at, at+1)
			m.Types, m.Targets, m.Revision = w.Types, []event.Target{w.target(integration)}, 0
			_, err = v.PutMapping(ctx, *m)
		}
		if err != nil {
			return err
		}
	}
	var created []api.Mapping
	for _, pattern := range patterns {
		m, err := v.CreateMappingOnce(ctx, integration+" "+pattern, api.Mapping{Pattern: pattern, Types: w.Types, Targets: []event.Target{w.target(integration)}})
		if err != nil {
			return err
		}
		created = append(created, m)
	}
	return v.dropWithdrawn(ctx, created)
}

// dropWithdrawn deletes the new mappings whose channels a newer link withdrew while they were being stored.
func (v *visit) dropWithdrawn(ctx context.Context, created []api.Mapping) error {
	before := v.Local
	if err := v.loadChannels(); err != nil {
		return err
	}
	for _, m := range created {
		if v.Caller().Covers(m.Pattern, nil) {
			continue
		}
		if err := before.DeleteMapping(ctx, m.ID); err != nil && problem.Of(err).Code != problem.MappingUnknown {
			return err
		}
	}
	return nil
}

// mapNewSystem is like applyPreferences for a new integration. If the guest is at a limit, it deletes the
// integration, which would otherwise look connected but miss updates.
func (v *visit) mapNewSystem(integration string, w *preferences) error {
	err := v.applyPreferences(v.Context(), integration, w)
	if atLimit(err) {
		return cmp.Or(v.removeSystem(integration), err)
	}
	return err
}

// testContact sends a test message.
func (p *Portal) testContact(w http.ResponseWriter, v *visit) {
	one, err := v.contact(v.PathValue("id"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	attempt, err := v.Test(v.Context(), one.told.ID)
	if atLimit(err) {
		p.fail(w, v, err)
		return
	}
	if err != nil || attempt.Verdict != adapter.KindDelivered.String() {
		redirect(w, v, notifyPath, "untested")
		return
	}
	redirect(w, v, notifyPath, "tested")
}

// deleteContact stops the notifications to a contact.
func (p *Portal) deleteContact(w http.ResponseWriter, v *visit) {
	one, err := v.contact(v.PathValue("id"))
	if err == nil {
		err = v.removeSystem(one.told.ID)
	}
	if err != nil {
		p.fail(w, v, err)
		return
	}
	redirect(w, v, notifyPath, "removed")
}

// removeSystem deletes an integration and the mappings that have no other target.
func (v *visit) removeSystem(integration string) error {
	mappings, err := v.Mappings(v.Context(), "", 1000)
	if err != nil {
		return err
	}
	for i := range mappings {
		if m := &mappings[i]; targetOf(m, integration) != nil && len(m.Targets) == 1 {
			if err := v.DeleteMapping(v.Context(), m.ID); err != nil {
				return err
			}
		}
	}
	return v.DeleteIntegration(v.Context(), integration)
}

// whyUnreachable explains the reason of an unreachable address.
func (t *texts) whyUnreachable(reason string) string {
	switch reason {
	case event.ReasonBounced:
		return t.bounced
	case event.ReasonComplained:
		return t.complained
	}
	return t.optedOut
}

// contactName returns the display name of a notification vendor.
func (t *texts) contactName(vendor string) string {
	return cmp.Or(map[string]string{"email": t.email, "whatsapp": "WhatsApp", "sms": "SMS"}[vendor], vendor)
}

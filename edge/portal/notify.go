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
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const notifyPath = "/portal/notify"

// routeNotify adds the notification pages. A contact is stored as an integration that belongs to the guest and
// sends through one of the planner's accounts, plus mappings from the guest's channels. Both are created only
// after the guest has entered the code that was sent to the address.
func (p *Portal) routeNotify(mux *http.ServeMux) {
	p.endpoint(mux, "GET "+notifyPath, p.showWays)
	p.endpoint(mux, "POST "+notifyPath, p.askForCode)
	p.endpoint(mux, "POST "+notifyPath+"/confirm", p.confirm)
	p.endpoint(mux, "POST "+notifyPath+"/forget", p.forgetCode)
	p.endpoint(mux, "GET "+notifyPath+"/{id}", p.showWay)
	p.endpoint(mux, "POST "+notifyPath+"/{id}", p.changeWay)
	p.endpoint(mux, "POST "+notifyPath+"/{id}/test", p.testWay)
	p.endpoint(mux, "POST "+notifyPath+"/{id}/delete", p.deleteWay)
}

// preferences says which updates a guest wants, and when.
type wish struct {
	Types  []string          `json:"types"`
	Zone   string            `json:"zone,omitempty"` // time zone for the times in messages; empty if unknown
	Quiet  *event.QuietHours `json:"quiet,omitempty"`
	Window event.Duration    `json:"window,omitempty"` // digest window; 0 sends each update immediately
	Urgent bool              `json:"urgent,omitempty"` // cancellations and date changes skip quiet hours and digests
}

// target converts the preferences to a mapping target.
func (w *wish) target(integration string) event.Target {
	t := event.Target{Integration: integration, QuietHours: w.Quiet}
	if w.Window > 0 {
		t.Digest = &event.Digest{Window: w.Window}
	}
	if w.Urgent && (w.Quiet != nil || t.Digest != nil) {
		t.Critical = []string{adapter.TypeWeddingCancelled, adapter.TypeWeddingDateChanged}
	}
	return t
}

// preferencesOf is the inverse of target.
func (v *visit) wishOf(m *api.Mapping, t *event.Target) wish {
	w := wish{Types: m.Types, Quiet: t.QuietHours, Urgent: len(t.Critical) > 0}
	if t.Digest != nil {
		w.Window = t.Digest.Window
	}
	if len(w.Types) == 0 { // a mapping without types matches all of them
		w.Types = v.allKinds()
	}
	return w
}

// choices returns the event types that a guest can choose from, with custom types last.
func (v *visit) choices() []happening {
	all := slices.Clone(v.happenings)
	for _, t := range v.OwnTypes() {
		if !slices.ContainsFunc(all, func(h happening) bool { return h.kind == t.Name }) {
			all = append(all, happening{t.Name, t.Title, t.Description})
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
func (v *visit) firstWish() wish {
	return wish{Types: v.allKinds(), Urgent: true}
}

// readPreferences reads the submitted form.
func readWish(r *http.Request) wish {
	w := wish{Urgent: r.PostFormValue("urgent") != "", Zone: strings.TrimSpace(r.PostFormValue("zone"))}
	w.Types = r.PostForm["type"] // PostFormValue has parsed the form
	if r.PostFormValue("quiet") != "" {
		w.Quiet = &event.QuietHours{From: r.PostFormValue("from"), To: r.PostFormValue("to"), TimeZone: w.Zone}
	}
	if window, err := time.ParseDuration(r.PostFormValue("window")); err == nil {
		w.Window = event.Duration(window)
	}
	return w
}

// contact is an address at which the guest receives notifications.
type way struct {
	told    api.Told
	vendor  string
	wish    wish
	trouble bool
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
func (v *visit) ways() (all []way, err error) {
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
		one := way{vendor: in.Vendor, trouble: len(in.Problems) > 0}
		one.told = api.Told{ID: in.ID, Account: in.Account, Address: settings.To, Language: settings.Language, TimeZone: settings.Zone}
		for i := range mappings {
			if t := targetOf(&mappings[i], in.ID); t != nil {
				one.wish = v.wishOf(&mappings[i], t)
			}
		}
		one.wish.Zone = settings.Zone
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
func (v *visit) way(id string) (way, error) {
	all, err := v.ways()
	if err != nil {
		return way{}, err
	}
	at := slices.IndexFunc(all, func(w way) bool { return w.told.ID == id })
	if at < 0 {
		return way{}, problem.New(problem.IntegrationUnknown, "there is no integration %.80q", id)
	}
	return all[at], nil
}

// contactForm is a submitted form and its validation error.
type entered struct {
	account, address string
	wish             wish
	wrong            string // error message for the guest
}

func (p *Portal) showWays(w http.ResponseWriter, v *visit) {
	p.waysWith(w, v, http.StatusOK, entered{wish: v.firstWish()})
}

func (p *Portal) waysWith(w http.ResponseWriter, v *visit, status int, form entered) {
	all, err := v.ways()
	if err != nil {
		p.fail(w, v, err)
		return
	}
	waiting, err := p.pendingOf(v)
	if err != nil {
		p.fail(w, v, err)
		return
	}
	p.send(w, v.Request, status, layout(v, v.notifyTitle, notifyPath, waysPage(v, all, v.accounts(), waiting, form)))
}

// validate returns an error message for the guest, or "" if the preferences are valid.
func (v *visit) wrongWith(w *wish) string {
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
	form := entered{account: v.PostFormValue("account"), address: strings.TrimSpace(v.PostFormValue("address")), wish: readWish(v.Request)}
	accounts := v.accounts()
	at := slices.IndexFunc(accounts, func(a account) bool { return a.id == form.account })
	if at < 0 {
		form.wrong = v.chooseWay
	} else {
		form.wrong = v.wrongWith(&form.wish)
	}
	if form.wrong == "" {
		form.wrong = p.sendCode(v, accounts[at], &form)
	}
	if form.wrong != "" {
		p.waysWith(w, v, http.StatusUnprocessableEntity, form)
		return
	}
	goOn(w, v, notifyPath, "code")
}

// language returns the page's language, or "" for WhatsApp, where the planner's templates set the language.
func (v *visit) language(vendor string) string {
	if vendor == "whatsapp" {
		return ""
	}
	return v.code
}

// changeContact saves new preferences for a contact.
func (p *Portal) changeWay(w http.ResponseWriter, v *visit) {
	one, err := v.way(v.PathValue("id"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	one.wish = readWish(v.Request)
	if wrong := v.wrongWith(&one.wish); wrong != "" {
		p.send(w, v.Request, http.StatusUnprocessableEntity, layout(v, v.notifyTitle, notifyPath, wayPage(v, &one, wrong)))
		return
	}
	err = v.mapWish(v.Context(), one.told.ID, &one.wish)
	if err == nil && one.wish.Zone != one.told.TimeZone {
		one.told.TimeZone = one.wish.Zone
		_, err = v.StoreTold(v.Context(), one.told)
	}
	if err != nil {
		p.fail(w, v, err)
		return
	}
	goOn(w, v, notifyPath, "saved")
}

func (p *Portal) showWay(w http.ResponseWriter, v *visit) {
	one, err := v.way(v.PathValue("id"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	p.show(w, v, v.notifyTitle, notifyPath, wayPage(v, &one, ""))
}

// applyPreferences maps the guest's channels to an integration with the given preferences. It updates existing
// mappings in place instead of recreating them, so that no event is missed.
func (v *visit) mapWish(ctx context.Context, integration string, w *wish) error {
	stored, err := v.Mappings(ctx, "", 1000)
	if err != nil {
		return err
	}
	patterns := v.patterns()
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
	for _, pattern := range patterns {
		if _, err := v.CreateMappingOnce(ctx, integration+" "+pattern, api.Mapping{Pattern: pattern, Types: w.Types, Targets: []event.Target{w.target(integration)}}); err != nil {
			return err
		}
	}
	return nil
}

// testContact sends a test message.
func (p *Portal) testWay(w http.ResponseWriter, v *visit) {
	one, err := v.way(v.PathValue("id"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	came, err := v.Test(v.Context(), one.told.ID)
	if err != nil || came.Verdict != adapter.KindDelivered.String() {
		goOn(w, v, notifyPath, "untested")
		return
	}
	goOn(w, v, notifyPath, "tested")
}

// deleteContact stops the notifications to a contact.
func (p *Portal) deleteWay(w http.ResponseWriter, v *visit) {
	one, err := v.way(v.PathValue("id"))
	if err == nil {
		err = v.removeSystem(one.told.ID)
	}
	if err != nil {
		p.fail(w, v, err)
		return
	}
	goOn(w, v, notifyPath, "removed")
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

// contactName returns the display name of a notification vendor.
func (t *texts) wayName(vendor string) string {
	return cmp.Or(map[string]string{"email": t.email, "whatsapp": "WhatsApp", "sms": "SMS"}[vendor], vendor)
}

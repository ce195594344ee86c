package portal

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

const notifyPath = "/portal/notify"

// choices returns the event types that a guest can choose from, with custom types last.
func (v *visit) choices() []topic {
	all := v.topics()
	for _, t := range v.Channels.OfferedTypes() {
		if !slices.ContainsFunc(all, func(h topic) bool { return h.kind == t.Name }) {
			all = append(all, topic{t.Name, t.Title, t.Description})
		}
	}
	return all
}

func (v *visit) allKinds() []string {
	return lists.Map(v.choices(), func(t topic) string { return t.kind })
}

// defaultPreferences returns the initial values of the form.
func (v *visit) defaultPreferences() contacts.Preferences {
	return contacts.Preferences{Types: v.allKinds(), Urgent: true}
}

// readPreferences reads the submitted form.
func (v *visit) readPreferences() contacts.Preferences {
	r := v.Request
	w := contacts.Preferences{Offered: v.allKinds(), Urgent: r.PostFormValue("urgent") != "", Zone: strings.TrimSpace(r.PostFormValue("zone"))}
	w.Types = r.PostForm["type"]                      // PostFormValue has parsed the form
	if shown := r.PostForm["shown"]; len(shown) > 0 { // a type may have been declared since the page was loaded
		w.Offered = slices.DeleteFunc(w.Offered, func(kind string) bool { return !slices.Contains(shown, kind) })
	}
	if r.PostFormValue("quiet") != "" {
		w.Quiet = &event.QuietHours{From: r.PostFormValue("from"), To: r.PostFormValue("to"), TimeZone: w.Zone}
	}
	if window, err := event.ParseSpan(r.PostFormValue("window")); err == nil {
		w.Window = event.Duration(window)
	}
	return w
}

// contacts returns the guest's addresses.
func (v *visit) contacts() ([]contacts.Subscription, error) {
	all, err := v.Guests.Subscriptions(v.Context())
	for i := range all {
		if w := &all[i].Preferences; len(w.Types) == 0 || len(w.Offered) > 0 {
			turnedOff := func(kind string) bool { return slices.Contains(w.Offered, kind) && !slices.Contains(w.Types, kind) }
			w.Types, w.Offered = slices.DeleteFunc(v.allKinds(), turnedOff), v.allKinds()
		}
	}
	return all, err
}

// withContact passes the guest's contact that the URL names to h.
func withContact(h func(*visit, contacts.Subscription) (http.Handler, error)) handler {
	return func(v *visit) (http.Handler, error) {
		all, err := v.contacts()
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(all, func(c contacts.Subscription) bool { return c.Integration == v.PathValue("id") })
		if at < 0 {
			return nil, problem.New(problem.IntegrationUnknown, "there is no integration %.80q", v.PathValue("id"))
		}
		return h(v, all[at])
	}
}

// contactForm is a submitted form and its validation error.
type contactForm struct {
	account, address string
	preferences      contacts.Preferences
	wrong            string // error message for the guest
	status           int    // HTTP status of that error; default 422
}

func (p *Portal) showContacts(v *visit) (http.Handler, error) {
	return p.showContactsWith(v, http.StatusOK, contactForm{preferences: v.defaultPreferences()})
}

func (p *Portal) showContactsWith(v *visit, status int, form contactForm) (http.Handler, error) {
	all, err := v.contacts()
	if err != nil {
		return nil, err
	}
	unmapped := map[string]bool{}
	for _, h := range v.healths() {
		unmapped[h.Integration] = h.Condition == event.ConditionUnmapped
	}
	waiting, err := p.pendingOf(v)
	if err != nil {
		return nil, err
	}
	return v.show(status, v.say("Notifications"), notifyPath, contactsPage(v, all, unmapped, v.Directory.Accounts(v.page.Accounts...), waiting, form)), nil
}

// validate returns an error message for the guest, or "" if the preferences are valid.
func (v *visit) validate(w *contacts.Preferences) string {
	if len(w.Types) == 0 {
		return v.say("Please choose at least one type of update.")
	}
	if w.Check() != nil {
		return v.say("Please check the quiet hours and the time zone. Enter times such as 22:00 and 07:00, and a time zone such as Europe/Berlin.") // the time zone and the quiet hours are the only free-form input
	}
	return ""
}

// askForCode sends a code to the submitted address, and stores the preferences until the code is confirmed.
func (p *Portal) askForCode(v *visit) (http.Handler, error) {
	form := contactForm{account: v.PostFormValue("account"), address: strings.TrimSpace(v.PostFormValue("address")), preferences: v.readPreferences()}
	return p.submitContact(v, form)
}

// resendCode sends a new code to the address that awaits confirmation.
func (p *Portal) resendCode(v *visit) (http.Handler, error) {
	one, err := p.pendingOf(v)
	if err != nil {
		return nil, err
	}
	return p.submitContact(v, contactForm{account: one.Told.Account, address: one.Told.Address, preferences: one.Wish})
}

// verifyAgain sends a code to a contact that has become unreachable.
func (p *Portal) verifyAgain(v *visit, one contacts.Subscription) (http.Handler, error) {
	return p.submitContact(v, contactForm{account: one.Account, address: one.Address, preferences: one.Preferences})
}

func (p *Portal) submitContact(v *visit, form contactForm) (http.Handler, error) {
	accounts := v.Directory.Accounts(v.page.Accounts...)
	at := slices.IndexFunc(accounts, func(a contacts.Account) bool { return a.ID == form.account })
	if at < 0 {
		form.wrong = v.say("Please choose how we should contact you.")
	} else {
		form.wrong = v.validate(&form.preferences)
	}
	if form.wrong == "" {
		form.wrong = p.sendCode(v, accounts[at], &form)
	}
	if form.wrong != "" {
		p.releaseForm(v.Request, ownerID(v.invited.Owner))
		return p.showContactsWith(v, cmp.Or(form.status, http.StatusUnprocessableEntity), form)
	}
	return redirect(notifyPath, "code"), nil
}

// changeContact saves new preferences for a contact.
func (p *Portal) changeContact(v *visit, one contacts.Subscription) (http.Handler, error) {
	before := one.Preferences
	one.Preferences = v.readPreferences()
	if wrong := v.validate(&one.Preferences); wrong != "" {
		return v.show(http.StatusUnprocessableEntity, v.say("Notifications"), notifyPath, contactPage(v, &one, wrong)), nil
	}
	if err := v.applyPreferences(one.Integration, one.Preferences); err != nil {
		return nil, err
	}
	if before.Defers() && one.Defers() {
		return redirect(notifyPath, "held"), nil
	}
	return redirect(notifyPath, "saved"), nil
}

func (p *Portal) showContact(v *visit, one contacts.Subscription) (http.Handler, error) {
	return v.show(http.StatusOK, v.say("Notifications"), notifyPath, contactPage(v, &one, "")), nil
}

// applyPreferences sends the guest's channels to an integration with the given preferences.
func (v *visit) applyPreferences(integration string, w contacts.Preferences) error {
	patterns := v.invited.Patterns()
	if err := v.Guests.Subscribe(v.Context(), integration, patterns, w); err != nil {
		return err
	}
	return v.followNewerLink(integration, patterns, w)
}

// followNewerLink subscribes again if a newer link has changed the guest's channels while the given ones were stored.
func (v *visit) followNewerLink(integration string, patterns []string, w contacts.Preferences) error {
	earlier := v.Context() // it still has access to the withdrawn channels
	if err := v.loadChannels(); err != nil || slices.Equal(patterns, v.invited.Patterns()) {
		return err
	}
	return v.Guests.Subscribe(earlier, integration, v.invited.Patterns(), w)
}

// mapNewSystem is like applyPreferences for a new integration. If the guest is at a limit, it deletes the
// integration, which would otherwise look connected but miss updates.
func (v *visit) mapNewSystem(integration string, w contacts.Preferences) error {
	err := v.applyPreferences(integration, w)
	if atLimit(err) {
		return cmp.Or(v.Guests.Unsubscribe(v.Context(), integration), err)
	}
	return err
}

// ownContact returns the guest's contact, which is zero if there is none.
func (v *visit) ownContact() contacts.Contact {
	own, _ := v.Guests.OwnContact(v.Context()) // it needs the same scopes as the rest of the page
	return own
}

// prefer saves the kind of address that gets the guest's messages.
func (p *Portal) prefer(v *visit) (http.Handler, error) {
	return redirect(notifyPath, "saved"), v.Guests.Prefer(v.Context(), v.PostFormValue("prefers"))
}

// testContact sends a test message.
func (p *Portal) testContact(v *visit, one contacts.Subscription) (http.Handler, error) {
	attempt, err := v.Integrations.Test(v.Context(), integrations.TestInput{ID: one.Integration})
	if atLimit(err) {
		return nil, err
	}
	if err != nil || attempt.Verdict != contract.KindDelivered.String() {
		return redirect(notifyPath, "untested"), nil
	}
	return redirect(notifyPath, "tested"), nil
}

// deleteContact stops the notifications to a contact.
func (p *Portal) deleteContact(v *visit, one contacts.Subscription) (http.Handler, error) {
	return redirect(notifyPath, "removed"), v.Guests.Unsubscribe(v.Context(), one.Integration)
}

// whyUnreachable explains the reason of an unreachable address.
func (l lang) whyUnreachable(reason string) string {
	switch reason {
	case event.ReasonBounced:
		return l.say("Our last message to this address could not be delivered.")
	case event.ReasonComplained:
		return l.say("One of our emails was reported as spam, so we have stopped writing to this address.")
	}
	return l.say("You have unsubscribed from messages to this address.")
}

// reachOf returns how a vendor reaches people.
func reachOf(vendor string) contract.Reach { return vendors.Describe(vendor).Reach }

// contactName returns the display name of a notification vendor.
func (l lang) contactName(vendor string) string {
	return cmp.Or(l.reachName(reachOf(vendor)), vendor)
}

func (l lang) reachName(reach contract.Reach) string {
	if reach.Address == event.AddressEmail {
		return l.say("Email")
	}
	return reach.Name
}

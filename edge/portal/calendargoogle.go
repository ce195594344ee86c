package portal

import (
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/gcal"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

// The calendar page links directly to Google's consent page, because the content security policy would block a form that redirects
// there. The link's state is the guest's session token, encrypted, so the flow stores nothing and any node can finish it.
//
// Google's page cannot be framed. An embedded portal therefore opens it in a new tab, which does not have the frame's partitioned
// cookie. Only then does the state replace the cookie, for a limited time.

const (
	googlePath    = calendarPath + "/google" // the redirect URI
	detachedFor   = time.Hour
	finishTimeout = time.Minute
)

// The results of an action on the Google calendar, as values of the query parameter "did".
const (
	googleDenied  = "denied"
	googleFailed  = "failed"
	googleKept    = "kept"
	googleBlocked = "blocked"
	googleLeft    = "left"
)

// googleCard is the view model of the guest's Google calendar.
type googleCard struct {
	link   string                    // to the consent page; empty if the guest cannot connect one
	system *integrations.Integration // nil if none is connected
}

// stopped reports whether the calendar is no longer updated, although the planner has not switched it off.
func (c googleCard) stopped() bool {
	return c.system != nil && !switchedOff(c.system) && (c.system.Paused != nil || len(c.system.Problems) > 0)
}

func (v *visit) googleCard() (card googleCard, err error) {
	if v.portal.cfg.Google.ID == "" || len(v.invited.Owner) == 0 || facts.Owner(v.invited.Owner).Couple() != "" {
		return card, nil
	}
	plain := v.now().Add(detachedFor).UTC().Format(time.RFC3339) + " " + sessionOf(v.Request)
	state := v.portal.stateCipher().Seal(nil, nil, []byte(plain), nil) //nolint:gosec // the cipher chooses a random nonce
	card.link = v.consent(base64.RawURLEncoding.EncodeToString(state)).URL()
	all, err := v.systems()
	for i, in := range all {
		if in.Vendor == gcal.Vendor && maps.Equal(in.Owner, v.invited.Owner) && integrations.SettingTexts(in.Settings)["client_id"] == "" {
			card.system = &all[i]
		}
	}
	return card, err
}

func sessionOf(r *http.Request) string {
	if c, err := r.Cookie(sessionCookie); err == nil {
		return c.Value
	}
	return ""
}

// derive returns 32 secret bytes that are the same on every node.
func (p *Portal) derive(purpose string) []byte {
	mac := hmac.New(sha256.New, []byte(p.cfg.Google.Secret.Reveal()))
	mac.Write([]byte(purpose))
	return mac.Sum(nil)
}

func (p *Portal) stateCipher() cipher.AEAD {
	block, _ := aes.NewCipher(p.derive("state")) // the key has a valid size
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return aead
}

func (v *visit) consent(state string) gcal.Consent {
	return gcal.Consent{
		Client: v.portal.cfg.Google, Redirect: v.baseURL() + googlePath, State: state,
		Verifier: base64.RawURLEncoding.EncodeToString(v.portal.derive("verifier " + state)),
	}
}

// returnFromGoogle serves the redirect URI.
func (p *Portal) returnFromGoogle(w http.ResponseWriter, r *http.Request) {
	sealed, _ := base64.RawURLEncoding.DecodeString(r.URL.Query().Get("state"))
	state, _ := p.stateCipher().Open(nil, nil, sealed, nil) // empty if it is invalid
	until, session, _ := strings.Cut(string(state), " ")
	detached := len(p.cfg.Frames) > 0 && session != sessionOf(r) && p.cfg.Now().UTC().Format(time.RFC3339) < until
	if detached {
		r = r.Clone(r.Context())
		r.Header.Set("Cookie", sessionCookie+"="+session)
	}
	p.guest(func(v *visit) (http.Handler, error) {
		result := googleFailed
		if v.URL.Query().Get("error") == "access_denied" {
			result = googleDenied
		} else if session == sessionOf(r) {
			switch err := v.connectGoogle(); {
			case err == nil:
				result = ""
			case atLimit(err) && !detached:
				return nil, err
			case errors.Is(err, gcal.ErrAccountBlocked):
				result = googleBlocked
			default:
				p.cfg.Logger.Warn().Err(err).Str("owner", facts.Owner(v.invited.Owner).String()).Msg("cannot connect a Google calendar")
			}
		}
		if !detached {
			return seeOther(strings.TrimSuffix(calendarPath+"?did="+result, "?did=")), nil
		}
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			p.send(w, r, http.StatusOK, bare(p, v.lang, v.say("Google Calendar"), note(v.say("Google Calendar"), cmp.Or(v.result(result), v.say("Connected. Your upcoming weddings appear in a calendar of their own, with your times."))+" "+v.say("You can close this tab and reload the page that you came from."))))
		}), nil
	}).ServeHTTP(w, r)
}

// connectGoogle redeems the request's code. If the account still has the guest's calendar, its integration continues where it
// stopped. Otherwise a new integration replaces it, and her weddings notice that it has nothing yet.
func (v *visit) connectGoogle() error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(v.Context()), finishTimeout) // a closed tab must not orphan a calendar
	defer cancel()
	v.Request = v.WithContext(ctx)
	card, err := v.googleCard()
	if err != nil || card.link == "" {
		return cmp.Or(err, errors.New("the guest cannot connect a Google calendar"))
	}
	former := ""
	if card.system != nil {
		former = integrations.SettingTexts(card.system.Settings)["calendar_id"]
	}
	query := v.URL.Query()
	grant, err := v.consent(query.Get("state")).Finish(ctx, query.Get("code"), former, strings.TrimSuffix(v.say("Weddings")+" · "+v.page.Name, " · "), v.now())
	if err != nil {
		return err
	}
	secrets := map[string]event.Secret{"refresh_token": grant.Refresh}
	if grant.CalendarID == former {
		_, err = v.Integrations.SetSecrets(ctx, integrations.SecretsInput{ID: card.system.ID, Body: secrets})
		if err = cmp.Or(err, v.tryNow(&system{Integration: *card.system})); err == nil {
			_, err = v.Deliveries.ReplayMany(ctx, op.BodyOf(deliveries.ReplayManyInputBody{Integration: card.system.ID, Limit: lettersShown}))
		}
		return err
	}
	if card.system != nil {
		err = v.makeRoomInGoogle(card)
	}
	var made integrations.Integration
	if err == nil {
		settings, _ := json.Marshal(map[string]string{"calendar_id": grant.CalendarID, "language": string(v.lang)}) // strings always encode
		made, err = v.Integrations.Create(ctx, op.BodyOf(integrations.Integration{Vendor: gcal.Vendor, Settings: settings}))
	}
	if err == nil {
		_, err = v.Integrations.SetSecrets(ctx, integrations.SecretsInput{ID: made.ID, Body: secrets})
	}
	if err == nil {
		err = v.applyPreferences(made.ID, calendarPreferences())
	}
	if err != nil {
		_ = grant.Disconnect(ctx, v.now()) // the guest is told that it has failed, and a repeat starts afresh
		if made.ID != "" {
			_ = v.Guests.Unsubscribe(ctx, made.ID)
		}
	}
	return err
}

// calendarPreferences selects the events that can change an entry.
func calendarPreferences() contacts.Preferences {
	return contacts.Preferences{Types: []string{
		event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeWeddingCancelled, event.TypeEventDetails,
		event.TypeBookingConfirmed, event.TypeBookingUpdated, event.TypeBookingCancelled,
	}}
}

// disconnectGoogle deletes an integration with its calendar. If Google does not delete the calendar, it stays connected.
func (v *visit) disconnectGoogle(id string) error {
	err := v.Guests.Unsubscribe(v.Context(), id)
	if err != nil { // its mappings are deleted first
		err = errors.Join(err, v.applyPreferences(id, calendarPreferences()))
	}
	return err
}

// abandonGoogle deletes an integration without calling Google, so its calendar stays there and its token is only forgotten.
func (v *visit) abandonGoogle(in integrations.Integration) error {
	in.Disabled, in.Revision = true, 0
	if _, err := v.Integrations.Put(v.Context(), integrations.PutInput{ID: in.ID, Body: in}); err != nil {
		return err
	}
	return v.Guests.Unsubscribe(v.Context(), in.ID)
}

// makeRoomInGoogle deletes the integration that a new calendar replaces. If its calendar still works, that is in another account.
// Otherwise the account may be the same, and revoking the old token would end the new access too.
func (v *visit) makeRoomInGoogle(card googleCard) error {
	works := false
	if !card.stopped() {
		attempt, err := v.Integrations.Test(v.Context(), integrations.TestInput{ID: card.system.ID}) // its entry is deleted with the calendar
		works = err == nil && attempt.Verdict == string(event.Delivered)
	}
	if works && v.disconnectGoogle(card.system.ID) == nil {
		return nil
	}
	return v.abandonGoogle(*card.system)
}

func (p *Portal) deleteGoogle(v *visit) (http.Handler, error) {
	card, err := v.googleCard()
	if err != nil || card.system == nil {
		return seeOther(calendarPath), err
	}
	if v.URL.Query().Has("anyway") {
		return redirect(calendarPath, googleLeft), v.abandonGoogle(*card.system)
	}
	if err := v.disconnectGoogle(card.system.ID); err != nil {
		p.cfg.Logger.Warn().Err(err).Str("integration", card.system.ID).Msg("cannot disconnect a Google calendar")
		return redirect(calendarPath, googleKept), nil
	}
	return redirect(calendarPath, "disconnected"), nil
}

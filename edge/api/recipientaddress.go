package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/problem"
)

// NewAddress is a participant's correct address. Its optional fields select the contact method that it is for.
type NewAddress struct {
	Address     string `json:"address" minLength:"1" maxLength:"254" doc:"An email address, a phone number with its country code, or a Slack channel."`
	Kind        string `json:"kind,omitempty" enum:"email,sms,whatsapp,slack"`
	Integration string `json:"integration,omitempty" maxLength:"128" doc:"The integration of one of the row's methods, or an account in portal.accounts."`
	Previous    string `json:"previous,omitempty" maxLength:"254" doc:"The contact to replace. It is needed only if several match and not exactly one of them is unreachable."`
}

type addressInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Row  string `path:"row" doc:"The participant's id."`
	Body NewAddress
}

// putAddress changes integrations and mappings for a caller who has no scope for them. It must therefore change only
// one participant's address, and its errors must not describe anything that is not in the participant's row.
func (a *API) putAddress(ctx context.Context, in *addressInput) (_ *body[wedding.Row], err error) {
	defer func() { a.audit(ctx, nil, "wedding.address", in.ID, fmt.Sprintf("%.128s", in.Row), err) }()
	w, row, err := a.personRow(ctx, in.ID, in.Row, true)
	if err != nil {
		return nil, err
	}
	if w.Over(a.cfg.Now()) {
		return a.afterAction(ctx, in.ID, in.Row, wedding.ErrOver)
	}
	wanted, p := in.Body, participantByID(w, row.ID)
	wanted.Address = strings.TrimSpace(wanted.Address)
	m, exists, err := a.chooseMethod(row.Methods, wanted)
	switch {
	case err != nil:
	case !exists:
		m.Integration, err = a.addContact(ctx, p, m.Integration, wanted.Address)
	case m.Contact != wanted.Address:
		err = a.replaceAddress(ctx, p, m, wanted.Address)
	}
	if err != nil {
		return nil, err
	}
	return a.afterAction(ctx, in.ID, in.Row, a.cfg.Weddings.Readdress(ctx, w, p, m, wanted.Address))
}

// chooseMethod returns the participant's method that a new address is for, or else the account for a new method.
func (a *API) chooseMethod(methods []wedding.Method, wanted NewAddress) (m wedding.Method, exists bool, err error) {
	var invalid error
	misfit := func(m wedding.Method) bool {
		e, ok := a.cfg.Integrations.Lookup(m.Integration)
		if !ok || m.Kind == wedding.KindSystem || wanted.Kind != "" && m.Kind != wanted.Kind || wanted.Previous != "" && m.Contact != wanted.Previous ||
			wanted.Integration != "" && m.Integration != wanted.Integration && e.Integration.Account != wanted.Integration {
			return true
		}
		err := checkOneAddress(e.Integration.Vendor, wanted.Address)
		invalid = cmp.Or(invalid, err)
		return err != nil
	}
	methods = slices.DeleteFunc(slices.Clone(methods), misfit)
	if at := slices.IndexFunc(methods, func(m wedding.Method) bool { return m.Contact == wanted.Address }); at >= 0 {
		return methods[at], true, nil
	}
	if failing := slices.DeleteFunc(slices.Clone(methods), func(m wedding.Method) bool { return m.Unreachable == "" }); len(failing) > 0 {
		methods = failing
	}
	switch {
	case len(methods) == 1:
		return methods[0], true, nil
	case len(methods) > 1:
		return m, false, problem.New(problem.FieldInvalid, "the address could replace %s (%s) or %s (%s); set kind or previous",
			methods[0].Contact, methods[0].Kind, methods[1].Contact, methods[1].Kind)
	case wanted.Previous != "":
		return m, false, cmp.Or[error](invalid, problem.New(problem.FieldInvalid, "previous: the participant has no such contact method with the address %q", wanted.Previous))
	}
	if accounts := slices.DeleteFunc(a.accountMethods(), misfit); len(accounts) > 0 {
		return accounts[0], false, nil
	}
	return m, false, cmp.Or[error](invalid, problem.New(problem.FieldInvalid,
		"the participant has no such contact method, and no account can send to the address; ask an admin to add one to portal.accounts, or call and confirm by phone"))
}

// accountMethods describes the accounts through which a participant can be notified.
func (a *API) accountMethods() (all []wedding.Method) {
	for _, id := range a.cfg.Portal.Accounts {
		if e, ok := a.cfg.Integrations.Lookup(id); ok && usableAsAccount(&e.Integration) && !e.Integration.Disabled {
			m, _ := a.cfg.Weddings.Directory().Describe(wedding.Address{Integration: id})
			all = append(all, wedding.Method{Address: m.Address, Kind: m.Kind})
		}
	}
	return all
}

// ownChannels returns the channels that belong to a participant alone. The others do not count,
// because the planner can give a participant any channel.
func (a *API) ownChannels(p *wedding.Participant) []string {
	return slices.DeleteFunc(slices.Clone(p.ChannelsOrDefault()), func(channel string) bool {
		owner := a.cfg.Weddings.OwnerOf(channel)
		for _, text := range a.cfg.Portal.Channels {
			if pattern, err := event.ParsePattern(text); err == nil && owner == nil {
				owner, _ = pattern.Match(channel)
			}
		}
		return !p.Owner.Includes(owner) || owner.Couple() != ""
	})
}

// replaceAddress changes an address in the participant's own integration and in the mappings for their own channels.
func (a *API) replaceAddress(ctx context.Context, p *wedding.Participant, m wedding.Method, address string) error {
	e, ok := a.cfg.Integrations.Lookup(m.Integration)
	if !ok {
		return noIntegration(m.Integration)
	}
	in, setting := e.Copy(), "to"
	if m.Kind == "slack" {
		setting = "channel"
	}
	listed := strings.Split(SettingTexts(in.Settings)[setting], ",")
	for i := range listed {
		listed[i] = strings.TrimSpace(listed[i])
	}
	listed, inSettings := replaced(listed, m.Contact, address)
	changed := inSettings && p.Owner.Includes(in.Owner)
	if changed {
		if err := a.putSetting(ctx, in, setting, strings.Join(listed, ", ")); err != nil {
			return err
		}
	}
	channels, override := a.ownChannels(p), inSettings && !changed // others may use the integration, so only the mapping changes
	for _, mapping := range a.cfg.Mappings.Mappings() {
		found := false
		for i := 0; i < len(mapping.Targets) && slices.Contains(channels, mapping.Pattern); i++ {
			switch t := &mapping.Targets[i]; {
			case slices.Contains(t.Recipients, m.To) && (t.Integration == in.ID || t.Category == in.Category):
				t.Recipients, found = replaced(t.Recipients, m.To, address)
			case override && len(t.Recipients) == 0 && t.Integration == in.ID:
				t.Recipients, found = listed, true
			}
		}
		if changed = changed || found; found {
			if err := a.putOwnMapping(ctx, mapping); err != nil {
				return err
			}
		}
	}
	if !changed {
		return problem.New(problem.FieldInvalid, "the address %q comes from settings that are not this participant's alone; ask an admin to change it", m.Contact)
	}
	return nil
}

// replaced returns a list with another address instead of an old one, and reports whether it had the old one.
func replaced(list []string, old, address string) ([]string, bool) {
	at := slices.IndexFunc(list, func(item string) bool { return item == old || strings.HasSuffix(item, "<"+old+">") })
	if at >= 0 {
		list[at] = address
	}
	return distinct(list), at >= 0
}

func (a *API) putSetting(ctx context.Context, in event.Integration, name, value string) (err error) {
	done := a.onIntegration(ctx, "integration.put", in.ID)
	defer func() { done("the planner set the address", err) }()
	settings := map[string]json.RawMessage{}
	if err := json.Unmarshal(in.Settings, &settings); err != nil {
		return err
	}
	settings[name], _ = json.Marshal(value) // a string cannot fail
	if in.Settings, err = json.Marshal(settings); err == nil {
		_, err = a.cfg.Integrations.Put(ctx, in)
	}
	return err
}

func (a *API) putOwnMapping(ctx context.Context, m event.Mapping) error {
	done := a.onMapping(ctx, "mapping.put", m.ID)
	_, err := a.cfg.Mappings.PutMapping(ctx, m)
	done("the planner set the address", err)
	return err
}

// addContact stores what the portal would for a new address: an integration that belongs to the participant and sends
// through an account, and a mapping for each of their channels. It returns the integration's ID, which is derived from
// the owner and the account, so that a repeated request completes the first one.
func (a *API) addContact(ctx context.Context, p *wedding.Participant, account, address string) (string, error) {
	channels := a.ownChannels(p)
	if len(channels) == 0 {
		return "", problem.New(problem.FieldInvalid, "participant %q has no channel of their own; give them one, such as supplier:dashboard:42", p.ID)
	}
	e, ok := a.cfg.Integrations.Lookup(account)
	if !ok {
		return "", noIntegration(account)
	}
	in := event.Integration{ID: derivedID(integrationIDs, p.PersonKey(), account), Vendor: e.Integration.Vendor, Account: account, Owner: p.Owner, Settings: json.RawMessage(`{}`)}
	if stored, ok := a.cfg.Integrations.Lookup(in.ID); ok {
		if in = stored.Copy(); in.Account != account || in.Disabled || !p.Owner.Includes(in.Owner) {
			return "", problem.New(problem.FieldInvalid, "an admin has changed or disabled this contact method of participant %q; ask an admin, or choose another kind", p.ID)
		}
	}
	if err := a.putSetting(ctx, in, "to", address); err != nil {
		return "", err
	}
	for _, channel := range channels {
		m := event.Mapping{ID: derivedID(mappingIDs, in.ID, channel), Pattern: channel, Targets: []event.Target{{Integration: in.ID}}}
		if _, exists := a.findMapping(m.ID); exists {
			continue
		}
		if err := a.putOwnMapping(ctx, m); err != nil {
			return "", err
		}
	}
	return in.ID, nil
}

// derivedID is like newID, but returns the same ID for the same parts.
func derivedID(prefix string, parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return prefix + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:16])
}

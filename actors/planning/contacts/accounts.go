package contacts

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Account is an integration through which contacts are reached.
type Account struct {
	ID, Vendor string
	contract.Reach
}

// Shareable reports whether other integrations can send through this one to their own address.
func (s *Service) Shareable(in *event.Integration) bool {
	return in.Account == "" && contract.ReachOf(in.Category).Setting == settingTo
}

// Accounts returns those of some integrations that exist, are shareable and are not disabled.
func (s *Service) Accounts(ids ...string) (all []Account) {
	for _, id := range ids {
		if e, ok := s.registry.Lookup(id); ok && s.Shareable(&e.Integration) && !e.Integration.Disabled {
			all = append(all, Account{id, e.Integration.Vendor, contract.ReachOf(e.Integration.Category)})
		}
	}
	return all
}

// usableAccounts returns the accounts for new addresses. The suppliers of a load test have that run's accounts instead of the editor's.
func (tx *transaction) usableAccounts() []Account {
	if run := event.LoadRun(tx.after.Owner["supplierId"]); run != "" && tx.by.tenant() == "" {
		return tx.Accounts(run+"-email", run+"-sms")
	}
	return tx.Accounts(tx.by.Accounts...)
}

// chooseAccount returns the first of the editor's accounts that fits a new address.
func (tx *transaction) chooseAccount(a ContactAddress, parsed address.Address) (Account, *event.FieldError) {
	if a.Kind != "" && !contract.ReachByKind(a.Kind).Personal() {
		shareable := collect.Filter(contract.Reaches(), func(r contract.Reach) bool { return r.Setting == settingTo })
		kinds := collect.Map(shareable, func(r contract.Reach) string { return r.Kind })
		return Account{}, &event.FieldError{Field: "kind", Reason: fmt.Sprintf("%.40q is not one of %s", a.Kind, strings.Join(kinds, ", "))}
	}
	if domain := parsed.Value[strings.LastIndex(parsed.Value, "@")+1:]; parsed.Kind == address.Email && !strings.Contains(domain, ".") {
		return Account{}, &event.FieldError{Reason: fmt.Sprintf("%q has an incomplete domain; add its ending, such as .com", a.Address)}
	}
	reason := ""
	for _, account := range tx.usableAccounts() {
		otherKind := a.Kind != "" && account.Kind != a.Kind
		otherAccount := a.Account != "" && account.ID != a.Account
		if otherKind || otherAccount {
			continue
		}
		_, err := readAddress(account.Vendor, a.Address, tx.by.Country)
		e, _ := tx.registry.Lookup(account.ID)
		switch {
		case err != nil && (a.Kind != "" || a.Account != ""):
			reason = err.Reason
		case err != nil:
		case e != nil && tx.by.Agency != "", e != nil && tx.by.manages(e.Integration.Owner, e.Integration.ChargedTo):
			return account, nil
		default: // the owner could otherwise send to anyone in the planner's name
			reason = fmt.Sprintf("%q must be verified with a code, because the API key has no access to the account; add it in the portal", a.Address)
		}
	}
	wanted := cmp.Or(a.Account, a.Kind, string(parsed.Kind))
	return Account{}, &event.FieldError{Reason: cmp.Or(reason, fmt.Sprintf(
		"no account (%s) can send to %q; ask an admin to connect one and list it in portal.accounts", wanted, a.Address))}
}

// readAddress returns the form in which an address is stored. It fails unless text is exactly one of the vendor's recipients.
func readAddress(vendor, text, country string) (string, *event.FieldError) {
	text = strings.TrimSpace(text)
	a, _ := adapter.Lookup(vendor)
	to, ok := a.(contract.Addresser)
	if !ok {
		return "", &event.FieldError{Field: "account", Reason: vendor + " cannot send to an address; choose an integration that notifies people"}
	}
	if number, err := address.ParsePhone(text, country); err == nil && a.Describe().Reach.Address == event.AddressPhone {
		text = number.Value
	}
	if err := to.CheckRecipient(text); err != nil {
		return "", &event.FieldError{Field: "address", Reason: err.Error() + "; enter exactly one address"}
	}
	return text, nil
}

// newIntegration returns the integration for a new address, with the contact's language and time zone. No other call
// for this transaction returns its ID.
func (tx *transaction) newIntegration(account Account, to string) event.Integration {
	ids := tx.integrationIDsAt(account.ID)
	in := event.Integration{ID: ids[len(ids)-1], Vendor: account.Vendor, Account: account.ID, Owner: tx.after.Owner}
	if tenant := tx.by.tenant(); tenant != event.TenantOf(in.Owner) {
		in.ChargedTo = tenant
	}
	setSetting(&in, settingTo, to)
	setSetting(&in, settingZone, tx.after.TimeZone)
	tx.setLanguage(&in, tx.after.Language)
	tx.known = append(tx.known, in)
	return in
}

// settingLanguages lists the other languages of an account whose messages must be approved by its vendor.
const settingLanguages = "other_languages"

// ApprovedLanguage returns the entry of an account's other_languages setting that matches a language such as "de", or "".
func (s *Service) ApprovedLanguage(account, language string) string {
	if e, ok := s.registry.Lookup(account); ok && language != "" {
		for approved := range strings.SplitSeq(setting(&e.Integration, settingLanguages), ",") {
			if approved = strings.TrimSpace(approved); approved == language || strings.HasPrefix(approved, language+"_") {
				return approved
			}
		}
	}
	return ""
}

// setLanguage sets an address's language. If the account has no messages in it, the account's language applies.
func (s *Service) setLanguage(in *event.Integration, language string) {
	language = strings.ReplaceAll(language, "-", "_")
	base, _, _ := strings.Cut(language, "_")
	if a, err := adapter.Lookup(in.Vendor); err == nil && slices.ContainsFunc(a.Describe().Settings, func(f contract.Field) bool { return f.Name == settingLanguages }) {
		base = cmp.Or(s.ApprovedLanguage(in.Account, language), s.ApprovedLanguage(in.Account, base))
	}
	setSetting(in, settingLanguage, base)
	if base == "" {
		return
	}
	_, err := s.registry.Draft(*in).Connection()
	if refused, ok := errors.AsType[*contract.SettingsError](err); ok &&
		slices.ContainsFunc(refused.Problems, func(p contract.Problem) bool { return p.Field == "settings."+settingLanguage }) {
		setSetting(in, settingLanguage, "")
	}
}

package season_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// refuseAccount makes a provider refuse every message, in words that blame neither the account nor the address.
func (t *turn) refuseAccount() {
	p := pick(t.dice, t.mailProvider(), t.smsProvider())
	t.world.tell("The %s vendor refuses every message with %q", p.Name(), p.refusal.Code)
	p.Faults().Add(p.refusal)
}

// troubleAccount mixes the three kinds of failure on one account: other suppliers' bad addresses, a text that the provider
// refuses, and a rate limit.
func (t *turn) troubleAccount() {
	p := pick(t.dice, t.mailProvider(), t.smsProvider())
	t.world.tell("The %s vendor refuses some addresses and a text, and then limits its rate", p.Name())
	reopen := p.Faults().Add(p.onlyForStrangers(p.typo))
	t.addStrangers(p, 3)("Town Hall")
	reopen()
	p.Faults().Add(p.onlyForStrangers(p.refusal))
	t.addStrangers(p, 3)(blockedWord)
	p.limitRate(6 * time.Second)
}

// refusedMessages returns the messages that have met a provider's refusal.
func (w *world) refusedMessages() (all []message) {
	for _, r := range w.mail.Received() {
		if r.Status == w.mailProvider().refusal.Status {
			all = append(all, openMail(r)...)
		}
	}
	for _, r := range w.texts.Received() {
		if r.Status == http.StatusBadRequest {
			all = append(all, openText(r)...)
		}
	}
	return all
}

// A provider is a vendor with a shared account.
type provider struct {
	vendors.Vendor
	account string
	address string        // a format for a number
	secret  string        // the name of its password
	refusal vendors.Fault // blames neither the account nor the address
	tooFast vendors.Fault // states a rate limit
	typo    vendors.Fault // the refusal of an unknown address
}

func (s *stage) mailProvider() provider {
	return provider{
		Vendor: s.mail, account: mailAccount, address: "other%04d@elsewhere.test", secret: "password",
		refusal: vendors.Fault{Status: 554, Code: "Transaction failed, see our policy"},
		tooFast: vendors.Fault{Status: 550, Code: "Too many messages, please wait"},
		typo:    vendors.Fault{Stage: "rcpt", Status: 550, Code: "No such user here"},
	}
}

func (s *stage) smsProvider() provider {
	return provider{
		Vendor: s.texts, account: smsAccount, address: "+3363998%04d", secret: "api_key_secret",
		refusal: vendors.Fault{Code: "21999"},
		tooFast: vendors.Fault{Code: "20429"},
		typo:    vendors.Fault{Code: "21211"},
	}
}

// limitRate makes the provider accept one message in each interval.
func (p provider) limitRate(interval time.Duration) {
	var (
		mu   sync.Mutex
		next time.Time
	)
	fault := p.tooFast
	fault.Match = func(r *vendors.Receipt) bool {
		mu.Lock()
		defer mu.Unlock()
		if r.At.Before(next) {
			return true
		}
		if len(r.Body) > 0 { // not a health probe
			next = r.At.Add(interval)
		}
		return false
	}
	p.Faults().Add(fault)
}

// onlyForStrangers limits a fault to the addresses that addStrangers uses.
func (p provider) onlyForStrangers(fault vendors.Fault) vendors.Fault {
	prefix, _, _ := strings.Cut(strings.TrimPrefix(p.address, "+"), "%")
	fault.Contains = prefix + "5"
	return fault
}

// isStranger reports whether an address is one that addStrangers uses.
func isStranger(address string) bool {
	return strings.HasPrefix(address, "other5") || strings.HasPrefix(address, "+33639985")
}

// addStrangers adds some suppliers who have no wedding, and returns a function that sends them an event.
func (w *world) addStrangers(p provider, count int) (publish func(venue string)) {
	channel := w.unique("news:")
	var targets []object
	for range count {
		id := w.unique("stranger")
		settings := object{"to": fmt.Sprintf(p.address, 5000+w.serial)}
		w.call("PUT /api/integrations/"+id, object{"vendor": p.Name(), "account": p.account, "settings": settings}).ok()
		targets = append(targets, object{"integration": id})
	}
	w.call("PUT /api/mappings/"+w.unique("route"), object{"pattern": channel, "targets": targets}).ok()
	w.settle()
	return func(venue string) {
		w.call("POST /api/channels/"+channel+"/publish", object{"type": "timeline.updated", "payload": object{"venue": venue}}).ok()
		w.settle()
	}
}

package season_test

import (
	"net/http"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// SMTP reply codes (RFC 5321, section 4.2.3).
const (
	smtpTryLater    = 451
	smtpMailboxFull = 552
)

func (t *turn) breakVendor() {
	v := pick(t.dice, t.vendors()...)
	fault := vendors.Fault{Status: http.StatusServiceUnavailable}
	if v == t.mail {
		fault.Status = smtpTryLater
	}
	t.world.tell("The %s vendor responds with %d", v.Name(), fault.Status)
	v.Faults().Add(fault)
}

// loseResponse affects only one supplier, so that the result does not depend on whose message is first.
func (t *turn) loseResponse() {
	t.world.tell("The response to %s's next mail will be lost", t.her.name)
	t.mail.Faults().Add(vendors.Fault{LoseAnswer: true, Times: 1, Match: mailTo(t.her.email)})
}

func (t *turn) fillMailbox() {
	t.world.tell("%s's mailbox is full", t.her.name)
	t.mail.Faults().Add(vendors.Fault{Status: smtpMailboxFull, Code: "mailbox full", Match: mailTo(t.her.email)})
}

func mailTo(address string) func(*vendors.Receipt) bool {
	return func(r *vendors.Receipt) bool { return mailboxOf(*r) == address }
}

func (t *turn) restart() {
	i, down := t.IntN(len(t.nodes)), t.someDowntime()
	t.world.tell("Node %d stops for %s", i, down)
	must.Do(t.stopNode(i))
	t.reviveNode(i, down)
}

func (t *turn) someDowntime() time.Duration { return pick(t.dice, time.Second, 10*time.Minute) }

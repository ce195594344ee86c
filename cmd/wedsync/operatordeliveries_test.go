package main

import (
	"fmt"
	"slices"
	"strings"
)

// checkPending waits until every node lists the pending deliveries.
func (c *busyCluster) checkPending() {
	c.t.Helper()
	c.keepsListing("deliveries list --pending --publisher admin:admin --limit 100", "integration,event", c.pending...) // leaves out the orders
}

// deliveryID returns the ID under which an integration's vendor has received an event.
func (c *busyCluster) deliveryID(integration, eventID string) string {
	c.t.Helper()
	requests := c.requests(integration, eventID)
	if len(requests) == 0 {
		c.t.Fatalf("%s has no request for %s", integration, eventID)
	}
	return requests[0].ID
}

func (c *busyCluster) listDeliveries() {
	c.checkPending()
	c.lists("deliveries list --pending --wedding bo", "integration,event", rowsWith(c.pending, " bo-")...)
	c.lists("deliveries list --pending --integration sms", "integration,event", rowsWith(c.pending, "sms ")...)
	c.lists("deliveries list --pending --event ana-2", "integration,hold",
		"crm breaker", "hook breaker", "chat breaker", "mail breaker", "sms breaker", "paused paused", "digest scheduled")
	c.prints(exitOK, "deliveries list --pending --integration billing", "no pending deliveries")

	var paged []string
	for next, more := "", true; more; {
		out := c.once(exitOK, "deliveries list --pending --publisher admin:admin --limit 7"+next)
		paged = append(paged, readTable(out, "integration,event")...)
		_, next, more = strings.Cut(out, "more:")
		next = strings.TrimRight(next, "\n")
	}
	if !sameRows(paged, c.pending) {
		c.t.Fatalf("the pages have %q, want %q", paged, c.pending)
	}

	var delivered []string
	for _, id := range idsOf(slices.Concat(earlyChanges, lateChanges)...) {
		delivered = append(delivered, c.waitAccepted("studio", id)+" delivered "+id)
	}
	c.lists("deliveries list --integration studio", "id,outcome,event", delivered...)
	c.lists("deliveries list --outcome dead --publisher admin:admin", "integration,event", c.dead...)
	c.lists("deliveries list --integration billing", "outcome,event", "delivered oldest", "delivered newest")
}

func (c *busyCluster) showDelivery() {
	pending := "deliveries show " + c.deliveryID("hook", "ana-2")
	c.prints(exitOK, pending, "pending hook waits since", "(breaker)")
	c.lists(pending, "status", slices.Repeat([]string{"503"}, len(c.requests("hook", "ana-2")))...)
	c.prints(exitOK, "deliveries show "+c.deliveryID("venue", "bo-2"), "dead http_422", "on couple:updates:bo to venue, event bo-2")
	c.prints(exitOK, "deliveries show "+c.deliveryID("billing", "newest"), "delivered invoice.paid on shop:invoices to billing, event newest")
	c.prints(exitFailed, "deliveries show dlv_"+strings.Repeat("0", 32), "404")
}

func (c *busyCluster) showEvent() {
	want := append(combinations(append([]string{"paused", "digest"}, downIntegrations...), "waiting"), "venue dead", "studio delivered")
	c.everywhere("deliveries event bo-2", fmt.Sprintf("%q, and to fail", want), func(got result) bool {
		return got.says(exitFailed, "still pending") && sameRows(readTable(got.out, "integration,outcome"), want)
	})
	c.lists("deliveries event oldest", "integration,outcome", "billing delivered")
}

func (c *busyCluster) giveUp() {
	id := c.deliveryID("hook", "ana-2")
	c.once(exitOK, "deliveries give-up "+id, id+": given up")
	c.pending = rowsWithout(c.pending, "hook ana-2")
	c.dead = append(c.dead, "hook ana-2")
	c.checkPending()
	c.checkDead()
	c.once(exitFailed, "deliveries give-up "+id, "404")
}

func (c *busyCluster) resendDelivery() {
	id := c.deliveryID("billing", "oldest")
	c.once(exitOK, "deliveries resend "+id, id+": queued again")
	c.waitRequests("billing", "oldest", 2)
}

func (c *busyCluster) publishAndWait() {
	out := c.once(exitOK, "publish shop:menus menu.chosen --id menu-1 --wait 1m", "event menu-1 is in the log")
	if rows := readTable(out, "integration,outcome"); !sameRows(rows, []string{"orders delivered"}) || len(c.requests("orders", "menu-1")) == 0 {
		c.t.Fatalf("the vendor has %d requests, and publish printed\n%s", len(c.requests("orders", "menu-1")), out)
	}
	c.prints(exitOK, "publish shop:menus menu.chosen --id menu-1", "event menu-1 is already in the log")

	change := coupleChange{"bo-3", "bo", "Vineyard", 17}
	c.once(exitFailed, fmt.Sprintf("publish couple:updates:bo timeline.updated '%s' --id bo-3 --wait 1s", c.payloadOf(change)), "was accepted", "still pending")
	c.weddings["bo"] = change
	c.pending = append(c.pending, combinations(append([]string{"paused", "digest"}, downIntegrations...), "bo-3")...)
	c.dead = append(c.dead, "venue bo-3")
	c.waitCurrent("studio")
	c.checkDead()
	c.checkPending()
}

// checkDead waits until every node lists the dead letters of the couples' changes.
func (c *busyCluster) checkDead() {
	c.t.Helper()
	var want []string
	for _, row := range c.dead {
		integration, eventID, _ := strings.Cut(row, " ")
		wedding, _, _ := strings.Cut(eventID, "-")
		want = append(want, integration+" couple:updates:"+wedding)
	}
	c.lists("dead list --channel couple:updates:*", "integration,channel", want...)
}

func (c *busyCluster) listDead() {
	c.checkDead()
	c.lists("dead list", "integration", "venue", "venue", "venue", "venue", "forms")
	c.lists("dead list --channel couple:updates:ana", "integration,attempts,reason", "venue 1 http_422", "venue 1 http_422")
	c.prints(exitOK, "dead list --integration crm", "no dead letters")
}

func (c *busyCluster) showDead() {
	seq := c.only("dead list --channel couple:updates:bo", "seq")
	c.prints(exitOK, "dead show "+seq, c.deliveryID("venue", "bo-2"), `"eventId": "bo-2"`, `"venue": "Castle"`, `"status": 422`)
}

func (c *busyCluster) previewDead() {
	seq := c.only("dead list --integration forms", "seq")
	c.prints(exitOK, fmt.Sprintf("dead preview %s --incoming '%s'", seq, formExpression("client")), `shop:forms form.submitted {"menu":"TROUT"}`)
}

func (c *busyCluster) discardDead() {
	seq := c.only("dead list --integration hook", "seq")
	c.once(exitOK, "dead discard "+seq, "dead letter "+seq+" discarded")
	c.dead = rowsWithout(c.dead, "hook ")
	c.checkDead()
	c.prints(exitFailed, "dead show "+seq, "dead_letter_unknown")
}

func (c *busyCluster) replayDead() {
	c.vendors["venue"].Faults().Clear()
	newest, older := len(c.weddings), len(c.dead)-len(c.weddings) // only each wedding's newest change is sent
	c.prints(exitOK, "dead replay --all --integration venue --dry-run", fmt.Sprintf("%d would be replayed, %d superseded", newest, older))
	c.once(exitOK, "dead replay --all --integration venue", fmt.Sprintf("%d replayed, %d superseded", newest, older))
	c.dead = nil
	c.waitCurrent("venue")
	c.lists("dead list", "integration", "forms")
}

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// waitRequests waits until an integration's vendor has received an event at least n times.
func (c *busyCluster) waitRequests(integration, eventID string, n int) {
	c.t.Helper()
	testkit.Eventually(c.t, fmt.Sprintf("%s to receive %s %d times", integration, eventID, n), func() (int, bool) {
		got := len(c.requests(integration, eventID))
		return got, got >= n
	})
}

// waitMoreAccepted waits until an integration's vendor has accepted n more requests than before.
func (c *busyCluster) waitMoreAccepted(integration string, before vendors.Counts, n int) {
	c.t.Helper()
	testkit.EventuallyEqual(c.t, "the further requests that "+integration+" accepts", n, func() int {
		return c.vendors[integration].Counts().Distinct - before.Distinct
	})
}

func (c *busyCluster) pendingFor(integration string) int {
	return len(rowsWith(c.pending, integration+" "))
}

func (c *busyCluster) listIntegrations() {
	var want []string
	for id, v := range c.vendors {
		state := "on"
		if id == "paused" {
			state = "paused: moving"
		}
		want = append(want, id+" "+v.Name()+" "+state)
	}
	c.lists("integrations list", "id,vendor,state", want...)
}

func (c *busyCluster) showIntegration() {
	c.prints(exitOK, "integrations show paused", `"vendor": "irisworks"`, c.vendors["paused"].URL(), `"reason": "moving"`)
	c.prints(exitFailed, "integrations show nobody", "404")
}

func (c *busyCluster) checkHealth() {
	c.t.Helper()
	want := []string{fmt.Sprintf("paused paused %d 0", c.pendingFor("paused"))}
	for _, id := range downIntegrations {
		want = append(want, fmt.Sprintf("%s down %d 0", id, c.pendingFor(id)))
	}
	c.includes("integrations health", "id,state,pending,held", want...)
	// The state of these depends on how long they have been idle.
	c.includes("integrations health", "id,pending,held", fmt.Sprint("digest 0 ", c.pendingFor("digest")), "studio 0 0", "billing 0 0", "venue 0 0")
	c.lists("integrations health orders", "calls ok", "100.00 %")
	c.prints(exitOK, "integrations health crm", "503")
}

func (c *busyCluster) previewIntegration() {
	change := coupleChange{wedding: "ana", place: "Tent", hour: 20}
	preview := fmt.Sprintf(" couple:updates:ana timeline.updated '%s'", c.payloadOf(change))
	c.prints(exitOK, "integrations preview studio"+preview, "sent by mapping changes", "POST "+c.vendors["studio"].URL(), c.startOf(change))
	c.prints(exitOK, "integrations preview billing"+preview, "not sent")
	if c.hasAccepted("studio", change) {
		c.t.Fatal("the preview was sent")
	}
}

func (c *busyCluster) listMappings() {
	c.lists("mappings list", "id,pattern", "changes couple:updates:*", "orders shop:orders:*", "invoices shop:invoices")
}

func (c *busyCluster) showMapping() {
	c.prints(exitOK, "mappings show changes", `"pattern": "couple:updates:*"`, `"integration": "sms"`, `"window": "6h`)
}

func (c *busyCluster) previewMapping() {
	c.lists("mappings preview invoices --integration orders", "integration,more,fewer", "orders 2 0", "billing 0 2")
}

func (c *busyCluster) listEventTypes() {
	c.includes("event-types list", "type,title", "invoice.paid Invoice paid")
}

func (c *busyCluster) printTypeScript() {
	c.prints(exitOK, "event-types typescript", "invoice.paid", "timeline.updated")
}

func (c *busyCluster) exportConfiguration() {
	texts := append(combinations([]string{"id:"}, slices.Collect(maps.Keys(c.vendors))...), "id: changes", "name: invoice.paid")
	c.prints(exitOK, "export", texts...)
	exported := c.once(exitOK, "export")
	if strings.Contains(exported, "whsec_") {
		c.t.Fatalf("the export has a secret:\n%s", exported)
	}
	c.prints(exitOK, "apply --check --prune -f "+c.writeFile(exported), "0 to create, 0 to change, 0 to delete")
}

func (c *busyCluster) apply() {
	file := c.writeFile(`mappings: [{id: menus, pattern: "shop:drafts", targets: [{integration: orders}]}]`)
	c.prints(exitFailed, "apply --check -f "+file, "create mapping menus", "1 to create, 0 to change")
	c.once(exitOK, "apply --yes -f "+file, "mapping menus saved")
	c.prints(exitOK, "apply --check -f "+file, "0 to create, 0 to change, 0 to delete, 1 unchanged")
}

func (c *busyCluster) putMapping() {
	c.once(exitOK, "mappings put menus --pattern shop:menus", "mapping menus saved")
	c.includes("mappings list", "id,pattern,targets", "menus shop:menus orders")
}

func (c *busyCluster) deleteMapping() {
	c.once(exitOK, "mappings delete menus", "mapping menus deleted")
	c.listMappings()
	c.once(exitOK, "publish shop:menus menu.chosen --wait 1m", "not routed to any integration")
}

// holdInvoice pauses billing, and gives it one pending delivery.
func (c *busyCluster) holdInvoice(eventID string) {
	c.t.Helper()
	c.once(exitOK, "integrations pause billing --reason 'end of the month'", "billing paused")
	c.lists("integrations health billing", "state,reason", "paused end of the month")
	c.once(exitOK, "publish shop:invoices invoice.paid --id "+eventID)
	c.lists("deliveries list --pending --integration billing", "event,hold", eventID+" paused")
}

func (c *busyCluster) pause() {
	c.holdInvoice("held")
	if len(c.requests("billing", "held")) > 0 {
		c.t.Fatal("a paused integration has sent a request")
	}
	c.once(exitOK, "integrations resume billing", "billing resumed")
	c.waitAccepted("billing", "held")
	c.checkPending()
}

// The simulator accepts only requests that are signed with its own secret, so a test delivery shows which secrets a node uses.
func (c *busyCluster) rotateSecret() {
	c.once(exitOK, "integrations secrets rotate billing signing", "whsec_")
	c.prints(exitOK, "integrations test billing", "delivered")
}

func (c *busyCluster) retireSecret() {
	c.once(exitOK, "integrations secrets retire billing", "billing old secrets retired")
	c.prints(exitFailed, "integrations test billing", "401")
}

func (c *busyCluster) setSecret() {
	_, secrets := c.vendors["billing"].Integration("billing")
	c.once(exitOK, "integrations secrets set billing --overlap now signing="+secrets.Current("signing").Reveal(), "billing secrets saved")
	c.prints(exitOK, "integrations test billing", "delivered")
}

func (c *busyCluster) testIntegration() {
	before := c.vendors["studio"].Counts()
	c.once(exitOK, "integrations test studio", "delivered")
	c.waitMoreAccepted("studio", before, 1)
	c.prints(exitFailed, "integrations test crm", "503", "the vendor did not accept the test")
}

func (c *busyCluster) syncProfiles() {
	const profiles = `'[{"clientId":"p1","name":"Inês and Rui"},{"clientId":"p2","name":"Eli and Noa"}]'`
	got := c.only("integrations sync-profiles studio --wait "+profiles, "total,created,failed,pending")
	clients := c.vendors["studio"].(vendors.Keeper).Clients()
	if got != "2 2 0 0" || clients["p1"] == nil || clients["p2"] == nil {
		c.t.Fatalf("the sync counts %s, and the vendor has %v", got, clients)
	}
}

func (c *busyCluster) resendWeddings() {
	before := c.vendors["studio"].Counts()
	c.prints(exitOK, "integrations resend studio --dry-run", fmt.Sprint("weddings to send: ", len(c.weddings)))
	c.once(exitOK, "integrations resend studio", fmt.Sprint("weddings queued: ", len(c.weddings)))
	c.waitMoreAccepted("studio", before, len(c.weddings))
}

func (c *busyCluster) backfill() {
	c.prints(exitOK, "integrations backfill billing --since 24h --dry-run", "3 invoice.paid shop:invoices", "3 deliveries would be sent")
	c.once(exitOK, "integrations backfill billing --since 24h", "3 deliveries queued")
	c.waitRequests("billing", "oldest", 3) // "deliveries resend" has sent it too
	c.waitRequests("billing", "newest", 2)
	c.waitRequests("billing", "held", 2)
}

// Only repeated panics suspend an integration. The command must reach the actor, and leave its pause and deliveries alone.
func (c *busyCluster) reinstate() {
	c.prints(exitOK, "integrations reinstate paused", "paused reinstated")
	c.checkHealth()
}

func (c *busyCluster) resetBreakers() {
	for _, id := range downIntegrations {
		c.vendors[id].Faults().Clear()
		c.once(exitOK, "integrations reset "+id, id+" circuit breaker reset")
		c.pending = rowsWithout(c.pending, id+" ")
	}
	for _, id := range downIntegrations {
		c.waitCurrent(id)
	}
	c.checkPending()
	c.includes("integrations health", "id,pending", combinations(downIntegrations, "0")...)
	c.everywhere("incidents", "no outage", func(got result) bool { return got.code == exitOK && !strings.Contains(got.out, "has been down") })
}

func (c *busyCluster) resume() {
	if c.hasAccepted("paused", c.weddings["ana"]) {
		c.t.Fatal("the paused integration has sent a change")
	}
	c.once(exitOK, "integrations resume paused", "paused resumed")
	c.pending = rowsWithout(c.pending, "paused ")
	c.waitCurrent("paused")
	c.checkPending()
}

func (c *busyCluster) deleteIntegration() {
	c.prints(exitFailed, "integrations delete digest", "on couple:updates:ana, event ana-1",
		fmt.Sprintf("nothing was changed: digest has pending deliveries (%d)", c.pendingFor("digest")))

	c.holdInvoice("unwanted")
	c.once(exitOK, "mappings delete invoices")
	c.once(exitOK, "integrations delete billing --yes", "billing deleted")
	c.prints(exitFailed, "integrations show billing", "404")
	c.checkPending()
	if len(c.requests("billing", "unwanted")) > 0 {
		c.t.Fatal("a deleted integration has sent a request")
	}
}

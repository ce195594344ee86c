package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

func (c *busyCluster) listIncidents() {
	affected := fmt.Sprintf("%d events waiting, %d weddings affected", len(lateChanges), len(c.weddings))
	c.everywhere("incidents", "an outage of each vendor that is down, with "+affected, func(got result) bool {
		var down []string
		for line := range strings.Lines(got.out) {
			if id, rest, ok := strings.Cut(line, " has been down since "); ok && strings.Contains(rest, affected) {
				down = append(down, id)
			}
		}
		return got.code == exitOK && sameRows(down, downIntegrations)
	})
}

func (c *busyCluster) listWeddings() {
	var want []string
	for id, change := range c.weddings {
		want = append(want, fmt.Sprintf("%s Zoë and %[1]s %s %s", id, c.startOf(change), change.place))
	}
	c.lists("weddings list", "id,couple,start,place", want...)
}

func (c *busyCluster) showWedding() {
	now := c.weddings["ana"]
	c.includes("weddings show ana", "fact,value,previous", "place "+now.place+" Barn")
	c.includes("weddings show ana", "recipient,state",
		"studio delivered", "venue failed", "crm pending", "hook pending", "chat pending", "sms pending", "paused pending", "digest pending")
}

func (c *busyCluster) reportSLO() {
	early, late := len(earlyChanges), len(lateChanges)
	want := []string{
		fmt.Sprintf("studio %d 0 0", early+late),
		fmt.Sprintf("venue %d %d 0", early+late, late),
	}
	for _, id := range downIntegrations {
		want = append(want, fmt.Sprintf("%s %d 0 %d", id, early, late))
	}
	c.includes("slo --by integration", "integration,total,dead,late pending", want...)

	// Orders keep arriving, so their total lies between two counts.
	least := c.waitOrders()
	c.everywhere("slo --by integration", fmt.Sprint("at least ", least, " orders, and no more than were published"), func(got result) bool {
		for _, row := range rowsWith(readTable(got.out, "integration,total"), "orders ") {
			total, _ := strconv.Atoi(strings.TrimPrefix(row, "orders "))
			return least <= total && total <= int(c.orders.Load())+1 // one may be on its way
		}
		return false
	})
}

// analytics runs a subcommand of "wedsync analytics", which reads ClickHouse instead of a node.
func (c *busyCluster) analytics(line string) result {
	c.t.Helper()
	return c.runAlone(fmt.Sprintf("analytics %s --clickhouse '%s'", line, c.configs[0].ClickHouse.DSN))
}

func (c *busyCluster) queryAnalytics() {
	const query = `query 'SELECT integration, event_id FROM delivery_outcomes WHERE wedding_id > $$$$ AND outcome = $$dead$$'`
	if out := c.expect(c.analytics(query), exitOK); !sameRows(readTable(out, "integration,event_id"), c.dead) {
		c.t.Fatalf("want %q, got\n%s", c.dead, out)
	}
}

func (c *busyCluster) showAnalytics() {
	out := c.expect(c.analytics("status"), exitOK, "table rows")
	tables := rowsWith(readTable(out, "table,rows"), "deliveries ")
	if strings.Contains(out, "pending migrations") || len(tables) == 0 || slices.Contains(tables, "deliveries 0") {
		c.t.Fatalf("the database is migrated and has deliveries, but the status is\n%s", out)
	}
}

// A migration beside running nodes changes nothing.
func (c *busyCluster) migrateAnalytics() {
	var database string
	var version, previous int
	out := c.expect(c.analytics("migrate"), exitOK)
	if _, err := fmt.Sscanf(out, "database %s is at version %d (previously %d)", &database, &version, &previous); err != nil || version != previous {
		c.t.Fatalf("%s: %v", out, err)
	}
	c.queryAnalytics()
}

func (c *busyCluster) tail() {
	c.prints(exitOK, "tail couple:updates:ana --no-follow", `"venue":"Mill"`, `"venue":"Barn"`, `"venue":"Orangery"`)
	for _, n := range c.running() { // each node publishes a third of the orders, and shows them all
		out := c.expect(c.runOn(n, "tail shop:orders:* --count 4"), exitOK)
		if strings.Count(out, "order.placed") != 4 {
			c.t.Fatalf("want four orders, got\n%s", out)
		}
	}
}

func (c *busyCluster) exportData() {
	var export struct{ Data map[string][]json.RawMessage }
	out := c.once(exitOK, "export-data bo", "Castle")
	if err := json.Unmarshal([]byte(out), &export); err != nil {
		c.t.Fatal(err)
	}
	for kind, want := range map[string]int{"weddings": 1, "deliveries": len(rowsWith(c.pending, " bo-")), "deadLetters": len(rowsWith(c.dead, " bo-"))} {
		if got := len(export.Data[kind]); got != want {
			c.t.Fatalf("the export has %d %s, want %d", got, kind, want)
		}
	}
	if strings.Contains(out, "Orangery") {
		c.t.Fatalf("the export has another wedding:\n%s", out)
	}
}

func (c *busyCluster) erase() {
	const columns = "deliveries,dead letters,weddings"
	counts := fmt.Sprintf("%d %d 1", len(rowsWith(c.pending, " cy-")), len(rowsWith(c.dead, " cy-")))
	out := c.once(exitOK, "erase cy --yes")
	if !slices.Equal(readTable(out, columns), []string{counts, "0 0 0"}) {
		c.t.Fatalf("want %s removed in the columns %s, got\n%s", counts, columns, out)
	}
	delete(c.weddings, "cy")
	c.pending, c.dead = rowsWithout(c.pending, " cy-"), rowsWithout(c.dead, " cy-")
	c.checkPending()
	c.checkDead()
	c.checkHealth()
	c.listWeddings()
	c.prints(exitOK, "deliveries list --wedding cy", "nothing found")
}

func (c *busyCluster) searchAudit() {
	c.lists("audit --action integration.pause", "actor,target,outcome", "admin:admin billing ok", "admin:admin paused ok", "admin:admin billing ok")
	c.includes("audit --target "+c.keyID, "action,outcome", "key.create ok", "key.revoke ok", "key.refuse key_invalid")
}

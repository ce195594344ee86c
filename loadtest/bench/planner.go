package main

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	plannedPerTurn = 10 // weddings
	plannedItems   = 30 // of each run sheet
)

// planner measures a planner's own work: adding suppliers with an email address, and moving ceremonies.
func planner(b *bench) []row {
	var offices []*office
	for _, build := range b.builds() {
		offices = append(offices, build.openOffice())
	}
	count := b.scaled(plannedPerTurn)
	adding, moving := make([]effort, len(offices)), make([]effort, len(offices))
	for turn := range 1 + turns {
		for i, o := range offices {
			first := turn * count
			o.work(first, count, o.createWedding)
			added := o.work(first, count, o.addSuppliers)
			o.work(first, count, o.addItems)
			if moved := o.work(first, count, o.moveCeremony); turn > 0 {
				adding[i], moving[i] = adding[i].plus(added), moving[i].plus(moved)
			}
		}
	}
	each := func(total int64) float64 { return float64(total) / float64(turns*count) }
	move := fmt.Sprintf("moving a ceremony with %d items and %d suppliers: CPU time, ms", plannedItems, changeSuppliers)
	return []row{
		b.compared(move, "", func(i int) float64 { return each(moving[i].cpu.Milliseconds()) }),
		b.compared("  mails", strconv.Itoa(changeSuppliers), func(i int) float64 { return each(moving[i].mails) }),
		b.compared("  new SMTP connections", "<= 3", func(i int) float64 { return each(moving[i].connections) }),
		b.compared("adding a supplier: CPU time, ms", "", func(i int) float64 { return each(adding[i].cpu.Milliseconds()) / changeSuppliers }),
	}
}

// effort is what a node has spent on some work.
type effort struct {
	cpu                time.Duration
	mails, connections int64
}

func (e effort) plus(f effort) effort {
	return effort{e.cpu + f.cpu, e.mails + f.mails, e.connections + f.connections}
}

// office is a node whose suppliers share one mail account.
type office struct {
	*node
	sink *mailSink
}

func (b *bench) openOffice() *office {
	o := &office{sink: b.startMailSink(), node: b.with("portal.url=https://weddings.test", "portal.accounts=office").start()}
	settings := fmt.Appendf(nil, `{"host":"127.0.0.1","port":%d,"tls":"none","from":"weddings@planner.test","to":"office@planner.test"}`, o.sink.port)
	o.call(http.MethodPut, "/api/integrations/office", event.Integration{ID: "office", Vendor: "email", Settings: settings}, nil)
	return o
}

// work takes a step for count weddings. The effort includes all that follows, until no mail has arrived for a second.
func (o *office) work(first, count int, step func(wedding int)) effort {
	cpu, mails, connections := cpuOf(o.PID()), o.sink.mails.Load(), o.sink.connections.Load()
	for i := range count {
		step(first + i)
	}
	for seen := int64(-1); seen != o.sink.mails.Load(); {
		seen = o.sink.mails.Load()
		o.Sleep(time.Second)
	}
	return effort{cpuOf(o.PID()) - cpu, o.sink.mails.Load() - mails, o.sink.connections.Load() - connections}
}

func (o *office) edit(method string, wedding int, part string, body map[string]any) {
	o.call(method, "/api/weddings/w"+strconv.Itoa(wedding)+part, body, nil)
}

func plannedStart(wedding int) time.Time { return ceremonyOf(wedding).AddDate(0, 0, 20) }

func plannedSupplier(wedding, i int) string { return fmt.Sprintf("w%ds%d", wedding, i%changeSuppliers) }

func (o *office) createWedding(wedding int) {
	o.edit(http.MethodPatch, wedding, "", map[string]any{
		"couple": fmt.Sprint("Amélie & Jonas ", wedding), "start": plannedStart(wedding), "timeZone": "Europe/Paris", "place": "Orangerie",
	})
}

func (o *office) addSuppliers(wedding int) {
	for i := range changeSuppliers {
		name := plannedSupplier(wedding, i)
		o.edit(http.MethodPut, wedding, "/participants/"+name, map[string]any{"name": name, "role": "band", "email": name + "@supplier.test"})
	}
}

func (o *office) addItems(wedding int) {
	items := map[string]any{}
	for i := range plannedItems {
		items[fmt.Sprint("i", i)] = map[string]any{
			"title": fmt.Sprint("Item ", i), "after": "ceremony", "offset": 5 * i, "duration": 5, "participants": []string{plannedSupplier(wedding, i)},
		}
	}
	o.edit(http.MethodPatch, wedding, "/schedule", map[string]any{"items": items})
}

func (o *office) moveCeremony(wedding int) {
	told := o.sink.mails.Load() + changeSuppliers
	o.edit(http.MethodPatch, wedding, "", map[string]any{"start": plannedStart(wedding).Add(time.Hour)})
	must.Do(o.sink.mails.await(o.Ctx, told))
}

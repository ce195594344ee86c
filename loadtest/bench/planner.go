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
	plannedWeddings = 20
	plannedItems    = 30 // of each run sheet
	importedRows    = 250
	sharedSuppliers = 20 // of the imported rows
)

// planner measures a planner's own work: adding suppliers with an email address, moving ceremonies, and importing a season.
func planner(b *bench) []row {
	var offices []*office
	for _, build := range b.builds() {
		sink := build.startMailSink()
		offices = append(offices, build.withPortal().start().openOffice(sink))
	}
	count := b.scaled(plannedWeddings)
	// The builds work at the same time, so they share the machine's conditions and the waits.
	work := func(times int, step func(*office, int)) []effort {
		efforts := make([]effort, len(offices))
		b.Parallel(len(offices), len(offices), func(i int) { efforts[i] = offices[i].work(times, step) })
		return efforts
	}
	work(count, (*office).createWedding)
	adding := work(count, (*office).addSuppliers)
	work(count, (*office).addItems)
	moving := work(count, (*office).moveCeremony)
	rows := b.scaled(importedRows)
	importing := work(1, func(o *office, _ int) { o.importSeason(rows) })

	each := func(total int64) float64 { return float64(total) / float64(count) }
	imported := fmt.Sprintf("importing %d rows with a new and a shared supplier: CPU time per row, ms", rows)
	move := fmt.Sprintf("moving a ceremony with %d items and %d suppliers: CPU time, ms", plannedItems, changeSuppliers)
	return []row{
		b.compared(move, "", func(i int) float64 { return each(moving[i].cpu.Milliseconds()) }),
		b.compared("  mails", strconv.Itoa(changeSuppliers), func(i int) float64 { return each(moving[i].mails) }),
		b.compared("  new SMTP connections", "<= 3", func(i int) float64 { return each(moving[i].connections) }),
		b.compared("adding a supplier: CPU time, ms", "", func(i int) float64 { return each(adding[i].cpu.Milliseconds()) / changeSuppliers }),
		b.compared(imported, "", func(i int) float64 { return float64(importing[i].cpu.Milliseconds()) / float64(rows) }),
	}
}

// effort is what a node has spent on some work.
type effort struct {
	cpu                time.Duration
	mails, connections int64
}

// office is a node whose suppliers share one mail account.
type office struct {
	*node
	sink *mailSink
}

// withPortal returns a bench whose nodes can open an office.
func (b *bench) withPortal() *bench {
	return b.with("portal.url=https://weddings.test", "portal.accounts=office")
}

// openOffice adds the mail account, which sends to sink.
func (n *node) openOffice(sink *mailSink) *office {
	o := &office{sink: sink, node: n}
	settings := fmt.Appendf(nil, `{"host":"127.0.0.1","port":%d,"tls":"none","from":"weddings@planner.test","to":"office@planner.test"}`, o.sink.port)
	o.call(http.MethodPut, "/api/integrations/office", event.Integration{ID: "office", Vendor: "email", Settings: settings}, nil)
	return o
}

// work takes a step for count weddings. The effort includes all that follows, until no mail has arrived for two seconds.
func (o *office) work(count int, step func(o *office, wedding int)) effort {
	cpu, mails, connections := cpuOf(o.PID()), o.sink.mails.Load(), o.sink.Connections()
	for i := range count {
		step(o, i)
	}
	for seen := int64(-1); seen != o.sink.mails.Load(); {
		seen = o.sink.mails.Load()
		o.Sleep(2 * time.Second)
	}
	return effort{cpuOf(o.PID()) - cpu, o.sink.mails.Load() - mails, o.sink.Connections() - connections}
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
	introduced := o.sink.mails.Load() + changeSuppliers
	for i := range changeSuppliers {
		name := plannedSupplier(wedding, i)
		o.edit(http.MethodPut, wedding, "/participants/"+name, map[string]any{"name": name, "role": "band", "email": name + "@supplier.test"})
	}
	must.Do(o.sink.mails.await(o.Ctx, introduced))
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

func (o *office) importSeason(rows int) {
	file := []byte("Couple,Date,Start,End,Venue,Guests,Florist,Florist email,DJ,DJ email\n")
	for i := range rows {
		file = fmt.Appendf(file, "Ada%[1]d & Bo%[1]d,%[2]s,15:00,23:00,Barn %[1]d,80,Rosa %[1]d,rosa%[1]d@supplier.test,Max %[3]d,max%[3]d@supplier.test\n",
			i, plannedStart(i).Format(time.DateOnly), i%sharedSuppliers)
	}
	introduced := o.sink.mails.Load() + int64(rows) // at least: a shared supplier's mails are combined
	var report struct {
		DryRun bool `json:"dryRun"`
	}
	o.API.HTTP.Timeout = longest
	o.call(http.MethodPost, "/api/imports", map[string]any{"file": file, "timeZone": "Europe/Paris"}, &report)
	if report.DryRun {
		must.Failf("the import has stopped at a mistake or a question")
	}
	must.Do(o.sink.mails.await(o.Ctx, introduced))
}

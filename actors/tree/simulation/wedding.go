package simulation

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// weddingEvery is the interval between the seeds whose events have facts. A correction goes through the queue, so the
// other seeds are needed for the paths that bypass it.
const weddingEvery = 5

// mergedEarly is the share of events with facts that another channel merges, before the earlier events of their own.
const mergedEarly = 0.3

// unanswered is the share of the seeds with facts in which many calls get no response. That is the hardest case, above all if
// the delivery then expires, because its outcome stays unknown.
const unanswered = 0.4

// keeper is a stored wedding, as its actor has it in memory.
type keeper struct {
	record      *wedding.Wedding
	shard       *shard
	leaseholder *leaseholder          // whose actor has loaded the wedding; nil if there is none
	stored      []*tracking.Recipient // the stored recipients, if those in memory differ
}

// holding names a fact of a wedding at a recipient.
type holding struct{ recipient, wedding, fact string }

// tale is what an event says about a wedding.
type tale struct {
	keeper    *keeper
	event     event.Event
	statement facts.Statement
}

func (w *world) addWeddings() {
	w.arrived, w.seen = map[holding]event.Fact{}, map[holding][]event.Fact{}
	w.Facts, w.Late, w.Forget = pick(w, 0.1, 0.3, 1), pick(w, 0, 0.1, 0.5), pick(w, 0, 0, 0.01, 0.1)
	w.Values = pick(w, 2, 1000)
	if w.chance(unanswered) {
		w.LostReceipt, w.Expiry = 0.2, pick(w, 0, 500*ms, 500*ms, 3000*ms)
	}
	for i := range pick(w, 1, 3, 12) {
		w.keepers = append(w.keepers, &keeper{record: &wedding.Wedding{ID: "w" + strconv.Itoa(i)}, shard: pick(w, w.shards...)})
	}
	w.note("weddings", nil, len(w.keepers), "facts", w.Facts, "late", w.Late, "forget", w.Forget, "values", w.Values,
		"lost receipts", w.LostReceipt, "expiry", w.Expiry)
}

// tell gives an event some facts. The few values make events restate each other.
func (w *world) tell(p *publication) {
	if !w.chance(w.Facts) {
		return
	}
	payload := map[string]int{}
	for range pick(w, 1, 2, 3) {
		payload[pick(w, "guestCount", "capacity", "venue")] = w.random.IntN(pick(w, 2, w.Values))
	}
	t := &tale{keeper: pick(w, w.keepers...), event: event.Event{Seq: p.seq, Type: event.TypeTimelineUpdated, AcceptedAt: p.accepted}}
	t.event.Payload, _ = json.Marshal(payload) // a map of numbers cannot fail

	neverSuperseded := w.chance(0.2) // like an event of a type that the product has declared
	if w.chance(w.Late) {
		t.event.OccurredAt = p.accepted.Add(-w.upTo(w.Duration))
	}
	t.statement.Read(&t.event, nil)
	t.statement.Keep = t.statement.Keep || neverSuperseded
	if len(t.statement.Facts) == 0 {
		w.fail("%s states no facts, so it tests nothing", p.id)
	}
	p.tale = t
	w.note("event: has facts", nil, p.id, t.keeper.record.ID, "keep", neverSuperseded, string(t.event.Payload), t.statement.Stamp.Time())
}

func (t *tale) contents() []event.Content {
	if t == nil {
		return nil
	}
	return []event.Content{t.statement.Content(t.keeper.record.ID)}
}

func (r *route) address() tracking.Address {
	return tracking.Address{Integration: r.integration.name, To: r.recipient}
}

// command changes a wedding. change reports whether the wedding must be stored. If the wedding's shard has no leaseholder, the
// sender loads and stores the wedding itself.
func (w *world) command(k *keeper, change func(*wedding.Wedding) (store bool)) {
	o := k.shard.holder
	owned := o != nil && o.valid && !o.closing
	if !owned || !o.process.alive() {
		o = nil
	}
	if o == nil || o != k.leaseholder || w.chance(w.Forget) {
		if k.stored != nil {
			w.note("fault: unsaved reports lost", nil, k.record.ID)
			k.record.Recipients, k.stored = k.stored, nil
		}
		k.record.Recipients.Doubt()
	}
	if k.leaseholder = o; k.stored == nil {
		k.stored = cloneRecipients(k.record.Recipients)
	}
	if change(k.record) || o == nil {
		k.stored = nil
		w.log.eventTail.sync()
	}
}

func cloneRecipients(all []*tracking.Recipient) []*tracking.Recipient {
	clones := make([]*tracking.Recipient, len(all))
	for i, r := range all {
		own := *r
		own.Delivered, own.Owed, own.Pending = maps.Clone(r.Delivered), maps.Clone(r.Owed), nil
		for _, p := range r.Pending {
			entry := *p
			entry.Facts, entry.Values, entry.Raced = slices.Clone(p.Facts), slices.Clone(p.Values), slices.Clone(p.Raced)
			own.Pending = append(own.Pending, &entry)
		}
		clones[i] = &own
	}
	return clones
}

// register adds an event and its deliveries to its wedding, as routing does before it offers them. It returns the IDs
// of those that got a grant.
func (w *world) register(t *tale, ds []*event.Delivery) (granted []string) {
	if t == nil {
		return nil
	}
	w.command(t.keeper, func(record *wedding.Wedding) bool {
		record.Merge(w.clock(), &t.statement)
		for _, d := range ds {
			switch r := record.Recipients.Ensure(w.parcels[d.ID].route.address()); {
			case d.Replay > 0:
				r.Expect(d.Contents[0])
			case r.Grant(d.Contents[0]):
				w.note("wedding: granted", nil, d)
				granted = append(granted, d.ID)
			default:
				r.Routed(d.Contents[0])
			}
		}
		return true
	})
	return granted
}

// report sends a step of a delivery to its wedding, enqueues the corrections, and continues. The report is repeated
// if its response is lost. A success may stay in the wedding's memory.
func (a *actor) report(step messaging.Step, d *event.Delivery, then func(messaging.Effect)) {
	if a.w.parcels[d.ID].event.tale == nil || step == noResponse {
		then(messaging.Effect{Store: true})
		return
	}
	a.send(d, string(step), then, func(record *wedding.Wedding, m *messaging.Report) messaging.Effect {
		m.Step, m.Defer = step, step == messaging.StepDelivered
		return record.Report(m, a.w.clock())
	})
}

// success is a delivery whose wedding may not know yet that it has arrived.
type success struct {
	parcel *parcel
	behind []*core.Task // about the same wedding, to the same recipient
}

// succeed lets a task's lane continue, and then reports the success to its wedding.
func (a *actor) succeed(t *core.Task) {
	const transition = "state: Sending -> Finished"
	a.calls--
	a.pass(t)
	s := &success{parcel: a.w.parcels[t.Delivery.ID]}
	if s.parcel.event.tale == nil {
		a.finish(transition, t, false)
		return
	}
	a.reporting = append(a.reporting, s)
	a.finish(transition, t, true)
	a.report(messaging.StepDelivered, t.Delivery, func(effect messaging.Effect) {
		a.reporting = slices.DeleteFunc(a.reporting, func(other *success) bool { return other == s })
		for _, next := range s.behind {
			a.step(core.Postpone{Task: next})
		}
		if effect.Store {
			a.step(core.Saved{Task: t})
		} else {
			a.checkpoint(t)
		}
	})
}

// awaitReport makes a task wait if its wedding may lack a success at the same recipient, and reports whether it must.
func (a *actor) awaitReport(t *core.Task) bool {
	p := a.w.parcels[t.Delivery.ID]
	for _, s := range a.reporting {
		sameWedding := p.event.tale != nil && p.event.tale.keeper == s.parcel.event.tale.keeper
		if sameWedding && p.route.address() == s.parcel.route.address() {
			s.behind = append(s.behind, t)
			return true
		}
	}
	return false
}

// checkpoint has a delivery's wedding store its success, after waiting for others as the wedding's actor does.
func (a *actor) checkpoint(t *core.Task) {
	w := a.w
	saved := func(messaging.Effect) { a.step(core.Saved{Task: t}) }
	w.after(a.process, w.upTo(pick(w, 15*ms, 500*ms)), func() {
		a.send(t.Delivery, "checkpoint", saved, func(record *wedding.Wedding, m *messaging.Report) messaging.Effect {
			m.Step, m.To = messaging.StepDelivered, record.Recipients.Unreported(m.To, m.Content)
			if len(m.To) > 0 {
				w.note("wedding: lost report repeated", a, t.Delivery)
			}
			effect := record.Report(m, w.clock())
			effect.Store = true
			return effect
		})
	})
}

func (a *actor) send(d *event.Delivery, what string, then func(messaging.Effect), apply func(*wedding.Wedding, *messaging.Report) messaging.Effect) {
	w, p := a.w, a.w.parcels[d.ID]
	var effect messaging.Effect
	a.leaseholder.request(a.process, func() {
		w.command(p.event.tale.keeper, func(record *wedding.Wedding) bool {
			effect = apply(record, &messaging.Report{To: []tracking.Address{p.route.address()}, Content: d.Contents[0]})
			w.note("wedding: "+what, a, d, "superseded", effect.Superseded, "corrections", len(effect.Corrections))
			if effect.Superseded { // the wedding relies on the skip even if this response is lost
				w.checkSkip(d)
			}
			return effect.Store
		})
	}, func() {
		if len(effect.Corrections) == 0 {
			then(effect)
			return
		}
		a.leaseholder.request(a.process, func() {
			for _, c := range effect.Corrections {
				w.correct(&c, event.ResultID(d.ID, d.Replay), p.route)
			}
		}, func() { then(effect) })
	})
}

// correct writes a correction to the queue, unless the log has seen its ID.
func (w *world) correct(c *tracking.Correction, cause string, to *route) {
	source := w.log.events[c.Stamp.Seq-1]
	id := source.id + "/" + source.channel.name + "/" + to.name + "/" + event.AddressedID(source.id, c.Key(cause))[:12]
	if w.parcels[id] != nil {
		return
	}
	ev := source.tale.event
	content, _ := c.Update(&ev, &source.tale.statement) // the payload is an object
	content.Correction = id
	p := &parcel{id: id, event: source, route: to}
	w.parcels[id] = p
	d := p.delivery(w.clock())
	d.Replay, d.Critical, d.Sequenced, d.Quiet, d.NotBefore, d.Contents = 1, true, false, nil, time.Time{}, []event.Content{content}
	w.note("wedding: corrected", to.integration, d)
	w.serial++
	w.put(to.integration, writeID{inbox: w.serial}, d, time.Time{})
	w.notify(to.integration, core.Look{})
}

// overwrite gives a recipient the values in a delivery, as a vendor does that knows nothing about their order.
func (w *world) overwrite(d *event.Delivery) {
	for _, c := range d.Contents {
		for _, f := range c.Facts {
			at := holding{w.parcels[d.ID].route.name, c.Wedding, f.Name}
			w.arrived[at], w.seen[at] = f, append(w.seen[at], f)
		}
	}
}

package season_test

import (
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// repeatable has the operations that a planner can enter again after a restore, because they consist of her own requests.
var repeatable = []operation{
	{edits, 2, (*turn).isOn, (*turn).moveCeremony},
	{edits, 1, nil, (*turn).setDate},
	{edits, 2, nil, (*turn).setPlace},
	{edits, 1, nil, (*turn).setGuests},
	{clearing, 1, nil, (*turn).clearPlace},
	{postponing, 1, (*turn).isOn, (*turn).postpone},
	{cancelling, 2, nil, (*turn).cancel},
	{items, 2, nil, (*turn).setItem},
	{items, 1, (*turn).hasItems, (*turn).dropItem},
	{events, 1, (*turn).isOn, (*turn).publishTimeline},
	{events, 2, nil, (*turn).publishNote},
	{replacing, 2, (*turn).hasColleague, (*turn).removeSupplier},
	{replacing, 1, (*turn).hasFormerTeam, (*turn).rehireSupplier},
}

// afterBackup replaces the usual operations until the backup is restored.
var afterBackup = append([]operation{{restores, 6, nil, (*turn).restore}}, repeatable...)

// A savedState is a backup, and what was true when it was taken.
type savedState struct {
	files     backupFiles
	pending   []pendingDelivery // nil if the nodes were still busy
	confirmed map[*booking]bool // the confirmed rows of the weddings that had nothing pending
	paused    []string          // the IDs of integrations
}

// mayBackUp allows one backup in a round, so that the season ends before its weddings. ClickHouse would count the lost deliveries too.
func (t *turn) mayBackUp() bool { return !t.backedUp && !t.features.has(slo) }

// backUp takes the backup that a later step restores. Whatever happens until then is lost.
func (t *turn) backUp() {
	saved := t.prepareBackup()
	t.world.tell("A backup is taken")
	saved.files = t.backUpOnline(t.IntN(len(t.nodes)))
	t.observe()
	if !t.oneIn(3) { // the pending deliveries are sent, which the backup does not know
		t.release(saved)
	}
	t.saved, t.lost = saved, &[]request{}
}

// prepareBackup usually leaves a delivery pending for each of the wedding's addresses and systems. Otherwise the backup follows
// a change immediately, wherever that has got to.
func (t *turn) prepareBackup() *savedState {
	t.backedUp = true
	saved := &savedState{}
	if t.oneIn(5) {
		t.chooseAmong(repeatable).play(t)
		t.readWeddings()
		return saved
	}
	if t.features.has(answers) && t.oneIn(2) {
		for _, wed := range t.weddings {
			t.newTurn(t.dice, wed).confirmAll()
		}
		t.advance(time.Minute)
	}
	saved.paused = t.holdDeliveries()
	for range t.IntN(3) {
		next := t.newTurn(t.dice, t.wedding)
		next.chooseAmong(repeatable).play(next)
		t.observe()
		t.advance(20 * time.Second)
	}
	t.moveToAnotherDay()
	t.observe()
	t.advance(pick(t.dice, 20*time.Second, 10*time.Minute))
	if t.oneIn(2) {
		t.finishNewestDelivery()
	}
	saved.pending = t.pending()
	saved.confirmed = t.confirmedWithout(saved.pending)
	t.report(checkListed(saved.pending, t.wedding.owed()))
	return saved
}

// moveToAnotherDay makes a change that concerns everybody.
func (t *turn) moveToAnotherDay() {
	start := t.someDate()
	for t.wedding.hasHadDay(start) {
		start = start.AddDate(0, 0, 1)
	}
	t.moveTo(start)
}

func (w *wedding) hasHadDay(t time.Time) bool {
	for hour := range 24 {
		if w.chosen[instant(at(t, hour, 0))] {
			return true
		}
	}
	return false
}

// holdDeliveries keeps every vendor from accepting anything, and returns the integrations that it has paused for that.
func (t *turn) holdDeliveries() (paused []string) {
	t.repairVendors()
	hold := func(integration string, goDown func()) {
		if t.oneIn(3) {
			t.world.tell("%s is paused", integration)
			t.call("POST /api/integrations/"+integration+"/pause", object{"reason": "maintenance"}).ok()
			paused = append(paused, integration)
			return
		}
		t.world.tell("%s is down", integration)
		goDown()
	}
	fail := func(v vendors.Vendor, status int) func() {
		return func() { v.Faults().Add(vendors.Fault{Status: status}) }
	}
	hold(mailAccount, fail(t.mail, smtpTryLater))
	hold(smsAccount, fail(t.texts, http.StatusServiceUnavailable))
	for _, s := range t.suppliers {
		if s.hasCRM {
			hold("crm-"+s.id, fail(t.crm, http.StatusServiceUnavailable))
		}
		for _, v := range s.recordKeepers() {
			hold(v.Name()+"-"+s.id, fail(v, http.StatusServiceUnavailable))
		}
		for _, system := range []*recipeSystem{s.chat, s.base} {
			quietHoursSuffice := system == s.chat && s.quiet && t.now().Hour() >= 21
			if system != nil && !quietHoursSuffice {
				hold(system.name+"-"+s.id, func() { system.setFault(true, 0) })
			}
		}
	}
	t.settle()
	return paused
}

// release ends whatever holdDeliveries has begun.
func (w *world) release(saved *savedState) {
	w.repairVendors()
	for _, id := range saved.paused {
		w.tell("%s is resumed", id)
		w.call("POST /api/integrations/"+id+"/resume", nil).ok()
	}
}

// finishNewestDelivery adds a delivery to the end of the queue, and lets it finish before the older ones.
func (w *world) finishNewestDelivery() {
	w.tell("A newer delivery waits, and then finishes")
	system := must.Get(vendors.StartAnySystem(w.ctx, vendors.Config{Now: w.now}))
	w.onClose(system.Close)
	id := w.unique("archive")
	in, secrets := system.Integration(id)
	in.Everybody = true
	w.connect(in, secrets)
	w.call("PUT /api/mappings/"+id, object{"pattern": "news:" + id, "targets": []object{{"integration": id}}}).ok()
	w.call("POST /api/integrations/"+id+"/pause", object{"reason": "maintenance"}).ok()
	w.settle()
	w.call("POST /api/channels/news:"+id+"/publish", object{"type": "timeline.updated", "payload": object{"venue": "Town Hall"}}).ok()
	w.advance(5 * time.Second)
	w.call("POST /api/integrations/"+id+"/resume", nil).ok()
	w.advance(5 * time.Second)
	if !slices.ContainsFunc(system.Received(), func(r vendors.Receipt) bool { return r.Taken }) {
		must.Failf("%s has received nothing", id)
	}
}

// wait lets some time pass, but only minutes on the morning of a wedding.
func (t *turn) wait(among ...time.Duration) {
	d := pick(t.dice, among...)
	if t.onTheMorning {
		d = min(d, 20*time.Minute)
	}
	t.advance(d)
}

// restore loses everything since the backup. The planner enters it again, and then reviews the weddings.
func (t *turn) restore() {
	saved, lost := t.saved, *t.lost
	t.saved, t.lost = nil, nil
	t.wait(time.Second, time.Minute, day/2)
	t.world.tell("The backup is restored")
	t.restoreNodes(saved.files, journal.Restore{})
	restored := t.now()
	t.killedAt = append(t.killedAt, restored)
	t.release(saved)
	t.wait(20*time.Minute, day/2, 3*day) // the last is longer than the park limit
	t.report(checkHeld(t.arrivedSince(restored)))
	t.report(checkKept(saved.pending, t.pending(), t.awaitingReview()))
	t.report(checkConfirmations(saved.confirmed, t.awaitingRepeat()))

	unreviewed := t.weddings
	if len(lost) == 0 && len(t.weddings) > 1 {
		unreviewed = t.reviewOne(restored)
	}
	t.enterAgain(lost)
	if len(unreviewed) == len(t.weddings) && !t.onTheMorning && t.oneIn(3) {
		t.sendNews()
	}
	t.report(checkHeld(t.arrivedSince(restored).among(saved.pending, unreviewed)))
	t.world.tell("The planner reviews all weddings")
	t.call("POST /api/review", nil).ok()
	t.advance(5 * time.Second)
}

// reviewOne reviews the turn's wedding, which must release nothing of the others. It returns those.
func (t *turn) reviewOne(restored time.Time) (others []*wedding) {
	t.tell("reviewed")
	t.call("POST "+t.wedding.path()+"/review", nil).ok()
	t.wait(20*time.Minute, day/2)
	others = filter(t.weddings, func(wed *wedding) bool { return wed != t.wedding })
	t.report(checkHeld(t.arrivedSince(restored).about(others)))
	return others
}

// enterAgain repeats the requests that a restore has lost.
func (w *world) enterAgain(lost []request) {
	w.tell("The planner repeats %d requests", len(lost))
	for _, r := range lost {
		w.call(r.line, r.body).ok()
		w.observe()
		w.advance(5 * time.Second)
	}
}

// sendNews makes a change that must not wait for the review.
func (t *turn) sendNews() {
	informed := t.wedding.team()
	if t.isOn() && t.features.has(replacing) && t.oneIn(2) {
		t.addSupplier()
		informed = t.wedding.team()[len(informed):]
	} else {
		t.moveToAnotherDay()
	}
	t.observe()
	t.linkBookings()
	t.advance(day / 2) // quiet hours end
	for _, e := range t.gather(t.wedding) {
		if slices.ContainsFunc(informed, func(b *booking) bool { return b.supplier == e.supplier }) {
			t.report(e.checkNews())
		}
	}
}

// move replaces the nodes without a loss, so that nothing needs a review.
func (t *turn) move() {
	saved := t.prepareBackup()
	t.observe()
	t.world.tell("The nodes move")
	if len(t.nodes) == 1 && t.oneIn(2) {
		t.restoreNodes(t.backUpOffline(), journal.Restore{})
	} else {
		t.restoreNodes(t.backUpOnline(t.IntN(len(t.nodes))), journal.Restore{NothingMissing: true})
	}
	t.report(checkConfirmations(saved.confirmed, t.confirmedWithout(nil)))
	t.release(saved)
}

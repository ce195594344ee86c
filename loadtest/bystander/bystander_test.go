package bystander_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

const (
	bystanderID      = "rosa"
	bystanderAddress = "rosa@example.org"
	bystanderWebhook = "rosa-crm"
	weddingPath      = "/api/weddings/june"
	chatChannel      = "couple:chat:june"

	// pace is the shortest time between two requests of one kind.
	pace = 250 * time.Millisecond
)

// bystander is a supplier who has nothing to do with the disturbance, together with her planner and her client.
type bystander struct {
	*stage
	planner  *nodeproc.Client
	supplier *nodeproc.Client // sees only her integrations and incidents
	client   *wsclient.Client

	notes, edits, chat *feed
	forms              *feed // nil unless the disturbance has forms
	requests, refused  atomic.Int64
	reported           sync.Map // its keys are the kinds of failure that have been reported
}

// newBystander sets the bystander up, and checks that each kind of request arrives.
func newBystander(s *stage, d disturbance) *bystander {
	owner := map[string]string{"supplierId": bystanderID}
	b := &bystander{
		stage:    s,
		planner:  s.newKey(object{"name": "planner", "scopes": []string{"weddings:write"}}),
		supplier: s.newKey(object{"name": bystanderID, "scopes": []string{"integrations:read"}, "owner": owner}),
		notes:    s.newFeed("notes at her webhook", noteMark),
		edits:    s.newFeed("edits at her webhook", editMark),
		chat:     s.newFeed("chat", chatMark),
	}
	if d.forms {
		b.forms = s.newFeed("forms at her webhook", formMark)
		s.mapForms()
	}
	b.connectWebhook(owner)
	b.connectClient()
	start := time.Now().AddDate(0, 5, 0).UTC().Truncate(time.Hour)
	s.call(http.MethodPatch, weddingPath, object{"couple": "Ada & Bo", "start": start, "timeZone": "UTC", "place": "Old Mill"}, nil)
	florist := object{"name": "Rosa", "role": "florist", "email": bystanderAddress}
	s.call(http.MethodPut, weddingPath+"/participants/"+bystanderID, florist, nil)
	s.await("the bystander's introduction", func() bool { return s.mail.Counts().Taken > 0 })

	for _, a := range b.activities() {
		b.perform(a, 0)
	}
	b.awaitArrivals()
	if s.t.Failed() {
		s.t.FailNow()
	}
	return b
}

func (b *bystander) connectWebhook(owner map[string]string) {
	b.host = b.newVendor(vendors.Config{Keep: 1, Notify: func(r vendors.Receipt) {
		b.notes.receive(r.Body)
		b.edits.receive(r.Body)
		if b.forms != nil {
			b.forms.receive(r.Body)
		}
	}})
	in, secrets := b.host.Integration(bystanderWebhook)
	in.Owner = owner
	b.must(b.admin.Connect(b.ctx, in, secrets))
	for _, kind := range []string{"dashboard", "notes"} {
		targets := []event.Target{{Integration: in.ID}}
		b.must(b.admin.Map(b.ctx, event.Mapping{ID: kind, Pattern: "supplier:" + kind + ":{supplierId}", Targets: targets}))
	}
}

func (b *bystander) connectClient() {
	var err error
	b.client, err = wsclient.Config{URL: b.nodes[len(b.nodes)-1].WebSocketURL(), DialTimeout: patience, CommandTimeout: patience}.Dial(b.ctx)
	b.must(err)
	b.t.Cleanup(func() { b.client.Close() })
	b.must(b.client.Subscribe(b.ctx, wsclient.Subscribe{
		Channel:     chatChannel,
		Publication: func(p wsclient.Publication) { b.chat.receive(p.Data) },
	}))
}

// activity is one kind of request, and the feeds in which it must arrive.
type activity struct {
	send  func(n int) error
	feeds []*feed
}

// pending reports whether one of its requests is on its way.
func (a activity) pending() bool {
	return slices.ContainsFunc(a.feeds, func(f *feed) bool {
		_, pending := f.counts()
		return pending > 0
	})
}

func (b *bystander) activities() []activity {
	all := []activity{
		{b.publishNote, []*feed{b.notes}},
		{b.editPlace, []*feed{b.edits, b.mailbox}},
		{b.sendChat, []*feed{b.chat}},
	}
	if b.forms != nil {
		all = append(all, activity{b.submitForm, []*feed{b.forms}})
	}
	return all
}

func (b *bystander) feeds() (all []*feed) {
	for _, a := range b.activities() {
		all = append(all, a.feeds...)
	}
	return all
}

func (b *bystander) longestWait() (longest time.Duration) {
	for _, f := range b.feeds() {
		longest = max(longest, f.longestWait())
	}
	return longest
}

// publishNote names no wedding. Otherwise the edits would use this channel too, and two channels have no common order.
func (b *bystander) publishNote(n int) error {
	body := fmt.Appendf(nil, `{"type":"note.added","payload":{"notes":%q}}`, noteMark.text(n))
	return b.product.Publish(b.ctx, "supplier:notes:"+bystanderID, body)
}

func (b *bystander) editPlace(n int) error {
	if b.database != nil {
		return b.execute(`SELECT wedsync.set_wedding('june', jsonb_build_object('place', $1::text))`, editMark.text(n))
	}
	return b.planner.Call(b.ctx, http.MethodPatch, weddingPath, object{"place": editMark.text(n)}, nil)
}

func (b *bystander) sendChat(n int) error {
	payload := json.RawMessage(fmt.Sprintf(`{"text":%q}`, chatMark.text(n)))
	return b.client.Publish(b.ctx, chatChannel, wsclient.Event{Type: "client.message", Payload: payload})
}

// perform sends an activity's request, and does not repeat it if it is refused.
func (b *bystander) perform(a activity, n int) {
	b.requests.Add(1)
	for _, f := range a.feeds {
		f.begin()
	}
	err := a.send(n)
	if err == nil {
		return
	}
	b.refused.Add(1)
	for _, f := range a.feeds {
		f.refuse(n)
	}
	b.failOnce(a.feeds[0].name+": refused", err)
}

// start repeats each activity and the check for blame, until stop is called. Only in the benchmark does a request not wait for the
// previous one to arrive. On a busy machine, she would otherwise build a backlog of her own.
func (b *bystander) start() (stop func()) {
	ctx, cancel := context.WithCancel(b.ctx)
	var running sync.WaitGroup
	repeat := func(do func(n int)) {
		running.Go(func() {
			ticks := time.Tick(pace)
			for n := 1; ctx.Err() == nil; n++ {
				do(n)
				<-ticks
			}
		})
	}
	for _, a := range b.activities() {
		repeat(func(n int) {
			b.perform(a, n)
			for ticks := time.Tick(10 * time.Millisecond); !*full && a.pending() && ctx.Err() == nil; {
				<-ticks
			}
		})
	}
	repeat(func(int) { b.checkBlame() })
	stop = func() {
		cancel()
		running.Wait()
	}
	b.t.Cleanup(stop)
	return stop
}

// awaitRounds waits until each activity has sent that many further requests.
func (b *bystander) awaitRounds(rounds int) {
	wanted := map[*feed]int{}
	for _, f := range b.feeds() {
		all, _ := f.counts()
		wanted[f] = all + rounds
	}
	for f, want := range wanted {
		b.await("further requests for "+f.name, func() bool {
			all, _ := f.counts()
			return all >= want
		})
	}
}

// awaitArrivals waits for the requests that were accepted, and reports those that are missing.
func (b *bystander) awaitArrivals() {
	deadline := time.Now().Add(patience)
	ticks := time.Tick(10 * time.Millisecond)
	for _, f := range b.feeds() {
		all, pending := f.counts()
		for pending > 0 && time.Now().Before(deadline) {
			<-ticks
			all, pending = f.counts()
		}
		if pending > 0 {
			b.t.Errorf("%s: %d of %d never arrived; her webhook is %s", f.name, pending, all, describe(b.health(bystanderWebhook)))
		}
	}
}

// checkBlame reads what the bystander is told about her integrations. It ignores reports of delays, which a busy
// machine causes too.
func (b *bystander) checkBlame() {
	var health struct{ Items []event.Health }
	b.read(b.supplier, "/api/integrations/health", &health)
	if len(health.Items) != 2 {
		b.failOnce("the health report does not list her webhook and her address", health.Items)
	}
	for _, h := range health.Items {
		working := slices.Contains([]event.State{event.Healthy, event.Idle, event.Unknown}, h.State)
		if !working || hasFailed(h) || h.StoppedBy != "" || h.DeadLetters > 0 {
			b.failOnce(h.Integration+" is blamed", describe(h))
		}
	}
	if h := b.health(account); isPaused(h) || h.State == event.Open {
		b.failOnce("her mail account is stopped", describe(h))
	}

	var incidents struct{ Items []struct{ Kind, Text string } }
	b.read(b.supplier, "/api/incidents", &incidents)
	for _, incident := range incidents.Items {
		if incident.Kind != "behind" && incident.Kind != "late" {
			b.failOnce("she has an incident of the kind "+incident.Kind, incident.Text)
		}
	}
}

// explainFailure logs her requests and her health reports, if the test has failed.
func (b *bystander) explainFailure() {
	if !b.t.Failed() {
		return
	}
	for _, f := range b.feeds() {
		all, pending := f.counts()
		b.t.Logf("%s: %d of %d are pending, and the longest wait was %v", f.name, pending, all, f.longestWait())
	}
	var health json.RawMessage
	b.read(b.supplier, "/api/integrations/health", &health)
	b.t.Logf("her health reports: %s", health)
}

func describe(h event.Health) string {
	return fmt.Sprintf("%s (%s), with %d pending deliveries, %d dead letters and the last error %q",
		h.State, h.Reason, h.InLine(), h.DeadLetters, h.LastError)
}

func (b *bystander) read(client *nodeproc.Client, path string, out any) {
	if err := client.Call(b.ctx, http.MethodGet, path, nil, out); err != nil {
		b.failOnce("cannot read "+path, err)
	}
}

// failOnce fails the test, and reports only the first failure of each kind.
func (b *bystander) failOnce(kind string, detail any) {
	if _, repeated := b.reported.LoadOrStore(kind, nil); !repeated && b.ctx.Err() == nil {
		b.t.Errorf("%s: %v", kind, detail)
	}
}

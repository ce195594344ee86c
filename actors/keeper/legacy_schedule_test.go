package keeper_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal"
)

// oldWedding builds a wedding as release 1.2 stores it.
type oldWedding struct {
	*keeper.Service
	t       *testing.T
	now     time.Time
	saved   *wedding.Wedding
	expired bool // its events are not in the log
	lastSeq uint64
}

func newOldWedding(t *testing.T, change ...func(*journal.Config)) *oldWedding {
	t.Helper()
	o := &oldWedding{t: t, now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), saved: &wedding.Wedding{V: event.Version, ID: "k7"}}
	o.Service = keepertest.ServiceWithOneWedding(t, &o.now, "", change...)
	_, err := o.Registry.PutMapping(t.Context(), event.Mapping{ID: "own", Pattern: "supplier:dashboard:{supplierId}", Targets: []event.Target{{Category: event.EmailService}}})
	o.must(err)
	o.Suppressions = suppression.NewList(o.Common)
	o.Erased = func(event.Delivery) bool { return false }
	o.Ask = func(context.Context, string, keeper.Request) (keeper.Result, error) {
		return keeper.Result{}, keeper.ErrNoActor
	}
	return o
}

func (o *oldWedding) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// publish publishes a list with one entry for some suppliers, or for "couple".
func (o *oldWedding) publish(title, to string) (copies []*facts.Statement) {
	o.t.Helper()
	at := o.now
	o.now = o.now.Add(time.Hour)
	for name := range strings.FieldsSeq(to) {
		o.lastSeq++
		ev := &event.Event{
			V: event.Version, ID: fmt.Sprint("e", at.Unix()), Seq: o.lastSeq, Channel: "supplier:dashboard:" + name, Type: "timeline.updated",
			Source: "api", Author: map[string]string{}, OccurredAt: at, AcceptedAt: at,
			Payload: fmt.Appendf(nil, `{"coupleId":"k7","schedule":[{"time":"11:30","title":%q}]}`, title),
		}
		if name == "couple" {
			ev.Channel = "couple:updates:k7"
		}
		if !o.expired {
			appended, err := o.Journal.Append(o.t.Context(), ev)
			o.must(err)
			ev.Seq = appended.Seq
		}
		copies = append(copies, o.Statement(ev))
	}
	return copies
}

// deliverOld merges a list without its scope, and mails it to the owner of each channel.
func (o *oldWedding) deliverOld(title, to string) {
	o.t.Helper()
	for _, st := range o.publish(title, to) {
		st.Scope = ""
		o.saved.Sheets = &runsheet.Sheets{} // keeps Merge from converting what people hold
		o.saved.Merge(o.now, st)
		r := o.saved.Recipients.Ensure(tracking.Address{Integration: st.Channel})
		r.Owner, r.Personal, r.DeliveredAt = st.ChannelOwner, true, o.now
		r.Stated(st.Content("k7"))
	}
	o.saved.Sheets = nil
}

func (o *oldWedding) store() {
	o.t.Helper()
	data, err := keeper.Encode(o.saved)
	o.must(err)
	_, err = o.Journal.Weddings().Save(o.t.Context(), "k7", data, 0)
	o.must(err)
}

func (o *oldWedding) get() *wedding.Wedding {
	o.t.Helper()
	w, err := o.At(o.t.Context(), "k7")
	o.must(err)
	return w
}

func (o *oldWedding) wantTitles(want string) {
	o.t.Helper()
	var titles []string
	for _, item := range o.get().RunSheet(nil).Items {
		titles = append(titles, item.Title)
	}
	slices.Sort(titles)
	if got := strings.Join(titles, " "); got != want {
		o.t.Errorf("the run sheet has %q, want %q", got, want)
	}
}

func TestOldListIsReplacedOnlyByItsSuppliers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		old, newer []string // the recipients of each publish
		want       string
		upToDate   string // a supplier whose items have not changed
	}{
		"her own":              {old: []string{"harp"}, newer: []string{"harp"}, want: "Prelude"},
		"another's":            {old: []string{"harp"}, newer: []string{"cake"}, want: "Prelude Tuning", upToDate: "harp"},
		"another's, then hers": {old: []string{"harp"}, newer: []string{"cake", "harp"}, want: "Prelude"},
		"the couple's":         {old: []string{"couple"}, newer: []string{"harp"}, want: "Prelude Tuning"},
		"on several channels":  {old: []string{"couple harp"}, newer: []string{"harp"}, want: "Prelude Tuning"},
		"repeated for each":    {old: []string{"cake", "harp"}, newer: []string{"harp"}, want: "Prelude Tuning", upToDate: "cake"},
		"replaced for each":    {old: []string{"cake", "harp"}, newer: []string{"cake", "harp"}, want: "Prelude"},
	} {
		for _, expired := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", expired ", expired), func(t *testing.T) {
				t.Parallel()
				o := newOldWedding(t)
				o.expired = expired
				for _, to := range c.old {
					o.deliverOld("Tuning", to)
				}
				o.store()
				for _, to := range c.newer {
					_, err := o.NewKeeper("k7", 0).ProcessOne(t.Context(), keeper.Request{Command: &keeper.Apply{Statement: o.publish("Prelude", to)[0]}})
					o.must(err)
				}
				o.wantTitles(c.want)
				w := o.get()
				if c.upToDate != "" && !w.Tracker().HasCurrent(w.Recipients.Peek(tracking.Address{Integration: "supplier:dashboard:" + c.upToDate}), facts.Schedule) {
					t.Errorf("%s is no longer up to date", c.upToDate)
				}
			})
		}
	}
}

func TestMigrationAndSweepConvertWhat84fabde1HasLeft(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	o.deliverOld("Tuning", "harp")
	o.saved.People = map[string]*answers.Person{
		"supplierId=harp": {Answer: &answers.Answer{Comment: "Pas d’escalier, svp", Via: "link", At: o.now}},
		"supplierId=cake": {Answer: &answers.Answer{Comment: "called", Via: answers.ViaPhone, At: o.now}},
		"supplierId=tent": {Answer: &answers.Answer{Via: "link", At: o.now}},
	}
	o.saved.Merge(o.now, o.publish("Prelude", "harp")...)
	o.store()
	o.must(o.Journal.Weddings().Each(t.Context(), func(key string, data []byte) error { return o.Convert(t.Context(), key, data) }))
	o.wantTitles("Prelude Tuning")

	o.must(keeper.Sweep(o.Maintainer(), t.Context()))
	o.wantTitles("Prelude")
	o.must(o.Index.Await(t.Context()))
	if e := o.Index.At("k7"); e == nil || e.Unread != 1 {
		t.Errorf("the index has %+v, want one unread remark", e)
	}
	o.must(weddings.NewClient(o.Service, nil).ReadRemarks(t.Context(), "k7", "", 2))
	if w := o.get(); len(w.Remarks) != 2 || w.Entry().Unread != 0 || len(w.Notices) != 0 {
		t.Errorf("after reading, there are the remarks %v and the notices %v", w.Remarks, w.Notices)
	}
}

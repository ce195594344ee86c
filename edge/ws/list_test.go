package ws_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/internal/present"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const listChannel = event.WeddingsChannel

var plannerViewer = map[string]any{"planner": true}

func ownerViewer(name, id string) any { return map[string]any{"owner": facts.Owner{name: id}} }

func liveToken(tb testing.TB, viewer any) string {
	tb.Helper()
	return sign(tb, jwt.MapClaims{"sub": "u1", "exp": farFuture, "channels": []string{"wedsync:**"}, "weddingViewer": viewer}, key)
}

type listUpdate struct {
	Reset, More bool
	Items       []present.Listed
	Removed     []string
}

func updateIn(tb testing.TB, data []byte) listUpdate {
	tb.Helper()
	var ev struct {
		Type    string
		Payload listUpdate
	}
	if json.Unmarshal(data, &ev) != nil || ev.Type != "weddings.changed" {
		tb.Fatalf("not a change of a list: %s", data)
	}
	return ev.Payload
}

// listScreen keeps a list as the manual describes.
type listScreen struct {
	*rawConn
	rows map[string]present.Listed
	more bool
}

// openList returns once the list has arrived.
func (n *weddingNode) openList(channel string, viewer any) *listScreen {
	n.tb.Helper()
	s := &listScreen{rawConn: dialConnected(n.tb, n.node, liveToken(n.tb, viewer))}
	s.subscribe(channel)
	s.update()
	return s
}

// update applies the next publication. It skips replies.
func (s *listScreen) update() listUpdate {
	s.tb.Helper()
	r := s.mustNext()
	for r.Id != 0 {
		r = s.mustNext()
	}
	u := updateIn(s.tb, r.GetPush().GetPub().GetData())
	if u.Reset {
		s.rows = map[string]present.Listed{}
	}
	for _, id := range u.Removed {
		delete(s.rows, id)
	}
	for _, row := range u.Items {
		s.rows[row.ID] = row
	}
	s.more = u.More
	return u
}

// await reads until the list has exactly some IDs.
func (s *listScreen) await(ids ...string) {
	s.tb.Helper()
	for !slices.Equal(slices.Sorted(maps.Keys(s.rows)), ids) {
		s.update()
	}
}

func (n *weddingNode) check(err error) {
	n.tb.Helper()
	if err != nil {
		n.tb.Fatal(err)
	}
}

func (n *weddingNode) hire(id, supplier string) {
	n.tb.Helper()
	n.check(n.weddings.SetParticipant(n.tb.Context(), id, team.Participant{ID: supplier, Owner: facts.Owner{"supplierId": supplier}}))
}

func (n *weddingNode) setDate(id, date string) {
	n.tb.Helper()
	n.state(id, "planning", "timeline.updated", "api", fmt.Sprintf(`{"ceremonyTime":%q}`, date))
}

func (n *weddingNode) get(id string) *wedding.Wedding {
	return must(n.weddings.Get(n.tb.Context(), id))
}

// store writes the weddings s0, s1 and so on without events, on consecutive hours.
func (n *weddingNode) store(count int, suppliers func(wedding int) []string) {
	var group errgroup.Group
	group.SetLimit(64)
	ctx, now, store := n.tb.Context(), time.Now().UTC(), n.journal.Weddings()
	for i := range count {
		group.Go(func() error {
			w := &wedding.Wedding{V: event.Version, ID: fmt.Sprint("s", i)}
			start := now.AddDate(0, 2, 0).Add(time.Duration(i) * time.Hour).Format(time.RFC3339)
			said := facts.Statement{IDs: []string{w.ID}, Source: "api", Channel: "planning"}
			said.Read(newEvent(said.Channel, "timeline.updated", fmt.Sprintf(`{"coupleName":"Couple %d","ceremonyTime":%q,"venue":"Old Mill"}`, i, start)), nil)
			w.Merge(now, &said)
			for _, id := range suppliers(i) {
				if err := w.Staffing().Set(team.Participant{ID: id, Owner: facts.Owner{"supplierId": id}}, now); err != nil {
					return err
				}
			}
			_, err := store.Save(ctx, w.ID, must(event.Encode(w)), 0)
			return errors.Join(err, store.SaveEntry(ctx, w.ID, must(event.Encode(w.Entry()))))
		})
	}
	n.check(group.Wait())
}

func TestListsFollowTheirWeddings(t *testing.T) {
	t.Parallel()
	n, ctx := startWeddingNode(t), t.Context()
	planner, florist := n.openList(listChannel, plannerViewer), n.openList(listChannel, ownerViewer("supplierId", "5"))
	agency, couple := n.openList(listChannel, ownerViewer("agencyId", "rose")), n.openList(listChannel, ownerViewer("coupleId", "a"))
	stranger := n.openList(listChannel, ownerViewer("supplierId", "a"))
	for _, id := range []string{"a", "b", "c"} {
		n.setGuests(id, 50)
	}
	n.hire("b", "5")
	n.hire("c", "5")
	n.check(n.weddings.Assign(ctx, "c", "rose"))
	planner.await("a", "b", "c")
	florist.await("b", "c")
	agency.await("c")
	couple.await("a")

	n.check(n.weddings.Ask(ctx, "c", n.get("c").Participants.ParticipantByID("5").PersonKey(), answers.Answer{Comment: "Where do I park?"}))
	for _, s := range []*listScreen{planner, agency} {
		if u := s.update(); len(u.Items) != 1 || u.Items[0].Unread != 1 {
			t.Errorf("after a question: %+v", u)
		}
	}
	n.setGuests("c", 51)
	if u := florist.update(); u.Reset || len(u.Items) != 1 || *u.Items[0].GuestCount != 51 || u.Items[0].Unread != 0 {
		t.Errorf("after one change: %+v", u)
	}

	n.check(n.weddings.Merge(ctx, "a", nil, n.get("b")))
	florist.await("a", "c")
	n.check(n.weddings.Dismiss(ctx, "a", "5", nil))
	florist.await("c")
	n.check(n.weddings.Assign(ctx, "c", ""))
	agency.await()
	n.check(n.weddings.Delete(ctx, n.get("c"), nil))
	florist.await()
	planner.await("a")

	n.hire("d", "a")
	if u := stranger.update(); len(u.Items) != 1 || u.Items[0].ID != "d" {
		t.Errorf("the stranger's first change is %+v", u)
	}
}

func TestListBetweenDates(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startWeddingNode(t)
	year := fmt.Sprint(time.Now().Year() + 1)
	n.setGuests("undated", 10)
	n.setDate("a", year+"-06-30T23:30:00-07:00")
	n.setDate("b", year+"-05-31")
	june := n.openList(listChannel+":"+year+"-06-01:"+year+"-06-30", plannerViewer)
	later := n.openList(listChannel+":"+year+"-06-01", plannerViewer)
	june.await("a")
	n.setDate("a", year+"-07-01")
	n.setDate("b", year+"-06-01")
	june.await("b")
	later.await("a", "b")
}

func TestUpcomingListMovesWithTheDays(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	var days atomic.Int32
	today := time.Now().UTC().AddDate(0, 6, 0) // the stored weddings are over by then
	n := startWeddingNode(t, func(c *ws.Config) {
		c.CheckInterval = 5 * time.Millisecond
		c.Now = func() time.Time { return today.AddDate(0, 0, int(days.Load())) }
	})
	n.store(1001, func(int) []string { return []string{"5"} })
	for id, day := range map[string]int{"over": -2, "yesterday": -1, "next": 9, "other": 9} {
		n.setDate(id, today.AddDate(0, 0, day).Format(time.DateOnly))
	}
	for _, id := range []string{"over", "yesterday", "next", "undated"} {
		n.hire(id, "5")
	}
	s := n.openList(listChannel+":upcoming", ownerViewer("supplierId", "5"))
	s.await("next", "undated", "yesterday")
	if s.more {
		t.Error("the past weddings count toward the limit")
	}
	days.Add(1)
	s.await("next", "undated")
	n.setDate("over", today.AddDate(0, 0, 30).Format(time.DateOnly))
	s.await("next", "over", "undated")
}

func TestListsOpenWithoutAnUnreadableWedding(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, ctx := startWeddingNode(t, func(c *ws.Config) { c.CheckInterval = 5 * time.Millisecond }), t.Context()
	n.store(2, func(int) []string { return nil })
	store := n.journal.Weddings()
	intact := must(store.Get(ctx, "s0"))
	damaged := must(store.Save(ctx, "s0", []byte("{"), intact.Revision))

	var read atomic.Int32
	n.check(n.weddings.ReadIntact(ctx, must(n.weddings.Find(ctx, wedding.Query{})), func(int, *wedding.Wedding) { read.Add(1) }))
	if read.Load() != 1 {
		t.Errorf("the API's list has %d weddings, want 1", read.Load())
	}
	s := n.openList(listChannel, plannerViewer)
	s.await("s1")
	must(store.Save(ctx, "s0", intact.Data, damaged))
	s.await("s0", "s1")
}

func TestListIsLimited(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	n := startWeddingNode(t)
	n.store(1001, func(int) []string { return nil })
	s := n.openList(listChannel, plannerViewer)
	if _, last := s.rows["s1000"]; len(s.rows) != 1000 || !s.more || last {
		t.Fatalf("the list has %d rows, and more is %t", len(s.rows), s.more)
	}
	n.check(n.journal.Weddings().Delete(t.Context(), "s3"))
	for s.more || s.rows["s1000"].ID == "" {
		s.update()
	}
	if len(s.rows) != 1000 {
		t.Errorf("the list has %d rows", len(s.rows))
	}
}

func TestListFollowsTheToken(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	n.hire("a", "5")
	n.hire("b", "6")
	s := n.openList(listChannel, plannerViewer)
	refresh := func(viewer any) { s.send(fmt.Sprintf(`{"id":99,"refresh":{"token":%q}}`, liveToken(t, viewer))) }
	refresh(ownerViewer("supplierId", "6"))
	s.await("b")
	refresh(ownerViewer("supplierId", "6"))
	n.setGuests("a", 1)
	n.setGuests("b", 2)
	if u := s.update(); u.Reset || len(u.Items) != 1 || u.Items[0].ID != "b" {
		t.Errorf("after the same claim: %+v", u)
	}
	refresh(nil)
	for s.mustNext().GetPush().GetUnsubscribe().GetCode() != ws.UnsubscribeRevoked {
		continue // replies
	}
}

func TestListRefusals(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	planner := liveToken(t, plannerViewer)
	for _, c := range []struct{ token, command, want string }{
		{all(t), `"subscribe":{"channel":"wedsync:weddings"}`, "weddingViewer"},
		{viewerToken(t, plannerViewer), `"subscribe":{"channel":"wedsync:weddings"}`, "does not cover"},
		{planner, `"subscribe":{"channel":"wedsync:weddings:*"}`, "not a date"},
		{planner, `"subscribe":{"channel":"wedsync:weddings:2030-02-01:2030-02-30"}`, "2030-02-30"},
		{planner, `"subscribe":{"channel":"wedsync:weddings:2030-02-02:2030-02-01"}`, "swap"},
		{planner, `"history":{"channel":"wedsync:weddings"}`, "no history"},
		{planner, `"presence":{"channel":"wedsync:weddings"}`, "no presence"},
		{all(t), `"publish":{"channel":"wedsync:weddings","data":{"type":"weddings.changed","payload":{}}}`, "reserved"},
	} {
		if r := dialConnected(t, n.node, c.token).do(c.command); !strings.Contains(r.GetError().GetMessage(), c.want) {
			t.Errorf("%s: got %v, want an error with %q", c.command, r, c.want)
		}
	}
	if r := ask(t, n.node, ws.PathStream, connectTo(all(t), `"wedsync:weddings":{}`)); r.StatusCode != http.StatusForbidden {
		t.Errorf("a stream without a viewer gets %s", r.Status)
	}
}

func TestListOnOtherTransports(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startWeddingNode(t, func(c *ws.Config) { c.Insecure, c.TokenKeys = true, nil })
	n.setGuests("a", 10)
	sdk := startGoSDK(t, n.node, true)
	sdk.want("connected")
	sdk.subscribe(listChannel)
	events := listen(t, n.node, ws.PathSSE, connectTo("", `"wedsync:weddings":{}`))
	events.mustNext()
	for guests := 10; guests < 12; guests++ {
		for _, data := range [][]byte{sdk.wantPublication().Data, events.mustNext().GetPub().GetData()} {
			if u := updateIn(t, data); len(u.Items) != 1 || *u.Items[0].GuestCount != guests {
				t.Errorf("got %s, want %d guests", data, guests)
			}
		}
		n.setGuests("a", guests+1)
	}
}

// observedWeddings counts what lists use. If faulty is set, it fails the first query and the first read, and reports no save.
type observedWeddings struct {
	*weddings.Client
	faulty                  bool
	queries, reads, watches atomic.Int32
}

func (o *observedWeddings) install(c *ws.Config) {
	o.Client, c.Weddings = c.Weddings.(*weddings.Client), o
}

func (o *observedWeddings) Find(ctx context.Context, q wedding.Query) ([]*wedding.Entry, error) {
	if o.queries.Add(1) == 1 && o.faulty {
		return nil, context.DeadlineExceeded
	}
	return o.Client.Find(ctx, q)
}

func (o *observedWeddings) Get(ctx context.Context, id string) (*wedding.Wedding, error) {
	if o.reads.Add(1) == 1 && o.faulty {
		return nil, context.DeadlineExceeded
	}
	return o.Client.Get(ctx, id)
}

func (o *observedWeddings) WatchKey(key string, changed func()) func() {
	if o.faulty {
		changed = func() {}
	}
	o.watches.Add(1)
	stop := o.Client.WatchKey(key, changed)
	return func() {
		stop()
		o.watches.Add(-1)
	}
}

func TestListSurvivesFailuresAndLostNotifications(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	o := &observedWeddings{faulty: true}
	n := startWeddingNode(t, o.install, func(c *ws.Config) { c.CheckInterval = 5 * time.Millisecond })
	n.setGuests("a", 10)
	s := n.openList(listChannel, plannerViewer)
	if len(s.rows) != 1 {
		t.Fatalf("the list begins as %v", s.rows)
	}
	n.setGuests("a", 11)
	if u := s.update(); len(u.Items) != 1 || *u.Items[0].GuestCount != 11 {
		t.Errorf("got %+v", u)
	}
	s.ok(`"unsubscribe":{"channel":"wedsync:weddings"}`)
	testkit.EventuallyEqual(t, "the number of watches", 0, o.watches.Load)
}

// unavailableWeddings fails its first reads as an unavailable log does.
type unavailableWeddings struct{ observedWeddings }

func (u *unavailableWeddings) Get(ctx context.Context, id string) (*wedding.Wedding, error) {
	if u.reads.Add(1) <= 5 {
		return nil, journal.ErrUnavailable
	}
	return u.Client.Get(ctx, id)
}

func TestListDoesNotOpenEmptyDuringAnOutage(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	u := &unavailableWeddings{}
	n := startWeddingNode(t, u.install, func(c *ws.Config) { c.Weddings, c.CheckInterval = u, 5*time.Millisecond })
	n.setGuests("a", 10)
	if s := n.openList(listChannel, plannerViewer); len(s.rows) != 1 {
		t.Errorf("the list begins as %v", s.rows)
	}
}

func TestListsShareRowsAndIgnoreOtherWeddings(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	o := &observedWeddings{}
	n := startWeddingNode(t, o.install)
	n.store(1, func(int) []string { return []string{"5", "6"} })
	must(n.weddings.Find(t.Context(), wedding.Query{})) // waits for the index
	n.openList(listChannel, ownerViewer("supplierId", "5"))
	n.hire("other", "7")
	n.setGuests("other", 10)
	n.openList(listChannel, ownerViewer("supplierId", "5"))
	n.openList(listChannel, ownerViewer("supplierId", "6"))
	if queries, watches := o.queries.Load(), o.watches.Load(); queries != 2 || watches != 1 {
		t.Errorf("two lists of one wedding cost %d queries and %d watches", queries, watches)
	}
}

package keeper_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

// crashTest has the weddings k1 and k2 on a real log. A harpist works on k1.
type crashTest struct {
	*keeper.Service
	t   *testing.T
	now time.Time
}

func newCrashTest(t *testing.T) *crashTest {
	t.Helper()
	c := &crashTest{t: t, now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	c.Service = keepertest.ServiceWithOneWedding(t, &c.now, "")
	c.Suppressions = suppression.NewList(c.Common)
	c.Erased = func(event.Delivery) bool { return false }
	c.Ask = noActor
	c.do(move("k1", 0, "Orangery"))
	c.do(hire("harp"))
	c.must(c.Command(t.Context(), "k2", move("k2", 0, "Boathouse")))
	return c
}

func noActor(context.Context, string, keeper.Request) (keeper.Result, error) {
	return keeper.Result{}, keeper.ErrNoActor
}

func hire(id string) keeper.Command {
	return &keeper.SetParticipant{Participant: team.Participant{ID: id, Owner: facts.Owner{"supplierId": id}}}
}

func move(id string, version uint64, venue string) *keeper.Patch {
	ev := &event.Event{
		V: event.Version, ID: venue, Type: "timeline.updated", Source: "api",
		Payload: fmt.Appendf(nil, `{"coupleId":%q,"venue":%q}`, id, venue),
	}
	return &keeper.Patch{Version: version, Events: []*event.Event{ev}, Channels: []string{"couple:updates:" + id, "desk:" + id}}
}

func (c *crashTest) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *crashTest) do(cmd keeper.Command) {
	c.t.Helper()
	c.must(c.Command(c.t.Context(), "k1", cmd))
}

func (c *crashTest) stored() *wedding.Wedding {
	c.t.Helper()
	w, err := c.Get(c.t.Context(), "k1")
	c.must(err)
	return w
}

// interrupted sends a request to a node that calls before, and then crashes.
func (c *crashTest) interrupted(r keeper.Request, before func(keeper.Request)) (keeper.Result, error) {
	c.Ask = func(_ context.Context, key string, sent keeper.Request) (keeper.Result, error) {
		c.Ask = noActor
		body, err := keeper.EncodeRequest(key, sent)
		c.must(err)
		_, received, err := keeper.DecodeRequest(body)
		c.must(err)
		before(received)
		c.now = c.now.Add(time.Second)
		return keeper.Result{}, keeper.ErrOutcomeUnknown
	}
	result, err := c.RunRequest(c.t.Context(), "k1", r)
	return result, cmp.Or(err, result.Err())
}

// process runs a request as the wedding's actor would.
func (c *crashTest) process(r keeper.Request) {
	c.t.Helper()
	_, err := c.NewKeeper("k1", 1).ProcessOne(c.t.Context(), r)
	c.must(err)
}

// processAsRelease15 is like process, but drops the field that release 1.5 does not know.
func (c *crashTest) processAsRelease15(r keeper.Request) {
	c.t.Helper()
	c.process(r)
	w, stored, err := c.Read(c.t.Context(), "k1")
	c.must(err)
	w.Commands = nil
	data, err := keeper.Encode(w)
	c.must(err)
	_, err = c.Journal.Weddings().Save(c.t.Context(), "k1", data, stored.Revision)
	c.must(err)
}

func TestInterruptedCommandHasItsTrueResult(t *testing.T) {
	t.Parallel()
	remark := answers.Remark{Person: "supplierId=harp", Kind: answers.RemarkReply, Text: "Is there a ramp?"}
	unchanged := func(w *wedding.Wedding) bool {
		return w.Version == 1 && w.Draft.Saves == 0 && len(w.Participants.Active()) == 1
	}
	for name, test := range map[string]struct {
		command   keeper.Command
		ifVersion *uint64
		want      error
		check     func(*wedding.Wedding) bool
	}{
		"patch":    {command: move("k1", 1, "Loft"), check: func(w *wedding.Wedding) bool { return w.Version == 2 }},
		"removal":  {command: &keeper.RemoveParticipant{ID: "harp"}, check: func(w *wedding.Wedding) bool { return len(w.Participants.Active()) == 0 }},
		"draft":    {command: &keeper.SaveDraft{Revision: 1}, check: func(w *wedding.Wedding) bool { return w.Draft.Saves == 1 }},
		"remark":   {command: &keeper.AddRemark{Remark: remark}, check: func(w *wedding.Wedding) bool { return w.Remarked == 1 }},
		"deletion": {command: &keeper.Delete{}, check: func(w *wedding.Wedding) bool { return w == nil }},
		"merge": {
			command: &keeper.Merge{Duplicate: "k2"}, ifVersion: new(uint64(1)),
			check: func(w *wedding.Wedding) bool { return w.Named("k2") && !w.Merging },
		},

		"outdated patch":      {command: move("k1", 0, "Loft"), want: facts.ErrChanged, check: unchanged},
		"outdated draft":      {command: &keeper.SaveDraft{}, want: facts.ErrChanged, check: unchanged},
		"outdated merge":      {command: &keeper.Merge{Duplicate: "k2"}, ifVersion: new(uint64(0)), want: facts.ErrChanged, check: unchanged},
		"unknown participant": {command: &keeper.RemoveParticipant{ID: "oud"}, want: facts.ErrNotFound, check: unchanged},
	} {
		for _, runs := range []string{"never", "before the repeat", "after the repeat"} {
			t.Run(name+"/"+runs, func(t *testing.T) {
				t.Parallel()
				c := newCrashTest(t)
				var first keeper.Request
				_, err := c.interrupted(keeper.Request{Command: test.command, IfVersion: test.ifVersion}, func(r keeper.Request) {
					first = r
					if runs == "before the repeat" {
						c.process(first)
					}
				})
				if !errors.Is(err, test.want) {
					t.Errorf("the error is %v, want %v", err, test.want)
				}
				if runs == "after the repeat" {
					c.process(first)
				}
				w, stored, err := c.Read(t.Context(), "k1")
				c.must(err)
				if !test.check(w) {
					t.Errorf("the wedding is %s", stored.Data)
				}
			})
		}
	}
}

func TestInterruptedPatchIsCompletedAndKeepsLaterChanges(t *testing.T) {
	t.Parallel()
	for _, published := range []string{"couple:updates:k1", "desk:k1"} {
		c, patch := newCrashTest(t), move("k1", 1, "Loft")
		result, err := c.interrupted(keeper.Request{Command: patch}, func(keeper.Request) {
			partial := *patch
			partial.Channels = []string{published}
			c.processAsRelease15(keeper.Request{Command: &partial})
			c.do(move("k1", 2, "Vineyard"))
		})
		c.must(err)
		if w := c.stored().View(nil); w.Place != "Vineyard" || w.Version != 3 || len(result.Published) != 2 {
			t.Errorf("version %d is at %s, and the patch has published %v", w.Version, w.Place, result.Published)
		}
		for _, channel := range patch.Channels {
			events, err := c.Journal.History(t.Context(), channel, 0, 10)
			events = slices.DeleteFunc(events, func(e eventlog.Entry) bool { return bytes.Contains(e.Data, []byte(`"cause":`)) }) // the wedding's own
			if len(events) != 3 {
				t.Errorf("%s has %d events (%v), want one for each of 3 venues", channel, len(events), err)
			}
		}
	}
}

func TestInterruptedPatchDoesNotReviveADeletedWedding(t *testing.T) {
	t.Parallel()
	c := newCrashTest(t)
	_, err := c.interrupted(keeper.Request{Command: move("k1", 1, "Loft")}, func(r keeper.Request) {
		c.process(r)
		c.do(&keeper.Delete{})
	})
	if _, missing := c.Get(t.Context(), "k1"); !errors.Is(err, keeper.ErrOutcomeUnknown) || !errors.Is(missing, facts.ErrNotFound) {
		t.Errorf("the patch returned %v, and reading the wedding %v", err, missing)
	}
}

func TestRefusalOfARepeatNeedsProof(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		meanwhile func(*crashTest, keeper.Request)
		want      error
	}{
		"another caller was first": {func(c *crashTest, r keeper.Request) { c.do(r.Command) }, facts.ErrNotFound},
		"an older node has run it": {(*crashTest).processAsRelease15, keeper.ErrOutcomeUnknown},
		"its ID is displaced": {func(c *crashTest, r keeper.Request) {
			c.process(r)
			for range keeper.CommandsKept {
				c.do(hire("oud"))
			}
		}, keeper.ErrOutcomeUnknown},
	} {
		c := newCrashTest(t)
		_, err := c.interrupted(keeper.Request{Command: &keeper.RemoveParticipant{ID: "harp"}}, func(r keeper.Request) { test.meanwhile(c, r) })
		if !errors.Is(err, test.want) {
			t.Errorf("%s: the error is %v, want %v", name, err, test.want)
		}
	}
}

func TestSlowActorCatchesUpWithRepeatedCommands(t *testing.T) {
	t.Parallel()
	c := newCrashTest(t)
	actor := c.NewKeeper("k1", 1)
	process := func(r keeper.Request) {
		result, err := actor.ProcessOne(t.Context(), r)
		c.must(cmp.Or(err, result.Err()))
	}
	process(keeper.Request{Command: hire("harp")})
	var late keeper.Request
	_, err := c.interrupted(keeper.Request{Command: hire("oud")}, func(r keeper.Request) { late = r })
	c.must(err)
	process(keeper.Request{Command: &keeper.RemoveParticipant{ID: "oud"}, CommandID: "removal"})
	process(late)
	if n := len(c.stored().Participants.Active()); n != 1 {
		t.Errorf("the wedding has %d participants, want only the harpist", n)
	}
}

package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func venueOwnsPlace(c *node.Config) { c.Weddings.FactOwners.Place = "webhook:venue-7" }

// hire adds the participant 42 to a wedding, and returns a client with that supplier's key.
func (o *weddingOffice) hire(wedding string) *api.Client {
	o.t.Helper()
	if _, err := o.SetParticipant(o.t.Context(), wedding, api.Participant{ID: "42", Name: "Noor Haddad"}); err != nil {
		o.t.Fatal(err)
	}
	resp, err := o.Do(o.t.Context(), http.MethodPost, "/api/keys", nil, map[string]any{
		"name": "noor", "scopes": []string{"weddings:read", "weddings:write"}, "owner": map[string]string{"supplierId": "42"},
	})
	if err != nil {
		o.t.Fatal(err)
	}
	var created struct{ Key string }
	if err := errors.Join(json.NewDecoder(resp.Body).Decode(&created), resp.Body.Close()); err != nil {
		o.t.Fatal(err)
	}
	c, err := api.New(api.Config{URL: o.node.URL(), Key: created.Key, HTTP: o.node.Client()})
	if err != nil {
		o.t.Fatal(err)
	}
	return c
}

func (o *weddingOffice) patch(c *api.Client, id string, changes api.WeddingChanges) api.PatchedWedding {
	o.t.Helper()
	w, err := c.PatchWedding(o.t.Context(), id, changes, api.PatchOptions{})
	if err != nil {
		o.t.Fatal(err)
	}
	return w
}

func TestWeddingsUndoAndDismiss(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.has(o.send("", "PATCH", "/api/settings", `{"movedBy":"anyone"}`), `"movedBy":"anyone"`)
	day := o.node.Now().UTC().AddDate(0, 0, 4)
	far := day.AddDate(9, 0, 0)
	start := day.Format(time.DateOnly) + "T14:30:00Z"
	o.patch(o.Client, "wedding:8", api.WeddingChanges{Couple: "Mei & Olu", Start: start})
	supplier := o.hire("wedding:8")

	o.patch(supplier, "8", api.WeddingChanges{Start: far.Format(time.DateOnly) + "T10:00:00Z"})
	o.expect("", "weddings show wedding:8", exitOK, "known as: wedding:8", "start overwritten", start+" api 42", "start unlikely_date")
	o.expect("", "preflight", exitFailed, day.Format("Monday 2 January")+": 1 wedding", "14:30 Mei & Olu (8), moved to "+far.Format("Monday 2 January 2006"), "Noor Haddad has changed the start")
	o.expect("", "--json preflight", exitFailed, `"movedFrom": "`+start)
	o.expect("", "weddings accept 8 start", exitFailed, "nothing to accept")
	o.expect("", "weddings undo 8 start --if-value YEAR-01-01", exitFailed, "412")
	o.expect("", "weddings undo 8 start --if-value "+start, exitOK, "start is now "+start)

	o.patch(supplier, "8", api.WeddingChanges{Status: "cancelled"})
	o.expect("", "--json weddings undo 8 status", exitOK, `"status": "planned"`)
	o.expect("", "weddings undo 8 status", exitFailed, "404")
	if w, err := o.Wedding(t.Context(), "8"); err != nil || len(w.Conflicts) > 0 {
		t.Errorf("after undoing: %+v, %v", w.Conflicts, err)
	}

	o.patch(o.Client, "8", api.WeddingChanges{Start: far.Format(time.DateOnly)})
	o.expect("", "weddings dismiss 8 start", exitOK, "dismissed start")
	if w, err := o.Wedding(t.Context(), "8"); err != nil || len(w.Problems) > 0 {
		t.Errorf("after dismissing: %+v, %v", w, err)
	}
	o.expect("", "weddings dismiss 8 room", exitFailed, `"room"`)
}

func TestWeddingsImportProposesWhatAnotherSourceOwns(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t, venueOwnsPlace)
	const imports, head = "weddings import -", "ID,Couple,Date,Venue,Guests\n"
	o.expect(head+"w1,Mei & Olu,YEAR-06-19\nw2,Ana & Li,YEAR-07-17\n", imports, exitOK, "2 created")

	const changes = head + "w1,,,Boathouse\nw2,,,Castle,80\n"
	o.expect(changes, imports+" --dry-run", exitOK, "2 propose w1", "3 update w2", "line 2: only proposed", "line 3: only proposed")
	o.expect(head+"w1,,,Boathouse\n", imports, exitOK, "proposed values for 1 wedding")
	o.expect(changes, imports+" --yes", exitOK, "0 created, 1 updated, 1 unchanged", "proposed values for 2 weddings")
	o.expect("", "weddings show w1", exitOK, "place disputed - - Boathouse api")
	o.expect("", "weddings accept w1 place", exitOK, "place is now Boathouse")
	o.expect("", "weddings dismiss w2 place", exitOK, "no value has changed")
	o.expect(changes, "--json "+imports+" --dry-run", exitOK, `"proposals": 1`, `"action": "none"`, `"action": "propose"`)
}

func TestConflictsGoClient(t *testing.T) {
	t.Parallel()
	o, ctx := newWeddingOffice(t, venueOwnsPlace), t.Context()
	for _, ids := range [][2]string{{"8", "3"}, {"5", "8"}} {
		payload := map[string]string{"weddingId": ids[0], "coupleId": ids[1], "coupleName": "Couple " + ids[1], "ceremonyTime": nextYearIn("YEAR-05-12T15:00:00Z")}
		if _, err := o.Publish(ctx, api.Event{Channels: []string{"couple:updates:" + ids[1]}, Type: "timeline.updated", Payload: payload}); err != nil {
			t.Fatal(err)
		}
	}
	for id, want := range map[string]string{"wedding:8": "8", "couple:8": "5", "wedding:5": "5"} {
		testnode.Expect(o.node, id+" to name wedding "+want, func() (api.Wedding, bool) {
			w, err := o.Wedding(ctx, id)
			return w, err == nil && w.WeddingID == want
		})
	}

	if w := o.patch(o.hire("couple:8"), "couple:8", api.WeddingChanges{Place: "Mill & Barn?"}); w.Place != "" || !slices.Equal(w.Proposed, []string{"place"}) {
		t.Errorf("the proposal returned %+v", w)
	}
	if w, err := o.Wedding(ctx, "5"); err != nil || len(w.Conflicts) != 1 || w.Conflicts[0].Participant != "42" {
		t.Errorf("the wedding is %+v, %v", w, err)
	}
	if _, err := o.AcceptProposal(ctx, "couple:8", "place", "Mill"); !errors.As(err, new(*api.StaleVersionError)) {
		t.Errorf("accepting another value: %v", err)
	}
	if w, err := o.AcceptProposal(ctx, "couple:8", "place", "Mill & Barn?"); err != nil || w.Place != "Mill & Barn?" || w.WeddingID != "5" {
		t.Errorf("accepting returned %+v, %v", w, err)
	}
}

func TestConflictsJavaScriptClient(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	runJavaScriptTest(t, testnode.Start(t, javaScriptTime, venueOwnsPlace), "conflicts.test.js")
}

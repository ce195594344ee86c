package node_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// An installation is seeded with clones of one wedding, which is planned through the API. Every ID, name and address has
// the mark of its wedding or of its team of suppliers, which a clone replaces.
const (
	teamSize        = 15
	weddingsPerTeam = 25
	plannedItems    = 30
	pastDays        = 390
	futureDays      = 520
)

func weddingMark(n int) string   { return fmt.Sprintf("%08x", 0xa1000000+n) }
func teamMark(n int) string      { return fmt.Sprintf("%08x", 0xb1000000+n/weddingsPerTeam) }
func seededID(n int) string      { return weddingMark(n) + "-7c1e-4f5a-9d3b-52e8c0a47f16" }
func seededMail(n, i int) string { return fmt.Sprintf("info@studio%d-%s.test", i, teamMark(n)) }

// seededAt is read once, so that the dates agree in a run that passes midnight.
var seededAt = time.Now().UTC()

// seededDay returns the date of the nth wedding. That of the model, which is number 0, is the last.
func seededDay(n int) string {
	return seededAt.AddDate(0, 0, futureDays-n*37%(pastDays+futureDays)).Format(time.DateOnly)
}

// planModel creates a wedding whose start has moved once, and whose suppliers have all confirmed.
func (in *installation) planModel() *wedding.Wedding {
	path := "/api/weddings/" + seededID(0)
	supplier := func(i int) string { return fmt.Sprintf("%s-%04d-4b2d-8e6f-19a7d3c5b024", teamMark(0), i%teamSize) }
	await := func(state tracking.State) (w *wedding.Wedding) {
		testkit.EventuallyWithin(in.b, 3*time.Minute, "every supplier to be "+string(state), func() ([]messaging.Row, bool) {
			var err error
			w, err = in.System.Weddings().Get(in.b.Context(), seededID(0))
			in.must(err)
			rows := in.System.Weddings().Rows(w)
			behind := slices.ContainsFunc(rows, func(r messaging.Row) bool { return r.Kind == tracking.KindParticipant && r.State != state })
			return rows, !behind && len(w.Notices) == 0
		})
		return w
	}
	in.call(http.MethodPatch, path, `{"couple":"Amélie & Jonas %s","start":"%sT14:00:00Z","place":"Orangerie","guestCount":120}`, weddingMark(0), seededDay(0))
	in.call(http.MethodPut, path+"/couple", `{"addresses":["amelie.%s@example.org","jonas.%[1]s@example.org"]}`, weddingMark(0))
	for i := range teamSize {
		in.call(http.MethodPut, path+"/participants/"+supplier(i), `{"name":"Studio %d %s","role":"band","email":%q}`, i, teamMark(0), seededMail(0, i))
	}
	var items []string
	for i := range plannedItems {
		const item = `"i%d":{"title":"Item %[1]d","note":"Use the side door.","after":"ceremony","offset":%d,"duration":5,"participants":[%q]}`
		items = append(items, fmt.Sprintf(item, i, 5*i, supplier(i)))
	}
	in.call(http.MethodPatch, path+"/schedule", `{"items":{%s}}`, strings.Join(items, ","))
	in.call(http.MethodPatch, path, `{"start":"%sT15:00:00Z"}`, seededDay(0))
	await(tracking.Delivered)
	for i := range teamSize {
		in.call(http.MethodPost, path+"/recipients/"+supplier(i)+"/confirm", `{}`)
	}
	return await(tracking.StateConfirmed)
}

// generatedID matches the ID of a contact's integration or mapping.
var generatedID = regexp.MustCompile(`(int|map)_[a-z2-7]{16}`)

// cloneOf returns the nth wedding's version of a text of the model.
func cloneOf(text []byte, n int) []byte {
	for _, mark := range []func(int) string{weddingMark, teamMark, seededDay} {
		text = bytes.ReplaceAll(text, []byte(mark(0)), []byte(mark(n)))
	}
	return text
}

// seed stops the node, and leaves it with a number of weddings and their contacts.
func (in *installation) seed(weddings int) {
	ctx := in.b.Context()
	model := in.planModel()
	bucket, err := in.Journal.KV(ctx, "config")
	in.must(err)
	config, err := bucket.List(ctx, ">")
	in.must(err)
	marked := markGeneratedIDs(config)
	in.whileStopped(weddings, func(log *journal.Journal, n int) error { return cloneContacts(ctx, log, config, marked, n) })

	in.start()
	data, err := event.Encode(model)
	in.must(err)
	teams := map[string]teamModel{}
	for n := weddingsPerTeam; n < weddingsPerTeam+weddings; n += weddingsPerTeam {
		teams[teamMark(n)] = in.modelOfTeam([]byte(marked.Replace(string(data))), n)
	}
	in.b.Logf("a wedding has %d bytes of JSON", len(data))
	in.whileStopped(weddings, func(log *journal.Journal, n int) error {
		team, store := teams[teamMark(n)], log.Weddings()
		_, err := store.SaveCompressed(ctx, seededID(n), cloneOf(team.record, n), 0)
		return errors.Join(err, store.SaveEntry(ctx, seededID(n), cloneOf(team.entry, n)))
	})
}

// whileStopped stops the node, and calls store with the number of each clone.
func (in *installation) whileStopped(weddings int, store func(log *journal.Journal, n int) error) {
	in.stop()
	log, err := journal.Open(in.b.Context(), journal.Config{Dir: filepath.Join(in.cfg.Data, node.LogFolder)})
	in.must(err)
	var g errgroup.Group
	g.SetLimit(64)
	for n := range weddings {
		g.Go(func() error { return store(log, weddingsPerTeam+n) })
	}
	in.must(errors.Join(g.Wait(), log.Close(in.b.Context())))
}

// markOf returns the mark of the couple or the team that a record of a contact belongs to, or "" for any other record.
func markOf(v stream.Value) string {
	kind, _, _ := strings.Cut(v.Key, ".")
	for _, mark := range []string{teamMark(0), weddingMark(0)} {
		if slices.Contains([]string{"contact", "integration", "mapping"}, kind) && bytes.Contains(v.Data, []byte(mark)) {
			return mark
		}
	}
	return ""
}

// markGeneratedIDs returns a replacer that puts the owner's mark into each generated ID.
func markGeneratedIDs(config []stream.Value) *strings.Replacer {
	var pairs []string
	for _, v := range config {
		if id, mark := generatedID.FindString(v.Key), markOf(v); id != "" && mark != "" {
			pairs = append(pairs, id, id[:len(id)-len(mark)]+mark)
		}
	}
	return strings.NewReplacer(pairs...)
}

// cloneContacts stores the nth couple's contact and, for the first wedding of a team, those of the suppliers.
func cloneContacts(ctx context.Context, log *journal.Journal, config []stream.Value, marked *strings.Replacer, n int) error {
	bucket, err := log.KV(ctx, "config")
	if err != nil {
		return err
	}
	for _, v := range config {
		if mark := markOf(v); mark == "" || mark == teamMark(0) && n%weddingsPerTeam > 0 {
			continue
		}
		key, data := string(cloneOf([]byte(marked.Replace(v.Key)), n)), cloneOf([]byte(marked.Replace(string(v.Data))), n)
		if strings.HasPrefix(key, "contact.") {
			var c registry.Contact
			if err := event.Decode(data, &c); err != nil {
				return err
			}
			key = "contact." + registry.ContactID(c.Owner)
		}
		if _, err := bucket.Put(ctx, key, data); err != nil {
			return err
		}
	}
	return nil
}

// teamModel is the model with the suppliers of one team.
type teamModel struct {
	record, entry []byte
}

// modelOfTeam derives the hashes that depend on the suppliers again, so that the node finds nothing to do for a clone.
func (in *installation) modelOfTeam(model []byte, n int) teamModel {
	var w wedding.Wedding
	in.must(event.Decode(bytes.ReplaceAll(model, []byte(teamMark(0)), []byte(teamMark(n))), &w))
	dir := in.System.Weddings().Directory().(*keeper.Directory)
	w.SetPolicy(dir.Policy())
	w.Staffing().Refresh(time.Now())
	w.Ways = dir.Ways(w.Entry())
	entry, err1 := event.Encode(w.Entry())
	record, err2 := event.Encode(&w)
	in.must(errors.Join(err1, err2))
	return teamModel{record: record, entry: entry}
}

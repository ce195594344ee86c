package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// subjects holds a person once for each spelling of the address, or a couple once for each ID of its wedding.
type subjects []*event.DataSubject

// subjectsOf returns the data subjects for a wedding id or a person's address. It sets what.Subject if the engine has weddings.
func (a *API) subjectsOf(ctx context.Context, what *erasure.Erase) (subjects, error) {
	if weddings := a.EngineWeddings(); weddings != nil {
		subject, err := weddings.For(what.Agency).Subject(ctx, what.Wedding, what.Person, what.Country)
		what.Subject = subject
		return subject.All, err
	}
	who, err := event.NewDataSubject(what.Wedding, event.BareID, what.Person)
	if err != nil {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	who.Agency = what.Agency
	return subjects{who}, nil
}

// search calls find for each subject. It passes an item that mentions several of them to found only for the first.
func (all subjects) search(ctx context.Context, find func(context.Context, *event.DataSubject, func(kind string, data []byte)) error, found func(kind string, data []byte)) (err error) {
	first := map[[2]string]*event.DataSubject{}
	for _, who := range all {
		err = errors.Join(err, find(ctx, who, func(kind string, data []byte) {
			if item := [2]string{kind, string(data)}; first[item] == nil || first[item] == who {
				first[item] = who
				found(kind, data)
			}
		}))
	}
	return err
}

// named is a setting that mentions a couple or a person.
type named struct {
	Kind string `json:"kind" enum:"integration,mapping,key,setting"`
	ID   string `json:"id"`

	text []byte // the setting as JSON
}

// settingsOf returns the settings that mention the data subject. A request by or for an agency finds only its own.
func (a *API) settingsOf(ctx context.Context, who subjects) []named {
	all := []named{}
	add := func(kind, id string, setting any) {
		if text, err := json.Marshal(setting); err == nil && slices.ContainsFunc(who, func(one *event.DataSubject) bool { return one.InJSON(text) }) {
			all = append(all, named{kind, id, text})
		}
	}
	agency := cmp.Or(who[0].Agency, callerOf(ctx).Agency())
	for _, in := range a.cfg.Integrations.Integrations() {
		if agency == "" || agencyHolds(agency, in.Owner, in.ChargedTo) {
			add("integration", in.ID, in)
		}
	}
	for _, m := range a.cfg.Mappings.Mappings() {
		if agency == "" || a.onlyTargets(agency, &m) {
			add("mapping", m.ID, m)
		}
	}
	for _, k := range a.cfg.Keys.Keys(callerOf(ctx).Caller) {
		if who[0].Covers(k.Owner) {
			add("key", k.ID, k)
		}
	}
	return append(all, a.findAddresses(who)...)
}

// guestFinder searches portal sessions and links.
type guestFinder interface {
	FindGuests(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error)
}

var _ guestFinder = (*access.Sessions)(nil)

// searchPortal adds the subject's data in every store of the portal to the counts in n. It deletes the data if remove is true, and
// otherwise passes it to found, which may be nil.
func (a *API) searchPortal(ctx context.Context, who subjects, n *ofWedding, remove bool, found func(kind string, data []byte)) (err error) {
	search := func(kind string, total *int, find func(context.Context, *event.DataSubject, bool, func([]byte)) (int, error)) {
		findOne := func(ctx context.Context, one *event.DataSubject, item func(string, []byte)) error {
			count, err := find(ctx, one, remove, func(data []byte) {
				*total-- // item counts it again, unless it was found under another ID
				item(kind, data)
			})
			*total += count
			return err
		}
		err = errors.Join(err, who.search(ctx, findOne, func(kind string, data []byte) {
			if *total++; found != nil {
				found(kind, data)
			}
		}))
	}
	if guests, ok := a.cfg.Portal.Guests.(guestFinder); ok { // first, so that no session stores anything afterward
		search("portal", &n.Portal, guests.FindGuests)
	}
	if c := a.cfg.Portal.Calendars; c != nil {
		search("calendars", &n.Calendars, c.Find)
	}
	if store, ok := a.cfg.Portal.Calendars.(PortalStore); ok {
		search("portal", &n.Portal, store.FindAccess)
	}
	return err
}

// elsewhere is a place that an erasure cannot clean.
type elsewhere struct {
	What  string `json:"what"`
	Until string `json:"until" doc:"An RFC 3339 time, or the condition under which the data is removed."`
}

// outOfReach lists where personal data may remain after an erasure, and for how long.
func outOfReach(who subjects, now time.Time, analytics bool) []elsewhere {
	in := func(d time.Duration) string { return now.Add(d).UTC().Format(time.RFC3339) }
	all := []elsewhere{
		{"earlier backups of the log and of ClickHouse", "you delete them; erase again after you restore one"},
		{"node logs and traces, which contain channel names", "the system that collects them deletes them"},
		{"the log's files on disk, which may contain old settings and delivered or expired data", "JetStream rewrites these files, or you replace them by restoring a backup"},
		{"stored responses to requests with an Idempotency-Key, which identify clients and events", in(answersFor)},
		{"the names of actors in the nodes' memory, which contain channels and wedding ids", "they stop, by default a minute after their last work"},
		{"data already sent to vendors", "the vendors erase it"},
	}
	if who[0].Limited() {
		all = append(all, elsewhere{"what the product and other agencies hold, including replies from an address that they use too", "an admin erases it for the whole installation"})
	}
	if analytics {
		all = append(all, elsewhere{"records in the log that were already copied to ClickHouse", in(10 * time.Minute)},
			elsewhere{"ClickHouse's old data files", "ClickHouse removes them (old_parts_lifetime, 8 minutes by default)"})
	}
	return all
}

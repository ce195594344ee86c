package privacy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/edge/op"
)

// subjects holds a person once for each spelling of the address, or a couple once for each ID of its wedding.
type subjects []*event.DataSubject

// subjectsOf returns the data subjects for a wedding id or a person's address. It also sets what.Subject.
func (svc *Service) subjectsOf(ctx context.Context, what *erasure.Erase) (subjects, error) {
	subject, err := svc.cfg.Weddings.For(what.Agency).Subject(ctx, what.Wedding, what.Person, what.Country)
	what.Subject = subject
	return subject.All, err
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
func (svc *Service) settingsOf(ctx context.Context, who subjects) []named {
	all := []named{}
	add := func(kind, id string, setting any) {
		if text, err := json.Marshal(setting); err == nil && slices.ContainsFunc(who, func(one *event.DataSubject) bool { return one.InJSON(text) }) {
			all = append(all, named{kind, id, text})
		}
	}
	agency := cmp.Or(who[0].Agency, op.CallerOf(ctx).Agency())
	for _, in := range svc.cfg.Registry.Integrations() {
		if agency == "" || agencyHolds(agency, in.Owner, in.ChargedTo) {
			add("integration", in.ID, in)
		}
	}
	for _, m := range svc.cfg.Registry.Mappings() {
		if agency == "" || svc.onlyTargets(agency, &m) {
			add("mapping", m.ID, m)
		}
	}
	for _, k := range svc.cfg.Keyring.Keys(op.CallerOf(ctx).Caller) {
		if who[0].Covers(k.Owner) {
			add("key", k.ID, k)
		}
	}
	return append(all, svc.findAddresses(who)...)
}

// searchPortal adds the subject's data in every store of the portal to the counts in n. It deletes the data if remove is true, and
// otherwise passes it to found, which may be nil.
func (svc *Service) searchPortal(ctx context.Context, who subjects, n *ofWedding, remove bool, found func(kind string, data []byte)) (err error) {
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
	search("portal", &n.Portal, svc.cfg.Sessions.FindGuests) // first, so that no session stores anything afterward
	search("calendars", &n.Calendars, svc.cfg.Calendars.Find)
	search("portal", &n.Portal, svc.cfg.Calendars.FindAccess)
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
		{"stored responses to requests with an Idempotency-Key, which identify clients and events", in(op.ResponsesKept)},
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

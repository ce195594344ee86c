package privacy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/visible"
)

const coversAllOwners = "erasures and exports cover the installation or an agency"

// personRequest returns the selection for a person's data: at the caller's agency, at the named one, or else everywhere.
func (svc *Service) personRequest(ctx context.Context, person, agency string) (none erasure.Erase, err error) {
	if err := op.RequirePlanner(ctx, coversAllOwners); err != nil {
		return none, err
	}
	if person == "" { // the selection would be the whole agency
		return none, &event.FieldError{Field: "person", Reason: "is required; enter an email address or a phone number"}
	}
	own := op.CallerOf(ctx).Agency()
	agency = cmp.Or(agency, own)
	if own != "" && agency != own {
		return none, problem.New(problem.OwnerBound, "agency: the API key is bound to the agency %s; leave it out", own)
	}
	if agency != "" {
		if _, err := svc.cfg.Settings.Agency(agency); err != nil {
			return none, err
		}
	}
	return erasure.Erase{Person: person, Agency: agency, Country: svc.cfg.Settings.Of(agency).Country}, nil
}

// checkErasable returns a problem if the caller is an agency, and a couple has an ID that it has not chosen. Whatever has one of
// its own IDs is about its couple, so that erasure needs no further limit.
func checkErasable(ctx context.Context, who subjects) error {
	agency := op.CallerOf(ctx).Agency()
	foreign := func(one *event.DataSubject) bool { return one.Wedding != "" && event.AgencyOfID(one.Name) != agency }
	if agency != "" && slices.ContainsFunc(who, foreign) {
		return visible.ProductsWedding(who[0].Wedding, "ask an admin to erase it")
	}
	return nil
}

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

// hasAddress reports whether the subject is a person with the address.
func (all subjects) hasAddress(address string) bool {
	return slices.ContainsFunc(all, func(who *event.DataSubject) bool { return who.Person != "" && who.In(address) })
}

// searchedAgencies returns the agencies whose settings a search covers. The empty ID stands for the installation.
func (svc *Service) searchedAgencies(who subjects) []string {
	if who[0].Limited() {
		return []string{who[0].Agency}
	}
	return append([]string{""}, svc.cfg.Registry.Agencies.IDs()...)
}

// eraseAddresses removes a person's addresses from the stored settings. Those in the node's configuration remain.
func (svc *Service) eraseAddresses(ctx context.Context, who subjects) error {
	for _, agency := range svc.searchedAgencies(who) {
		if err := svc.cfg.Settings.ClearAddresses(ctx, agency, who.hasAddress); err != nil {
			return err
		}
	}
	return nil
}

// findAddresses returns the settings that have a person's address, with IDs such as plannerEmail and rose/replyTo.
func (svc *Service) findAddresses(who subjects) (all []named) {
	for _, agency := range svc.searchedAgencies(who) {
		own := svc.cfg.Settings.Of(agency)
		found := settings.AddressesIn(&own, who.hasAddress)
		for _, name := range slices.Sorted(maps.Keys(found)) {
			id := strings.TrimPrefix(agency+"/"+name, "/")
			text, _ := json.Marshal(map[string]string{"id": id, "value": *found[name]}) // text cannot fail
			all = append(all, named{"setting", id, text})
		}
	}
	return all
}

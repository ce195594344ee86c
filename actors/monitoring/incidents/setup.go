package incidents

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/analytics/alerts"
)

// addMissingSettings adds the settings without which suppliers cannot answer their messages, or no planner gets the answers.
// It also adds the mappings that lack shared, and the systems that lack an owner.
func (x *Finder) addMissingSettings(ctx context.Context, f *alerts.Facts) {
	if x.cfg.Setup == nil {
		return
	}
	f.Unshared = x.cfg.Setup.Owners.Unshared()
	f.Missing.Owners = x.cfg.Setup.Owners.Ownerless()
	for _, agency := range x.messagingAgencies(ctx, f) {
		f.Missing.URL = x.cfg.Setup.Settings.Installation().URL == ""
		switch {
		case x.cfg.Setup.Planners.Reachable(agency):
		case agency == "":
			f.Missing.Planner = true
		default:
			f.Missing.Agencies = append(f.Missing.Agencies, agency)
		}
	}
}

// messagingAgencies returns the agencies that have an upcoming wedding with a supplier who gets messages, sorted. The empty ID
// stands for the installation. The next call retries after an error.
func (x *Finder) messagingAgencies(ctx context.Context, f *alerts.Facts) (agencies []string) {
	upcoming := map[string][][]string{} // the owners of each wedding's participants, by agency
	// This is Entry.OnOrAfter, which would format the date for each wedding.
	yesterday := f.Now.UTC().AddDate(0, 0, -1).Format(time.DateOnly)
	_, _ = x.cfg.FindWeddings(ctx, wedding.Query{Match: func(e *wedding.Entry) bool {
		past := e.Start != "" && e.Day() < yesterday
		if !past && !e.Cancelled && event.LoadRun(e.ID) == "" {
			upcoming[e.Agency] = append(upcoming[e.Agency], e.Owners)
		}
		return false // a result would be copied and sorted
	}})
	for agency, teams := range upcoming {
		if slices.ContainsFunc(teams, func(owners []string) bool { return slices.ContainsFunc(owners, x.getsMessages) }) {
			agencies = append(agencies, agency)
		}
	}
	slices.Sort(agencies)
	return agencies
}

// getsMessages reports whether an owner, in the form of [facts.Owner.String], is a supplier with an address.
func (x *Finder) getsMessages(owner string) bool {
	for variable := range strings.SplitSeq(owner, ",") {
		if id, ok := strings.CutPrefix(variable, facts.SupplierVar+"="); ok {
			return x.cfg.Setup.ReachesPerson(facts.Owner{facts.SupplierVar: id})
		}
	}
	return false
}

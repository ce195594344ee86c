package season_test

import (
	"fmt"
	"slices"
	"strings"
)

// A feature turns on some operations, a part of the setup, or both.
type feature string

const (
	edits      feature = "edits"      // the time, the date, the place, the guests and the couple's name; always on
	items      feature = "items"      // a run sheet
	rehearsals feature = "rehearsals" // an item on the day before
	ceremony   feature = "ceremony"   // the ceremony names its participants
	roles      feature = "roles"      // items are for a role, or for information; roles come from contacts
	drafts     feature = "drafts"     // the planner edits and sends a draft
	reviews    feature = "reviews"    // the planner edits on the pages, and accepts the review's ticks
	clearing   feature = "clearing"   // the place is cleared
	zones      feature = "zones"      // the time zone changes
	events     feature = "events"     // the product publishes changes on one channel
	disorder   feature = "disorder"   // an older event arrives after a newer one
	utc        feature = "utc"        // events have their times in UTC
	delays     feature = "delays"     // the day runs late
	undo       feature = "undo"
	postponing feature = "postponing"
	cancelling feature = "cancelling"
	merging    feature = "merging"    // a duplicate is merged
	duplicates feature = "duplicates" // a duplicate is deleted or cancelled
	replacing  feature = "replacing"  // suppliers join, leave and return
	bookings   feature = "bookings"   // every kind of source cancels, confirms and reassigns bookings
	addresses  feature = "addresses"  // the planner corrects an address
	answers    feature = "answers"    // suppliers confirm, decline and comment through their links
	sms        feature = "sms"        // some suppliers have a mobile, and some have nothing else
	replies    feature = "replies"    // suppliers reply to mails, and with sms to texts
	quiet      feature = "quiet"      // some suppliers have quiet hours, and the planner works at night
	pacing     feature = "pacing"     // the couple make many changes in a row
	digests    feature = "digests"    // some suppliers get an hourly digest
	minor      feature = "minor"      // changes of the guest count need not be confirmed
	preferring feature = "preferring" // suppliers prefer mail or texts; needs sms
	reminders  feature = "reminders"
	agencies   feature = "agencies"
	several    feature = "several"  // a second wedding has the same suppliers
	outages    feature = "outages"  // vendors fail until the end of the round
	refusals   feature = "refusals" // a mailbox is full until the end of the round
	restarts   feature = "restarts"
	kills      feature = "kills"     // a node crashes, also during a call to a vendor
	morning    feature = "morning"   // the last round is on the morning of the wedding
	slo        feature = "slo"       // ClickHouse records the deliveries, and the SLO's counts are checked
	mirroring  feature = "mirroring" // the product keeps a copy of each participant's state
	records    feature = "records"   // suppliers have systems that keep a record, edit it and send webhooks
	recipes    feature = "recipes"   // some suppliers have only a chat, and some a recipe's record system
	app        feature = "app"       // the product and its guests publish events of their own
	typos      feature = "typos"     // updates have misspelled fields and types, and mistyped years
	overreach  feature = "overreach" // suppliers try changes that are not theirs to make
	resending  feature = "resending" // a CRM loses its data or one event, and is sent it again
	restores   feature = "restores"  // a backup with pending deliveries is restored, or the nodes move
)

var allFeatures = featureSet{
	edits, items, rehearsals, ceremony, roles, drafts, reviews, clearing, zones, events, disorder, utc, delays, undo, postponing, cancelling,
	merging, duplicates, replacing, addresses, answers, sms, replies, quiet, pacing, digests, reminders, agencies,
	minor, preferring, several, outages, refusals, restarts, kills, morning, slo, mirroring, records, app, bookings,
	typos, overreach, resending, recipes, restores,
}

type featureSet []feature

// parseFeatures reads a list such as "items,quiet" or "all,-slo".
func parseFeatures(list string) (featureSet, error) {
	var set featureSet
	for word := range strings.SplitSeq(list, ",") {
		name, without := strings.CutPrefix(word, "-")
		switch {
		case word == "all":
			set = slices.Clone(allFeatures)
		case !allFeatures.has(feature(name)):
			return nil, fmt.Errorf("%q is not a feature; use all, or some of %s", name, allFeatures)
		case without:
			set = slices.DeleteFunc(set, func(f feature) bool { return f == feature(name) })
		default:
			set = append(set, feature(name))
		}
	}
	return set, nil
}

func (s featureSet) has(f feature) bool { return f == edits || slices.Contains(s, f) }

func (s featureSet) hasAny(some ...feature) bool { return slices.ContainsFunc(some, s.has) }

func (s featureSet) String() string {
	names := make([]string, len(s))
	for i, f := range s {
		names[i] = string(f)
	}
	return strings.Join(names, ",")
}

// mix returns about half of the features. Fewer operations then meet each other more often.
func (s featureSet) mix(d dice) featureSet {
	return filter(s, func(f feature) bool { return f == edits || d.oneIn(2) })
}

package keeper

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Ways returns a hash of the ways to reach a wedding's participants, including the filters of their mappings. It reads only
// memory. If it differs from [wedding.Entry.Ways], the wedding must compare its participants again.
func (d *Directory) Ways(e *wedding.Entry) string {
	cache := d.currentWays()
	var text strings.Builder
	if d.ReportsStates(e.Agency, e.ID) { // a new mapping gets the current states
		text.WriteString("mirrored\n") // stored hashes depend on this text
	}
	d.writeDestinations(&text, e.Channels)
	for _, key := range e.Owners {
		p := &team.Participant{Owner: facts.Owner{}}
		for pair := range strings.SplitSeq(key, ",") {
			name, value, _ := strings.Cut(pair, "=")
			p.Owner[name] = value
		}
		d.writeDestinations(&text, p.ChannelsOrDefault())
		p.Channels = slices.Concat(p.ChannelsOrDefault(), e.Channels) // the entry does not say which of them are the participant's
		for _, m := range d.Methods(&wedding.Wedding{Agency: e.Agency}, p) {
			fmt.Fprintln(&text, key, m.Address, m.Contact, m.Unreachable != "")
			d.writeFilters(&text, p.Channels, m.Integration)
		}
	}
	hash := shorthash.Of(text.String(), 12)
	cache.byKey.Store(e.Key, cachedWays{d.WaysInputs(e), hash})
	return hash
}

// writeDestinations writes the destination of each system on the given channels, regardless of its owner.
func (d *Directory) writeDestinations(text *strings.Builder, channels []string) {
	for _, channel := range channels {
		for _, match := range d.matchesOn(channel) {
			if in := &match.Entry.Integration; !IsPersonal(in.Medium()) {
				m, _ := d.Describe(tracking.Address{Integration: in.ID})
				text.WriteString(m.Destination)
			}
		}
	}
}

// writeFilters writes the rules that decide which of the channels' events an integration gets.
func (d *Directory) writeFilters(text *strings.Builder, channels []string, integration string) {
	for _, channel := range channels {
		for _, match := range d.matchesOn(channel) {
			if match.Entry.Integration.ID != integration {
				continue
			}
			mapping, _ := d.Registry.Mapping(match.Mapping) // a deleted one has no filters
			fmt.Fprintln(text, mapping.Types, mapping.When, match.Entry.Integration.Disabled)
			for _, target := range mapping.Targets {
				if target.Integration == integration || target.Integration == "" {
					fmt.Fprintln(text, target.Types)
				}
			}
		}
	}
}

// noteWays records the ways with which a wedding is about to compare its participants.
func (k *Keeper) noteWays(dir *Directory) {
	k.w.Ways = ""
	if k.w.Filter().KeepsUpToDate() || k.w.Private == nil && (k.ReportsStates(k.w.Agency, k.w.ID) || k.hasRecords()) {
		k.w.Ways = dir.recentWays(k.w.Entry())
	}
}

// hasRecords reports whether the wedding has been written to any system's record.
func (k *Keeper) hasRecords() bool {
	return slices.ContainsFunc(k.w.Recipients, func(r *tracking.Recipient) bool { return r.Record.Destination != "" })
}

package erasure

import (
	"context"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
)

// eraseLateNotices erases the log again if the wedding has sent an update, a reminder or a notice during its erasure. Its
// timers run until it is deleted, and an erasure covers only the events from before its start.
func (s *Service) eraseLateNotices(
	ctx context.Context, subject *privacy.Subject, earlier erasures, what Erase, lost *losses,
) (removed, left eraser.Erased, err error) {
	for range erasePasses {
		all, err := s.prepare(ctx, subject, lost)
		if err != nil || !slices.ContainsFunc(all, func(e erasure) bool { return e.hasNotices }) {
			return removed, left, err
		}
		all.inherit(earlier)
		earlier = all

		var gone eraser.Erased
		gone, left, err = s.eraseLog(ctx, all, all.selection(subject, what.Records), what.Wedding, lost)
		removed.Add(gone)
		if err != nil {
			return removed, left, err
		}
	}
	return removed, left, nil
}

// isNotice reports whether a wedding has published the event.
func isNotice(ev *event.Event) bool {
	if ev.Source == event.SystemSource && event.IsPlannerChannel(ev.Channel) {
		return true
	}
	return event.IsChannelUpdate(ev) || ev.OwnIntent().Cause != nil
}

// inherit adds the events of the same subject's earlier erasures, whose deliveries may still be in memory.
func (all erasures) inherit(earlier erasures) {
	for i, e := range earlier {
		all[i].Events = append(all[i].Events, e.Events...)
		maps.Copy(all[i].seqs, e.seqs)
		maps.Copy(all[i].ids, e.ids)
	}
}

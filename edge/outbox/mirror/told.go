package mirror

import (
	"context"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A load introduces nobody who has heard nothing, and corrects everybody who has been told something. The wedding itself sends them the
// facts that they lack; this file covers their removal and their return.

func personAt(w *wedding.Wedding, r *tracking.Recipient) string {
	if p := w.Participants.ParticipantOf(r.Owner); p != nil {
		return p.PersonKey()
	}
	return r.Owner.String()
}

// hasMessage reports whether a message has been sent to a person's address, or is about to be.
func hasMessage(r *tracking.Recipient) bool {
	if !r.Personal {
		return false
	}
	return !r.DeliveredAt.IsZero() || len(r.Pending)+len(r.Failures) > 0 || r.Farewell != nil
}

func wasTold(w *wedding.Wedding, p *team.Participant) bool {
	return slices.ContainsFunc(w.Recipients, func(r *tracking.Recipient) bool { return hasMessage(r) && personAt(w, r) == p.PersonKey() })
}

// leavesQuietly reports whether a participant is removed without a message. After a restore of the log, a load repeats the removals of the
// missing period, which have been sent already.
func (m *mirror) leavesQuietly(w *wedding.Wedding, p *team.Participant) bool {
	return m.Quiet && (w.Recovery.Gap != nil || !wasTold(w, p))
}

// noteTold remembers who will have had a message about a wedding once it is deleted.
func (p *plan) noteTold(quiet bool) {
	for _, r := range p.wedding.Recipients {
		getsFarewell := r.Personal && !quiet && p.wedding.Participants.ParticipantOf(r.Owner) != nil
		if hasMessage(r) || getsFarewell {
			p.next.Told[p.sum(personAt(p.wedding, r))] = true
		}
	}
}

// welcome sets whether each of some participants is kept up to date. In a load, those who have heard nothing count as knowing the wedding.
func (m *mirror) welcome(ctx context.Context, notify map[string]bool) error {
	if !m.Quiet {
		return m.Weddings.Welcome(ctx, m.Wedding, notify, false)
	}
	w, err := m.read(ctx)
	if err != nil {
		return err
	}
	untold := maps.Clone(notify)
	for _, p := range w.Participants.Active() {
		if wasTold(w, p) || m.toldBefore != nil && m.toldBefore(p.PersonKey()) {
			delete(untold, p.ID)
		}
	}
	if err := m.Weddings.Welcome(ctx, m.Wedding, untold, true); err != nil || len(untold) == len(notify) {
		return err
	}
	return m.Weddings.Welcome(ctx, m.Wedding, notify, false)
}

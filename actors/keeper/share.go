package keeper

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Each agency has a share of the store. The index entries of its stored weddings state their sizes, so every node knows its usage
// from memory. The last part of the share is reserved for changes to the weddings that it already has.

const (
	shareSetting = "owners.weddingPercent"
	// reservedPart is the part of a share that is reserved, as a divisor.
	reservedPart = 5
)

// checkShare returns an *event.OwnerLimitError if an agency has used up its share, or all but the reserve unless it may use that.
func (s *Service) checkShare(agency string, mayUseReserve bool) error {
	limited := s.SharePercent > 0 && s.SharePercent < 100
	if !limited || agency == "" || s.Registry.Settings.Stored(agency) == nil {
		return nil
	}
	limit := s.Journal.Weddings().Capacity() / 100 * int64(s.SharePercent)
	if !mayUseReserve {
		limit -= limit / reservedPart
	}
	if s.Index.UsedBy(agency) < limit {
		return nil
	}
	s.Reached.WithLabelValues(shareSetting).Inc()
	return &event.OwnerLimitError{
		Tenant: event.TenantOf(event.AgencyOwner(agency)), Setting: shareSetting, Limit: s.SharePercent,
		Remedy: "its space for weddings is full, so delete weddings that are no longer needed",
	}
}

// checkRoom refuses a caller's command before it has any effect, if the wedding's agency has no room for it.
func (s *Service) checkRoom(at Resolution, cmd Command) error {
	w := at.Found
	switch c := cmd.(type) {
	case *Assign:
		if w == nil || w.Agency != c.Agency {
			return s.checkShare(c.Agency, false)
		}
	case *SaveDraft:
		if len(c.Draft.Values) > 0 {
			return s.checkShare(at.agency(), false)
		}
	case *SetParticipant:
		return s.checkShare(at.agency(), w != nil)
	case *Patch:
		mayUseReserve := w != nil && !slices.ContainsFunc(c.Events, addsItems(w))
		return s.checkShare(at.agency(), mayUseReserve)
	}
	return nil
}

// agency returns the agency of the wedding that was found, or else the agency that a new wedding would get.
func (s Resolution) agency() string {
	if s.Found != nil {
		return s.Found.Agency
	}
	return event.AgencyOfID(s.name.ID)
}

// addsItems returns a function that reports whether an event adds items to a wedding's run sheet.
func addsItems(w *wedding.Wedding) func(*event.Event) bool {
	return func(ev *event.Event) bool {
		for name := range ev.OwnIntent().Items {
			if strings.HasPrefix(name, facts.ItemPrefix) && w.Facts[name] == nil {
				return true
			}
		}
		return false
	}
}

// checkGrowth refuses to enlarge a wedding whose agency has used up its share. The error wraps journal.ErrTooLarge, so that
// an event waits in the backlog without holding up other weddings.
func (k *Keeper) checkGrowth(saved []byte) error {
	if index.RoundSize(len(saved)) <= index.RoundSize(len(k.stored)) {
		return nil
	}
	if err := k.checkShare(cmp.Or(k.w.Agency, event.AgencyOf(k.w.Private)), true); err != nil {
		return fmt.Errorf("%w: %w", stream.ErrTooLarge, err)
	}
	return nil
}

package ws

import (
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
)

// permits reports whether a claim's pattern, which covers a channel or another pattern, also grants it to this viewer. A
// wildcard over weddings needs a viewer, and an owner gets no more than that owner's API key could.
func (v *viewer) permits(claimed, asked event.Pattern) bool {
	name := asked.String()
	switch {
	case v == nil:
		return claimed.IsChannel() || !strings.HasPrefix(name, event.WeddingChannel)
	case len(v.Owner) == 0:
		return true
	case event.IsPlannerChannel(name):
		return event.MayPlan(v.Owner, name)
	case claimed.IsChannel(), event.IsStateChannel(name): // a state channel has only what the viewer may see
		return true
	}
	return v.owns(name) || access.OwnerPattern(claimed.String(), v.Owner).Covers(asked)
}

// owns reports whether a channel's name shows beyond doubt that it belongs to the viewer's owner.
func (v *viewer) owns(name string) bool {
	if agency := v.Owner[event.AgencyVar]; agency != "" && len(v.Owner) == 1 {
		return event.AgencyOfChannel(name) == agency
	}
	segments := strings.Split(name, ":")
	ids := event.OwnerSegments(segments)
	return len(ids) == 1 && v.Owner[segments[0]+"Id"] == ids[0]
}

// remedy says what a token needs for a channel that [viewer.permits] denies.
func (v *viewer) remedy() string {
	if v == nil {
		return `a wildcard over weddings requires a weddingViewer claim, such as {"owner": {"supplierId": "42"}}`
	}
	return "the token's weddingViewer names an owner, so its wildcards grant only that owner's channels, and the planner's channels are closed to it"
}

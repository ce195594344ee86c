package registry

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// disconnectTimeout leaves a request the time to delete the integration afterwards.
const disconnectTimeout = 8 * time.Second

func isCalendarGroup(key string) bool {
	return strings.HasPrefix(key+";", string(event.CalendarSync)+";")
}

// Calendars returns the IDs of the integrations in the category event.CalendarSync.
func (r *Registry) Calendars() []string {
	return r.idsOf(func(s *slot) bool { return isCalendarGroup(s.group) })
}

// HasCalendar reports whether an integration in the category event.CalendarSync has an owner's variable, given as name=value.
func (r *Registry) HasCalendar(variable string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.index.categories[string(event.CalendarSync)] > 0 && slices.ContainsFunc(r.index.groupsByVar[variable], isCalendarGroup)
}

// disconnect deletes an integration's calendar at its vendor, unless the integration is disabled or misconfigured.
func (r *Registry) disconnect(ctx context.Context, id string) error {
	e, ok := r.Lookup(id)
	if !ok || e.Integration.Category != event.CalendarSync || e.Integration.Disabled {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, disconnectTimeout)
	defer cancel()
	conn, _ := e.Callable()
	if calendar, ok := conn.(contract.Calendar); ok {
		if err := calendar.Disconnect(ctx, r.config.Now()); err != nil {
			return &InvalidError{What: "integration", ID: id, Err: fmt.Errorf("%w; try again, or disable the integration first to leave its calendar behind", err)}
		}
	}
	return nil
}

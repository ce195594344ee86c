package actors

import "context"

// WatchCalendars checks the connected calendars now and then daily, until ctx is done. Run it on only one node.
func (s *System) WatchCalendars(ctx context.Context) error {
	s.calendars.Watch(ctx)
	return nil
}

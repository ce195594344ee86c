package delivery

import "time"

// Hold pauses the lane of key until the given time.
//
// Deprecated: Use [Lanes.Pause].
func (l *Lanes[T]) Hold(key string, until time.Time) { l.Pause(key, until) }

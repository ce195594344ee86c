package node

import (
	"github.com/wedsync/wedsync/actors/wedding"
)

// PreflightConfig says when the daily wedding.preflight event is published. See [wedding.PreflightSchedule].
type PreflightConfig struct {
	At       string `koanf:"at"`
	TimeZone string `koanf:"timeZone"`
	Days     int    `koanf:"days"`
}

func (c PreflightConfig) schedule() wedding.PreflightSchedule { return wedding.PreflightSchedule(c) }

func (c PreflightConfig) withDefaults() PreflightConfig {
	return PreflightConfig(c.schedule().WithDefaults())
}

func (c PreflightConfig) validate(v *validator) {
	if (wedding.PreflightSchedule{At: c.At}).WithDefaults().Validate() != nil {
		v.wrong("preflight.at", c.At, `is not a time of day; use a value such as "07:00"`)
	}
	if (wedding.PreflightSchedule{TimeZone: c.TimeZone}).WithDefaults().Validate() != nil {
		v.wrong("preflight.timeZone", c.TimeZone, "is not a time zone; use a name such as Europe/Berlin")
	}
	between(v, "preflight.days", c.Days, 1, wedding.MaxPreflightDays)
}

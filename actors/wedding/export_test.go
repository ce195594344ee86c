package wedding

import "github.com/wedsync/wedsync/actors/event"

// Derived returns the run sheet and the shared facts that are in use. Each derivation yields a new pointer.
func (w *Wedding) Derived() (runSheet, facts any) { return w.plan(), w.sharedFacts() }

func (b *Brief) CalendarValue() string { return b.calendarValue() }

func (b *Brief) Summary(known string) *event.WeddingSummary { return b.summary(known) }

func (b *Brief) Invite(sum *event.WeddingSummary, known string) { b.invite(sum, known) }

func (b *Brief) Matches(name, value string) bool { return b.matches(name, value) }

func (w *Wedding) UsualEvent(fact, known string) Announcement { return w.usualEvent(fact, known) }

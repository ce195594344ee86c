package readiness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// PreflightDay sums up the weddings of one local date.
type PreflightDay struct {
	Date      string `json:"date" example:"2027-06-12"`
	Weddings  int    `json:"weddings"`
	People    int    `json:"people" doc:"The sum over the weddings."`
	Confirmed int    `json:"confirmed"`
	Problems  int    `json:"problems"`
}

// MaxPreflightDays limits the days that a preflight looks ahead; if exceeded: field_invalid.
const MaxPreflightDays = 90

// Preflight lists what needs attention before the upcoming weddings.
type Preflight struct {
	Days     int            `json:"days" doc:"The number of days after today that are included."`
	Problems int            `json:"problems" doc:"The number of problems of all weddings."`
	Dates    []PreflightDay `json:"dates" nullable:"false" doc:"The dates that have a wedding, in order."`
	Weddings []*Readiness   `json:"weddings" nullable:"false" doc:"Ordered by date and start."`

	Unreviewed int `json:"unreviewed,omitempty" doc:"The number of upcoming weddings that await review after a restore, including those after these days."`

	Unheard *Unheard `json:"unheard,omitempty" doc:"Set while the replies to mails may not arrive. It does not count as a problem of any wedding."`
}

// NewPreflight combines the weddings of the next days, which must be ordered by start. It adds a problem to each wedding
// for each participant who has another one on the same date.
func NewPreflight(days int, weddings []*Readiness) *Preflight {
	return NewPreflightBeside(days, weddings, nil)
}

// NewPreflightBeside combines the weddings of the next days, which must be ordered by start. It finds double bookings among them and
// with the other weddings, which it does not name.
func NewPreflightBeside(days int, weddings, others []*Readiness) *Preflight {
	p := &Preflight{Days: days, Dates: []PreflightDay{}, Weddings: append([]*Readiness{}, weddings...)}
	slices.SortStableFunc(p.Weddings, func(a, b *Readiness) int { return strings.Compare(a.Day(), b.Day()) })
	addDoubleBookings(p.Weddings, others)
	for _, r := range p.Weddings {
		if len(p.Dates) == 0 || p.Dates[len(p.Dates)-1].Date != r.Day() {
			p.Dates = append(p.Dates, PreflightDay{Date: r.Day()})
		}
		day := &p.Dates[len(p.Dates)-1]
		day.Weddings++
		day.People += r.People
		day.Confirmed += r.Confirmed
		day.Problems, p.Problems = day.Problems+len(r.Problems), p.Problems+len(r.Problems)
	}
	return p
}

func addDoubleBookings(weddings, others []*Readiness) {
	booked := map[[2]string][]*Readiness{} // by person and date
	for i, r := range slices.Concat(weddings, others) {
		if i >= len(weddings) {
			r = &Readiness{working: r.working, dates: r.dates}
		}
		for _, row := range r.working {
			for _, date := range r.dates[row.Person] {
				booked[[2]string{row.Person, date}] = append(booked[[2]string{row.Person, date}], r)
			}
		}
	}
	for _, r := range weddings {
		for _, row := range r.working {
			for _, date := range r.dates[row.Person] {
				if all := booked[[2]string{row.Person, date}]; len(all) > 1 {
					r.Problems = append(r.Problems, r.doubleBooking(all, date).about(row))
				}
			}
		}
	}
}

// doubleBooking describes the other weddings at which somebody works on a date.
func (r *Readiness) doubleBooking(all []*Readiness, date string) Finding {
	other, when := all[0], " that day."
	if other == r {
		other = all[1]
	}
	detail := "Also works on the wedding of " + cmp.Or(other.Couple, other.ID)
	if other.ID == "" {
		detail = "Has another wedding"
	} else if len(all) > 2 {
		detail += fmt.Sprintf(" and on %d more", len(all)-2)
	}
	if date != r.Day() {
		when = " on " + date + "."
	}
	return Finding{Kind: FindingDoubleBooked, Detail: detail + when, Remedy: "Ask whether they can do both, or find a replacement."}
}

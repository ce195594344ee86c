package weddings

import (
	"fmt"
	"time"
)

// maxDays limits the days in a range of dates that an import offers as the wedding's; if exceeded: a later day must be entered in the file.
const maxDays = 14

// askForDay returns the day of the wedding in a range of dates. A wedding weekend often starts before the ceremony.
func (r *record) askForDay(first string) string {
	end, err := r.readWhen("end")
	if err != nil {
		return first
	}
	days := daysFrom(first, end.day)
	endsAtNight := end.hasClock && end.clock < dawn
	if endsAtNight && len(days) > 0 {
		days = days[:len(days)-1]
	}
	if len(days) < 2 {
		return first
	}
	subject := fmt.Sprintf("%.60q in line %d", r.dayRange, r.Line)
	q := Question{
		ID: fmt.Sprint(r.Line, ".day"), Text: "The file says " + subject + ". On which of these days is the wedding?",
		Later: "a wedding is left out, because the file says " + subject,
		guess: first, subject: subject,
	}
	for _, day := range days {
		q.Choices = append(q.Choices, Choice{day.Format(time.DateOnly), day.Format("Monday 2 January")})
		if day.Weekday() == time.Saturday {
			q.guess = day.Format(time.DateOnly)
		}
	}
	day := r.ask(q)
	if day == "" {
		r.waiting = "its date has several days"
		return first
	}
	return day
}

// daysFrom returns the days from first to last, or nil if either is not a date.
func daysFrom(first, last string) (days []time.Time) {
	day, err := time.Parse(time.DateOnly, first)
	for err == nil && day.Format(time.DateOnly) <= last && len(days) < maxDays {
		days = append(days, day)
		day = day.AddDate(0, 0, 1)
	}
	return days
}

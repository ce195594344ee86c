package event

// CallSheet is the part of a wedding's run sheet that concerns one person.
type CallSheet struct {
	// Lines are the items that concern the person, in order of time, and then those that no longer do.
	Lines []SheetLine `json:"lines,omitempty"`
	// Call is the start of the person's first line.
	Call string `json:"call,omitempty"`
	// Days are the person's own hours. They cover her lines. There are none if no item names her, and the wedding's own hours
	// cover them.
	Days []WorkDay `json:"days,omitempty"`
	// Split is set if the person's only day may have had a calendar entry of its own, beside the main one.
	Split bool `json:"split,omitempty"`
	// Listed is set if the message tells the lines, so that the person counts as knowing them.
	Listed bool `json:"listed,omitempty"`
	// Late is the number of minutes by which the day runs late.
	Late int `json:"late,omitempty"`
}

// SheetLine is one item of a run sheet.
type SheetLine struct {
	ID    string `json:"id"`
	Title string `json:"title"`
	// Start is a local time with its UTC offset. If that is unknown, it is a time of day, other text, or empty.
	Start string `json:"start,omitempty"`
	End   string `json:"end,omitempty"` // empty if the item has no duration
	Place string `json:"place,omitempty"`
	Note  string `json:"note,omitempty"`
	Own   bool   `json:"own,omitempty"` // the item names the person

	Change LineChange `json:"change,omitempty"`
	Was    string     `json:"was,omitempty"` // the start that the person knows, if the item has moved
}

// LineChange says how a line differs from what a person knows. The zero value means that it does not.
type LineChange string

// The changes of a line.
const (
	LineAdded   LineChange = "added"
	LineMoved   LineChange = "moved"
	LineEdited  LineChange = "edited" // its title, duration, place or note differs
	LineRemoved LineChange = "removed"
)

// WorkDay holds the hours that a person works on one day. The night until 06:00 belongs to the day before if she works
// through it.
type WorkDay struct {
	Day   int    `json:"day"` // the number of days after the wedding day
	Start string `json:"start"`
	End   string `json:"end,omitempty"`   // empty if her only item has no duration
	Place string `json:"place,omitempty"` // of the first item, unless that is at the venue
	Off   bool   `json:"off,omitempty"`   // she has had items on that day, and no longer does
}

package outreach_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

var now = time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)

// The facts of each person, as indexes.
const (
	start = iota
	guests
)

// situation describes a person with a mailbox and a phone, in words. An address has the form "start; guests; the address itself".
// By default, the person is kept up to date and both addresses have the current values.
type situation struct{ person, mail, sms string }

func (s situation) build() *outreach.Person {
	has := func(word string) bool { return strings.Contains(s.person, word) }
	p := &outreach.Person{
		Kept: !has("unkept"),
		Facts: []outreach.Fact{
			{Name: "start", Introduces: !has("undated"), InCalendar: true, Implied: has("implied"), Delayed: has("delayed"), Shared: has("delayed")},
			{Name: "guests"},
		},
		Addresses: []outreach.Address{address(s.mail), address(s.sms)},
	}
	p.Addresses[0].Invited = true
	p.Addresses[1].Speed = 1
	if has("urgent") {
		p.Deadline = now.Add(-time.Minute)
	}
	if has("removed") {
		p.Need = outreach.Removed
	}
	return p
}

func address(words string) outreach.Address {
	has := func(word string) bool { return strings.Contains(words, word) }
	a := outreach.Address{
		Usable: !has("bounced"), Preferred: has("preferred"), Blank: has("blank"), Busy: has("waiting"),
		Dismissed: has("dismissed"), OwedRemoval: has("owed"), StaleCalendar: has("stale"),
	}
	for _, fact := range strings.Split(words+";", ";")[:2] {
		a.Facts = append(a.Facts, told(fact, a.Blank))
	}
	return a
}

func told(words string, blank bool) outreach.FactState {
	has := func(word string) bool { return strings.Contains(words, word) }
	t := outreach.FactState{
		State: outreach.Current, Overtaken: has("overtaken"), Wanted: !has("filtered"), Minor: has("minor"),
		Named: has("waiting"), Waiting: has("waiting"), Failed: has("failed"), Rewritten: has("rewritten"),
	}
	switch {
	case blank, has("untold"):
		t.State = outreach.Untold
	case has("old"):
		t.State = outreach.Outdated
	case has("unsure"):
		t.State = outreach.Unsure
	}
	if has("fresh") {
		t.Ready = now.Add(time.Second)
	}
	return t
}

func describe(p *outreach.Person, d outreach.Decision) string {
	words := []string{cmp.Or(string(d.Kind), "-")}
	for _, fact := range d.Facts {
		words = append(words, p.Facts[fact].Name)
	}
	if !d.At.IsZero() {
		words = append(words, "later")
	}
	return strings.Join(words, " ")
}

func TestDue(t *testing.T) {
	t.Parallel()
	const whole = "introduction start guests"
	for name, c := range map[string]struct {
		situation
		wantMail, wantSMS string
	}{
		"up to date":                     {situation{}, "-", "-"},
		"a newcomer":                     {situation{"", "blank", "blank"}, whole, whole},
		"too early to introduce":         {situation{"undated", "blank", "blank"}, "-", "-"},
		"a new address":                  {situation{"", "", "blank"}, "-", whole},
		"a new address after a delay":    {situation{"delayed", "blank", ""}, whole, "-"},
		"a change":                       {situation{"", "old", "old; old"}, "change start", "change start guests"},
		"its event may still come":       {situation{"", "old fresh", "old fresh; old"}, "change start later", "change start guests"},
		"waiting or failed":              {situation{"", "old waiting", "old failed"}, "-", "-"},
		"filtered or bounced":            {situation{"", "old filtered", "old;; bounced"}, "-", "-"},
		"minor":                          {situation{"", "; old minor", "; untold minor"}, "-", "-"},
		"not kept up to date":            {situation{"unkept", "old", "blank"}, "-", "-"},
		"it follows from another change": {situation{"unkept implied", "old", "blank"}, "change start", "-"},
		"an unknown result":              {situation{"unkept", "unsure", ""}, "correction start", "-"},
		"a delay":                        {situation{"unkept delayed", "old;; stale", "blank"}, "-", "delay start"},
		"a delay that failed":            {situation{"delayed", "old", "old failed"}, "delay start", "-"},
		"a delay that arrived":           {situation{"delayed", "old overtaken;; stale", ""}, "calendar start", "-"},
		"a delay that is undone":         {situation{"delayed", "overtaken", "old"}, "-", "delay start"},
		"she prefers mail":               {situation{"", "old;; preferred", "old"}, "change start", "-"},
		"a newcomer prefers mail":        {situation{"", "blank preferred", "blank"}, whole, "-"},
		"a newcomer prefers SMS":         {situation{"", "blank", "blank preferred"}, whole, whole},
		"the preferred one has it":       {situation{"urgent", ";; preferred", "old overtaken"}, "-", "-"},
		"the preferred one failed":       {situation{"unkept", "old failed;; preferred", "blank"}, "-", "change start"},
		"the preferred one filters":      {situation{"", "old filtered;; preferred", "old"}, "-", "change start"},
		"urgent":                         {situation{"urgent", "old;; preferred", "old"}, "change start", "change start"},
		"her last message is false":      {situation{"", "overtaken;; preferred", "old"}, "change start", "-"},
		"a removal is taken back":        {situation{"", ";; preferred", "blank dismissed"}, "-", whole},
	} {
		p := c.build()
		mail, sms := describe(p, p.Due(&p.Addresses[0], now)), describe(p, p.Due(&p.Addresses[1], now))
		if mail != c.wantMail || sms != c.wantSMS {
			t.Errorf("%s: %q is due by mail and %q by SMS, want %q and %q", name, mail, sms, c.wantMail, c.wantSMS)
		}
	}
}

func TestRoute(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		situation
		want outreach.Routing // for an event with both facts, by SMS
	}{
		"a change":                 {situation{"unkept", "", "old"}, outreach.Send},
		"it has failed before":     {situation{"", "", "old failed"}, outreach.Send},
		"nothing new":              {situation{}, outreach.NoNews},
		"a pending message has it": {situation{"", "", "old waiting"}, outreach.NoNews},
		"minor":                    {situation{"", "", "; old minor"}, outreach.OnlyMinor},
		"not only minor":           {situation{"", "", "old; old minor"}, outreach.Send},
		"she prefers mail":         {situation{"", "old;; preferred", "old"}, outreach.Elsewhere},
		"both are preferred":       {situation{"", "old;; preferred", "old;; preferred"}, outreach.Send},
		"her mailbox is unknown":   {situation{"", "old;; preferred bounced", "old"}, outreach.Send},
		"urgent":                   {situation{"urgent", "old;; preferred", "old"}, outreach.Send},
	} {
		p := c.build()
		if got := p.Route(&p.Addresses[1], []int{start, guests}, now); got != c.want {
			t.Errorf("%s: the routing is %d, want %d", name, got, c.want)
		}
	}
}

func TestSay(t *testing.T) {
	t.Parallel()
	msg := func(kind outreach.Kind) outreach.PendingMessage {
		return outreach.PendingMessage{Kind: kind, Facts: []int{start}}
	}
	event, note := msg(outreach.Nothing), outreach.PendingMessage{Insists: true}
	for name, c := range map[string]struct {
		situation
		msg  outreach.PendingMessage // by mail
		want string
	}{
		"the net change":                   {situation{"unkept", "old; old", ""}, event, "change start guests"},
		"changed and changed back":         {situation{}, event, "-"},
		"the same after an unknown result": {situation{"", "unsure", ""}, event, "change start"},
		"a note":                           {situation{}, note, "change"},
		"a minor change rides along":       {situation{"unkept", "old; untold minor", ""}, event, "change start guests"},
		"a filtered change does not":       {situation{"", "old; old filtered", ""}, event, "change start"},
		"nor does one not meant for her":   {situation{"unkept", "old; untold", ""}, event, "change start"},
		"nor does a rewritten one":         {situation{"", "old; old waiting rewritten", ""}, event, "change start"},
		"an introduction":                  {situation{"unkept", "blank", ""}, msg(outreach.Introduction), "introduction start guests"},
		"she is back":                      {situation{"unkept", "blank dismissed", ""}, event, "introduction start guests"},
		"a reminder":                       {situation{}, msg(outreach.Reminder), "reminder"},
		"a correction":                     {situation{"", "unsure", ""}, msg(outreach.Correction), "correction start"},
		"a delay":                          {situation{"delayed", "old", "old"}, msg(outreach.Delay), "delay start"},
		"more than a delay":                {situation{"delayed", "old; old", "old"}, msg(outreach.Delay), "change start guests"},
		"her calendar":                     {situation{"", "old overtaken;; stale", ""}, msg(outreach.Calendar), "calendar start"},
		"her calendar is right again":      {situation{}, msg(outreach.Calendar), "-"},
		"more than her calendar":           {situation{"", "old overtaken;; stale", "old"}, msg(outreach.Calendar), "change start"},
		"removed meanwhile":                {situation{"removed", "old;; owed", ""}, event, "removal"},
		"she knows of her removal":         {situation{"removed", "blank dismissed", ""}, event, "-"},
		"removed and added again":          {situation{"", ";; owed", ""}, outreach.PendingMessage{Kind: outreach.Removal}, "-"},
	} {
		p := c.build()
		if got := describe(p, p.Say(&p.Addresses[0], c.msg)); got != c.want {
			t.Errorf("%s: the message is %q, want %q", name, got, c.want)
		}
	}
}

func TestAccepts(t *testing.T) {
	t.Parallel()
	current, old, removed := situation{}, situation{sms: "old"}, situation{person: "removed", sms: "old"}
	for name, c := range map[string]struct {
		situation
		event outreach.Event // about the start, by SMS
		want  bool
	}{
		"a change":                       {old, outreach.Event{}, true},
		"silent, despite a note":         {old, outreach.Event{Silent: true, OwnText: true}, false},
		"a minor change":                 {situation{sms: "old minor"}, outreach.Event{}, false},
		"a minor change with a note":     {situation{sms: "old minor"}, outreach.Event{OwnText: true}, true},
		"mail is preferred":              {situation{mail: "old;; preferred", sms: "old"}, outreach.Event{}, false},
		"a delay":                        {old, outreach.Event{Delay: true}, false},
		"after a removal":                {removed, outreach.Event{}, false},
		"a cancellation after a removal": {removed, outreach.Event{Cancels: true}, true},
		"routed again after a removal":   {removed, outreach.Event{Rerouted: true}, true},
		"a restatement":                  {current, outreach.Event{}, true},
		"selective, without news":        {current, outreach.Event{Selective: true}, false},
		"selective, with news":           {old, outreach.Event{Selective: true}, true},
		"selective, but it restores":     {current, outreach.Event{Selective: true, Restores: true}, true},
	} {
		p := c.build()
		c.event.Facts = []int{start}
		if got := p.Accepts(&p.Addresses[1], c.event, now); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestSayLeavesOutWhatIsNotNeeded(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		over bool
		msg  outreach.PendingMessage // about the start, to a mailbox that lacks both facts
		want string
	}{
		"an update":                   {false, outreach.PendingMessage{Kind: outreach.Change}, "change start guests"},
		"an update after the wedding": {true, outreach.PendingMessage{Kind: outreach.Change, Insists: true}, "-"},
		"an event after the wedding":  {true, outreach.PendingMessage{Routed: true}, "change start guests"},
		"an open reminder":            {false, outreach.PendingMessage{Kind: outreach.Reminder}, "reminder start guests"},
		"an answered reminder":        {false, outreach.PendingMessage{Kind: outreach.Reminder, Answered: true}, "-"},
		"a payment":                   {false, outreach.PendingMessage{Aside: true}, "change"},
		"a payment with the start":    {false, outreach.PendingMessage{Aside: true, Stated: []int{start}}, "change start"},
	} {
		p := situation{mail: "old; old"}.build()
		p.Over = c.over
		c.msg.Facts = []int{start}
		if got := describe(p, p.Say(&p.Addresses[0], c.msg)); got != c.want {
			t.Errorf("%s: the message is %q, want %q", name, got, c.want)
		}
	}
}

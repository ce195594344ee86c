package season_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const (
	mailAccount = "office"
	smsAccount  = "texts"
)

// The data is untidy on purpose: it needs escaping in mails, pages and calendars.
var (
	surnames = []string{"Okafor", "Lindqvist"}
	couples  = []string{"Zoë & Tom %s", "Zoe and Thomas %s", "%s / O'Neill"}
	places   = []string{"Old Mill", "Château d'Ételan", "St. Mary's; side entrance", "Gut Größenhain, Hof 2", `The "Lake" House & Spa`}
	titles   = []string{"Load-in", "Portraits", "Dinner", "Canapés", "Hair & make-up"}
)

// The titles of the items that have operations of their own.
const (
	rehearsalTitle = "Rehearsal"
	duplicateTitle = "Fireworks"
)

// A world is a stage with its people, and the test's own record of what they have done.
type world struct {
	stage
	features  featureSet
	weddings  []*wedding
	suppliers []*supplier
	systems   []vendors.Vendor // the suppliers' own
	late      []lateWebhook
	screens   []*screen
	post      post
	story     []string
	serial    int

	recipeSystems []*recipeSystem

	saved        *savedState // the backup that has yet to be restored, or nil
	backedUp     bool        // in this round
	onTheMorning bool        // this round is on the morning of a wedding
	findings     []finding   // of the steps

	minorGuests  bool // the settings make the guest count minor
	killedAt     []time.Time
	judgedEvents []string // their IDs
}

// A wedding is one couple's real wedding. Suppliers recognize it, and its duplicates, by the surname.
type wedding struct {
	id       string
	surname  string
	agency   string          // its name, or "" if there is none
	bookings []*booking      // everybody who was ever hired
	view     view            // as the API last showed it
	entered  facts           // what the view must show, as far as the test knows
	chosen   map[string]bool // every start that somebody has entered
	sides    map[string]int  // see noteSides
	created  uint64          // its version after it was entered
	hadTwin  bool
	keptOn   bool     // the planner has dismissed a proposal to cancel it
	asked    []string // the participants that the change in progress names, or nil if it has no such list

	reviewedStart time.Time // the start, if it was set with the review's ticks
}

func (w *wedding) path() string { return "/api/weddings/" + w.id }

func (w *wedding) team() []*booking { return filter(w.bookings, (*booking).hired) }

func (w *wedding) formerTeam() []*booking {
	return filter(w.bookings, func(b *booking) bool { return !b.hired() })
}

// bookingOf returns the supplier's booking, and adds one if she has none.
func (w *wedding) bookingOf(s *supplier) *booking {
	for _, b := range w.bookings {
		if b.supplier == s {
			return b
		}
	}
	b := &booking{supplier: s, changedAt: map[string]time.Time{}}
	w.bookings = append(w.bookings, b)
	return b
}

// A booking is one supplier's part in one wedding.
type booking struct {
	*supplier
	participant string               // her ID in the wedding, or "" after her removal
	cancelledBy string               // the source that has cancelled her booking, or ""
	reinstated  bool                 // her booking has been confirmed again after a cancellation
	vacated     string               // the ID from which she was removed
	leftWith    string               // her email address when she was removed
	truth       facts                // what she needs to know
	changedAt   map[string]time.Time // by fact
	closeGuests []string             // the guest counts that only minor changes have replaced
	vacancy     bool                 // her removal has left her role open, and the planner has not settled that
	phoned      bool                 // the planner has told her of her removal
	misled      bool                 // a duplicate has sent her away, and her row did not show it
	lostItem    bool                 // a merge did not leave her the item that she had in the duplicate
	notes       []string             // the notes that were published for her
	answer      answer
	written     []string // her comments and replies

	standing      []string // the bookingIds that are confirmed; "" is the booking without one
	everConfirmed []string // the bookingIds that have been confirmed at any time
	cancelledIDs  []string // the bookingIds that have been cancelled since her last confirmed booking
	inDoubt       bool     // anyone but the product has cancelled one booking, and another stands
}

func (b *booking) hired() bool { return b.participant != "" }

// An answer is a supplier's last word.
type answer struct {
	agreed      facts  // the values that she has said yes to
	version     uint64 // the version that she confirmed on her page, or 0
	confirmedAt time.Time
	declinedAt  time.Time
}

func (a answer) declined() bool { return !a.declinedAt.IsZero() }

// populate connects the accounts, and enters the weddings with three suppliers.
func (w *world) populate(d dice) {
	w.connect(w.mail.Integration(mailAccount))
	w.connect(w.texts.Integration(smsAccount))
	if w.features.has(mirroring) {
		w.connectProduct()
	}
	team := []*supplier{w.newSupplier(d), w.newSupplier(d), w.newSupplier(d)}
	w.addWedding(d, team)
	if w.features.has(several) {
		w.addWedding(d, team[:2])
	}
	w.linkBookings()
	w.echo()
	w.advance(time.Hour)
	w.echo() // a rate limit may have delayed a write
}

func (w *world) connect(in event.Integration, secrets event.Secrets) {
	in.Channel = cmp.Or(in.Channel, "inbox:"+in.ID)
	w.call("PUT /api/integrations/"+in.ID, in).ok()
	values := object{}
	for name := range secrets {
		values[name] = secrets.Current(name).Reveal()
	}
	w.call("PUT /api/integrations/"+in.ID+"/secrets", values).ok()
}

func (w *world) addWedding(d dice, team []*supplier) {
	wed := &wedding{surname: surnames[len(w.weddings)]}
	if w.features.has(agencies) {
		wed.agency = []string{"Rose Weddings", "Fêtes & Co"}[len(w.weddings)]
		w.call("PATCH /api/agencies/"+wed.agencyID(), object{"name": wed.agency, "replyTo": wed.replyTo()}).ok()
	}
	w.weddings = append(w.weddings, wed)
	t := &turn{world: w, dice: d, wedding: wed}
	t.create(t.someDate(), pick(d, places...))
	for _, s := range team {
		t.hire(s, w.unique("p"))
	}
	w.observe()
	w.advance(time.Minute)
	if w.features.has(items) {
		t.setThreeItems()
		w.observe()
	}
}

func (w *wedding) agencyID() string { return fmt.Sprint("a", slices.Index(surnames, w.surname)) }

func (w *wedding) replyTo() string { return w.agencyID() + "@agency.test" }

// observe reads the weddings, and notes what has changed for each supplier. Call it in the same second as the change.
func (w *world) observe() {
	w.settle()
	w.readWeddings()
}

// readWeddings is like observe, but does not wait for the nodes.
func (w *world) readWeddings() {
	second := w.now().Truncate(time.Second) // the step's own messages are not older than this
	for _, wed := range w.weddings {
		guests := wed.view.GuestCount
		wed.view = decode[view](w.call("GET "+wed.path(), nil))
		wed.castRoles()
		wed.noteSides()
		wed.forgetReviewedStart()
		if wed.view.GuestCount != guests {
			w.weighGuests(wed, guests)
		}
		for _, b := range wed.bookings {
			truth := wed.view.factsFor(b.coming())
			for _, name := range differences(b.truth, truth) {
				b.changedAt[name] = second
			}
			b.truth = truth
		}
	}
}

// castRoles adds those who have an item's roles to its participants.
func (w *wedding) castRoles() {
	for n, i := range w.view.RunSheet.Items {
		for _, b := range w.team() {
			if slices.ContainsFunc(i.Roles, func(role string) bool { return strings.EqualFold(role, b.role()) }) {
				w.view.RunSheet.Items[n].Participants = append(w.view.RunSheet.Items[n].Participants, b.participant)
			}
		}
	}
}

// nextWedding returns the earliest start. It returns false if no wedding has a date.
func (w *world) nextWedding() (time.Time, bool) {
	dated := filter(w.weddings, func(wed *wedding) bool { return !wed.view.Start.IsZero() })
	if len(dated) == 0 {
		return time.Time{}, false
	}
	return slices.MinFunc(dated, func(a, b *wedding) int { return a.view.Start.Compare(b.view.Start) }).view.Start, true
}

func (w *world) repairVendors() {
	for _, v := range append(w.vendors(), w.systems...) {
		if len(v.Faults().List()) > 0 {
			w.tell("The %s vendor works again", v.Name())
			v.Faults().Clear()
		}
	}
	for _, system := range w.recipeSystems {
		if system.setFault(false, 0) {
			w.tell("A %s system works again", system.name)
		}
	}
}

// tell adds a line to the story.
func (w *world) tell(format string, args ...any) {
	w.story = append(w.story, w.now().Format(storyTime)+"  "+fmt.Sprintf(format, args...))
}

// unique appends a number that the run has not used yet.
func (w *world) unique(prefix string) string {
	w.serial++
	return fmt.Sprintf("%s%02d", prefix, w.serial)
}

// surnameIn returns the surname in a couple's name or a wedding's ID, or "" if there is none.
func surnameIn(text string) string {
	for _, surname := range surnames {
		if strings.Contains(text, surname) {
			return surname
		}
	}
	return ""
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !keep(v) })
}

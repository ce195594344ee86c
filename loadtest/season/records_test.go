package season_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// systems are the simulators that keep a supplier's records. Each may be nil.
type systems struct {
	workspace *vendors.VSCO
	shootQ    *vendors.ShootQ
	rentals   *vendors.PartyRental
	base      *recipeSystem
	venue     *vendors.Tripleseat
	ownHours  bool // the venue's bookings begin at ownHour instead of with the ceremony

	editedSilently bool // the venue has changed a booking without a webhook
}

const ownHour = 21

// recordKeepers returns those of her simulators that are set, without the base.
func (s *systems) recordKeepers() (all []vendors.Vendor) {
	if s.workspace != nil {
		all = append(all, s.workspace, s.shootQ)
	}
	if s.venue != nil {
		all = append(all, s.venue)
	}
	if s.rentals != nil {
		all = append(all, s.rentals)
	}
	return all
}

// A vendorRecord is what one of a supplier's systems has about a wedding. It has only the facts that the system keeps.
type vendorRecord struct {
	system string
	facts  facts
}

const (
	factCouple    = "couple"
	factOwnHours  = "own hours"
	factItemNames = "items"
)

// connectSystems gives the nth supplier her systems.
func (w *world) connectSystems(s *supplier, n int) {
	if n%3 == 0 {
		s.workspace = startSystem(w, s, vendors.StartVSCO)
		s.shootQ = startSystem(w, s, vendors.StartShootQ)
		return
	}
	s.venue = startSystem(w, s, vendors.StartTripleseat)
	s.ownHours = n%3 == 2
	if s.ownHours {
		s.rentals = startSystem(w, s, vendors.StartPartyRental)
	}
}

func startSystem[V vendors.Vendor](w *world, s *supplier, start func(context.Context, vendors.Config) (V, error)) V {
	sim := must.Get(start(w.ctx, vendors.Config{Now: w.now}))
	w.onClose(sim.Close)
	w.systems = append(w.systems, sim)
	in, secrets := sim.Integration(sim.Name() + "-" + s.id)
	in.Owner, in.Channel = map[string]string{"supplierId": s.id}, s.channel()
	w.connect(in, secrets)
	w.route(s, object{"integration": in.ID})
	return sim
}

// eventID returns the ID of the wedding's booking at each venue.
func (w *wedding) eventID() string { return strconv.Itoa(100 + slices.Index(surnames, w.surname)) }

// linkBookings lets each new venue enter its booking, and link the wedding to it.
func (w *world) linkBookings() {
	for _, wed := range w.weddings {
		for _, b := range wed.team() {
			if b.venue == nil || wed.view.status() != statusOn || b.venue.Event(wed.eventID()).Name != "" {
				continue
			}
			start := wed.view.Start.In(berlin)
			if b.ownHours {
				start = at(start, ownHour, 0)
			}
			w.tell("%s links %s to a booking at %s", b.name, wed.id, instant(start))
			b.venue.SetEvent(wed.eventID(), vendors.TripleseatEvent{Name: wed.surname, Start: start, End: at(start, 23, 30)})
			w.echoFrom(b.supplier)
			w.call("PUT "+wed.path()+"/recipients/tripleseat-"+b.id+"/record", object{"id": wed.eventID()}).ok()
			w.settle()
		}
	}
}

// markedStatus reads the mark at the beginning of a text.
func markedStatus(text string) string {
	switch {
	case strings.HasPrefix(text, "[Postponed]"):
		return statusPostponed
	case strings.HasPrefix(text, "["):
		return statusOff
	}
	return statusOn
}

// recordsOf returns what a supplier's systems have about a wedding.
func (s *supplier) recordsOf(wed *wedding) (all []vendorRecord) {
	if s.workspace != nil {
		all = append(all, vendorRecord{"Workspace", workspaceFacts(s.workspace, wed)})
	}
	if s.shootQ != nil {
		job := s.shootQ.Record(wed.id)
		all = append(all, vendorRecord{"ShootQ", bridgeFacts(job, markedStatus(fmt.Sprint(job["special_requests"])), "shoot_date", "location", "timeline")})
	}
	if s.rentals != nil {
		order := s.rentals.Record(wed.id)
		status := cmp.Or(map[any]string{"planned": statusOn, "postponed": statusPostponed}[order["status"]], statusOff)
		held := bridgeFacts(order, status, "event_start", "site_name", "run_sheet")
		held[factGuests] = fmt.Sprint(order["head_count"])
		all = append(all, vendorRecord{"PartyRental", held})
	}
	if s.base != nil {
		all = append(all, vendorRecord{"Airtable", s.base.record(wed)})
	}
	if s.venue == nil {
		return all
	}
	if e := s.venue.Event(wed.eventID()); e.Name != "" {
		start := map[bool]string{false: factStart, true: factOwnHours}[s.ownHours]
		all = append(all, vendorRecord{"Tripleseat", facts{factStatus: markedStatus(e.Name), start: instant(e.Start), factGuests: strconv.Itoa(e.Guests)}})
	}
	return all
}

func bridgeFacts(fields object, status, start, place, schedule string) facts {
	if len(fields) == 0 {
		return facts{}
	}
	begins, _ := time.Parse(time.RFC3339, fmt.Sprint(fields[start]))
	venue, _ := fields[place].(string)
	items, _ := fields[schedule].([]any)
	return facts{factStatus: status, factStart: instant(begins), factPlace: strings.TrimPrefix(venue, "To be announced"), factSchedule: scheduleText(items)}
}

// workspaceFacts reads the wedding's entry. The entries of its duplicates must be marked.
func workspaceFacts(sim *vendors.VSCO, wed *wedding) facts {
	var entries []struct {
		Name, StartDate, StartTime, DescriptionHTML string
		Location                                    struct {
			Address struct{ StreetAddress string }
		}
		ExternalMappings []struct{ ID string }
	}
	must.Do(json.Unmarshal(must.Get(json.Marshal(sim.Entries())), &entries))
	held := facts{}
	for _, e := range entries {
		switch id := e.ExternalMappings[0].ID; {
		case id == wed.id:
			start := must.Get(time.ParseInLocation(time.DateTime, e.StartDate+" "+e.StartTime, wed.view.Start.Location()))
			listed := filter(wed.view.itemTitles(), func(title string) bool { return strings.Contains(e.DescriptionHTML, html.EscapeString(title)) })
			held = facts{
				factStatus: markedStatus(e.Name), factCouple: strings.TrimPrefix(e.Name, "Wedding of "), factStart: instant(start),
				factPlace: e.Location.Address.StreetAddress, factItemNames: fmt.Sprint(listed),
			}
		case surnameIn(id) == wed.surname && markedStatus(e.Name) != statusOff:
			return facts{factStatus: "open for the duplicate " + id}
		}
	}
	return held
}

func (v view) itemTitles() (all []string) {
	for _, i := range v.items() {
		all = append(all, i.Title)
	}
	return all
}

// checkRecords compares each of her systems' records with the wedding.
func (e *evidence) checkRecords() string {
	v := e.wedding.view
	truth := v.record()
	truth[factStatus], truth[factCouple], truth[factItemNames] = e.truth[factStatus], v.Couple, fmt.Sprint(v.itemTitles())
	truth[factOwnHours] = instant(at(v.Start.In(berlin), ownHour, 0))
	for _, r := range e.records {
		wrong := filter(differences(r.facts, truth), func(name string) bool {
			_, kept := r.facts[name]
			if name == factGuests && v.isProposed("guestCount", r.facts[name]) {
				return false
			}
			if truth[factStatus] != statusOn { // there may be no record
				return kept && name == factStatus
			}
			return kept || name == factStatus
		})
		warned := r.system == "ShootQ" && e.bridgeHasFailed || r.system == "Tripleseat" && e.bookingDiffers
		if len(wrong) > 0 && !warned {
			return contrast(r.system+" has", r.facts, truth, wrong)
		}
	}
	return ""
}

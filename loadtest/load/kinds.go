package load

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"
)

// way is the transport by which an event is published.
type way int

const (
	overHTTP      way = iota // the product's backend publishes
	overWebSocket            // one of the channel's clients publishes
	byWebhook                // a vendor sends a webhook
	byPlanner                // a planner edits a run sheet, and the nodes publish the events
)

// kind describes an event type: its transport, channel and fact.
type kind struct {
	way     way
	channel func(p *population, c *couple, rng *rand.Rand) (name string, own []int)
	fact    string // the payload field that the convergence rule follows, if any
}

func onSupplier(p *population, c *couple, rng *rand.Rand) (string, []int) {
	s := &p.suppliers[c.suppliers[rng.IntN(len(c.suppliers))]]
	return "supplier:dashboard:" + s.id, s.integrations
}

func onCouple(prefix string) func(*population, *couple, *rand.Rand) (string, []int) {
	return func(_ *population, c *couple, _ *rand.Rand) (string, []int) { return prefix + c.id, c.own }
}

var kinds = map[string]kind{
	"timeline.updated":     {overHTTP, onSupplier, "ceremonyTime"},
	"client.message":       {overWebSocket, onSupplier, ""},
	"guest_count.changed":  {overWebSocket, onCouple("couple:updates:"), "guestCount"},
	"setup.changed":        {overHTTP, onCouple("couple:updates:"), "setupTime"},
	"capacity.changed":     {byWebhook, onCouple("couple:updates:"), ""},
	"wedding.date_changed": {overHTTP, onCouple("journey:milestone:"), "ceremonyTime"},
	"form.submitted":       {overWebSocket, onCouple("form:response:"), ""},
	editKind:               {way: byPlanner},
}

// payload generates a realistic payload. The same seed produces the same payload.
func payload(name string, c *couple, seed uint64) json.RawMessage {
	names := fmt.Sprintf("Amélie%d & Jonas%[1]d", c.number) // with the same names, all weddings would be possible duplicates
	rng, fields := rand.New(rand.NewPCG(seed, 2)), map[string]any{"coupleId": c.id, "coupleName": names, "venue": "Château de Vaux"}
	switch name {
	case "timeline.updated":
		// All updates of a wedding have the same notes, so that a newer one supersedes an older one. The checker assumes that.
		fields["notes"] = drawText(rand.New(rand.NewPCG(c.number, 2)))
		fields["ceremonyTime"], fields["previousCeremonyTime"], fields["schedule"] = drawTime(rng), drawTime(rng), drawSchedule(rng)
	case "client.message":
		fields["from"], fields["text"] = "Amélie", drawText(rng)
	case "guest_count.changed":
		fields["guestCount"], fields["previousGuestCount"], fields["notes"] = 40+rng.IntN(160), 40+rng.IntN(160), drawText(rng)
	case "setup.changed":
		fields["room"], fields["layout"] = "Orangerie", "Twelve round tables of ten, dance floor by the east door"
		fields["setupTime"], fields["notes"] = drawTime(rng), drawText(rng)
	case "capacity.changed":
		fields["capacity"] = 60 + rng.IntN(120)
	case "wedding.date_changed":
		fields["ceremonyTime"], fields["previousCeremonyTime"], fields["notes"] = drawTime(rng), drawTime(rng), drawText(rng)
	case "form.submitted":
		fields["form"], fields["answers"] = "Menu and allergies", map[string]any{"vegetarian": rng.IntN(12), "allergies": drawText(rng)}
	}
	text, _ := json.Marshal(fields) // maps of strings and numbers always encode
	return text
}

// drawTime returns a time in next year's June, because an update cannot move a wedding into the past.
func drawTime(rng *rand.Rand) string {
	return time.Date(time.Now().Year()+1, time.June, 1+rng.IntN(28), 11+rng.IntN(7), 15*rng.IntN(4), 0, 0, time.FixedZone("", 7200)).Format(time.RFC3339)
}

// drawText returns free text of realistic length: usually a line, occasionally a page.
func drawText(rng *rand.Rand) string {
	words := strings.Fields("Grandmother Odile needs step-free access; the drone stays down before five. Peonies, olive branches & no " +
		"lilies. Könnten wir das Gruppenfoto vor dem Sekt machen? La pièce montée arrive à 17 h par l'entrée de service. " +
		"Rain plan: Orangerie, doors open on the west side. 💐")
	length := int(min(8000, math.Exp(5+rng.NormFloat64())))
	var b strings.Builder
	for at := rng.IntN(len(words)); b.Len() < length; at++ {
		b.WriteString(words[at%len(words)] + " ")
	}
	return strings.TrimSpace(b.String())
}

func drawSchedule(rng *rand.Rand) (schedule []map[string]string) {
	titles := []string{"First look in the garden", "Ceremony", "Champagne & group photos", "Dinner", "First dance"}
	for i := range 3 + rng.IntN(10) {
		schedule = append(schedule, map[string]string{"time": fmt.Sprintf("%02d:%02d", 10+i, 5*rng.IntN(12)), "title": titles[i%len(titles)]})
	}
	return schedule
}

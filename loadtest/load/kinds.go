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
)

// kind describes an event type: its transport, channel and payload.
type kind struct {
	way     way
	channel func(p *population, c *couple, rng *rand.Rand) (name string, own []int)
	payload func(t *payloadBuilder)
}

func onSupplier(p *population, c *couple, rng *rand.Rand) (string, []int) {
	s := &p.suppliers[c.suppliers[rng.IntN(len(c.suppliers))]]
	return "supplier:dashboard:" + s.id, s.integrations
}

func onCouple(prefix string) func(*population, *couple, *rand.Rand) (string, []int) {
	return func(_ *population, c *couple, _ *rand.Rand) (string, []int) { return prefix + c.id, c.own }
}

func kinds() map[string]kind {
	return map[string]kind{
		"timeline.updated":     {overHTTP, onSupplier, (*payloadBuilder).timeline},
		"client.message":       {overWebSocket, onSupplier, (*payloadBuilder).message},
		"guest_count.changed":  {overWebSocket, onCouple("couple:updates:"), (*payloadBuilder).guests},
		"setup.changed":        {overHTTP, onCouple("couple:updates:"), (*payloadBuilder).setup},
		"capacity.changed":     {byWebhook, onCouple("couple:updates:"), (*payloadBuilder).capacity},
		"wedding.date_changed": {overHTTP, onCouple("journey:milestone:"), (*payloadBuilder).date},
		"form.submitted":       {overWebSocket, onCouple("form:response:"), (*payloadBuilder).form},
	}
}

// payloadBuilder fills a payload with realistic content.
type payloadBuilder struct {
	rng    *rand.Rand
	fields map[string]any
}

// payload generates an event's payload. The same seed produces the same payload.
func payload(name string, c *couple, seed uint64) json.RawMessage {
	t := &payloadBuilder{rand.New(rand.NewPCG(seed, 2)), map[string]any{"coupleId": c.id, "coupleName": "Amélie & Jonas", "venue": "Château de Vaux"}}
	kinds()[name].payload(t)
	if name == "timeline.updated" {
		// All updates of a wedding have the same notes, so that a newer one supersedes an older one. Otherwise suppliers
		// would get corrections, which the ledger cannot match to an integration.
		t.rng = rand.New(rand.NewPCG(c.number, 2))
		t.fields["notes"] = t.text()
	}
	text, _ := json.Marshal(t.fields) // maps of strings and numbers always encode
	return text
}

func (t *payloadBuilder) clock() string {
	return time.Date(2027, time.June, 1+t.rng.IntN(28), 11+t.rng.IntN(7), 15*t.rng.IntN(4), 0, 0, time.FixedZone("", 7200)).Format(time.RFC3339)
}

// text returns free text of realistic length: usually a line, occasionally a page.
func (t *payloadBuilder) text() string {
	words := strings.Fields("Grandmother Odile needs step-free access; the drone stays down before five. Peonies, olive branches & no " +
		"lilies. Könnten wir das Gruppenfoto vor dem Sekt machen? La pièce montée arrive à 17 h par l'entrée de service. " +
		"Rain plan: Orangerie, doors open on the west side. 💐")
	length := int(min(8000, math.Exp(5+t.rng.NormFloat64())))
	var b strings.Builder
	for at := t.rng.IntN(len(words)); b.Len() < length; at++ {
		b.WriteString(words[at%len(words)])
		b.WriteByte(' ')
	}
	return strings.TrimSpace(b.String())
}

func (t *payloadBuilder) timeline() {
	t.fields["ceremonyTime"], t.fields["previousCeremonyTime"] = t.clock(), t.clock()
	var schedule []map[string]string
	for i := range 3 + t.rng.IntN(10) {
		schedule = append(schedule, map[string]string{"time": fmt.Sprintf("%02d:%02d", 10+i, 5*t.rng.IntN(12)), "title": []string{"First look in the garden", "Ceremony", "Champagne & group photos", "Dinner", "First dance"}[i%5]})
	}
	t.fields["schedule"] = schedule
}

func (t *payloadBuilder) message() {
	t.fields["from"], t.fields["text"] = "Amélie", t.text()
}

func (t *payloadBuilder) guests() {
	t.fields["guestCount"], t.fields["previousGuestCount"] = 40+t.rng.IntN(160), 40+t.rng.IntN(160)
	t.fields["notes"] = t.text()
}

func (t *payloadBuilder) setup() {
	t.fields["room"], t.fields["layout"] = "Orangerie", "Twelve round tables of ten, dance floor by the east door"
	t.fields["setupTime"], t.fields["notes"] = t.clock(), t.text()
}

func (t *payloadBuilder) capacity() { t.fields["capacity"] = 60 + t.rng.IntN(120) }

func (t *payloadBuilder) date() {
	t.fields["ceremonyTime"], t.fields["previousCeremonyTime"], t.fields["notes"] = t.clock(), t.clock(), t.text()
}

func (t *payloadBuilder) form() {
	t.fields["form"], t.fields["answers"] = "Menu and allergies", map[string]any{"vegetarian": t.rng.IntN(12), "allergies": t.text()}
}

package node_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

// collidingIDs is so short that weddings, couples and suppliers share IDs.
var collidingIDs = []string{"7", "9", "W1", "miller", "rosa"}

// party is a supplier or a couple, with a key and a system whose mapping matches the channels of all others too.
type party struct {
	id       string
	client   agency
	system   *ledger
	receipts []string // of the notes that the system must get
}

// marriage is what the test knows about one wedding.
type marriage struct {
	id       string
	couple   *party
	supplier *party
	mark     string // only this wedding's data has it
	guests   int
	notes    int
	erased   bool
}

// collisions plays random requests on a node with colliding IDs.
type collisions struct {
	agency
	dice     *rand.Rand
	parties  []*party
	weddings []*marriage
	prose    string // has every ID, and is in every wedding
	step     int
}

func TestCollidingIDsKeepOwnersApart(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			c := openCollisions(t, seed)
			requests := []func(*marriage){c.noteToCouple, c.noteToSupplier, c.publishUpdate, c.patch, c.trespass}
			for _, doomed := range c.weddings[:2] {
				for range 15 {
					c.step++
					drawFrom(c.dice, requests)(c.someWedding())
					c.checkWeddings()
				}
				c.checkExports()
				c.erase(doomed)
				c.checkWeddings()
			}
			c.checkExports()
			c.checkSystems()
		})
	}
}

func drawFrom[T any](dice *rand.Rand, all []T) T { return all[dice.IntN(len(all))] }

func openCollisions(t *testing.T, seed uint64) *collisions {
	t.Helper()
	c := &collisions{agency: openAgency(t), dice: rand.New(rand.NewPCG(seed, 0)), prose: "Gate " + strings.Join(collidingIDs, " or ")}
	weddingIDs, coupleIDs, supplierIDs := c.shuffledIDs(), c.shuffledIDs(), c.shuffledIDs()
	suppliers := []*party{c.addParty("supplier", supplierIDs[0]), c.addParty("supplier", supplierIDs[1])}
	for i := range 4 {
		w := &marriage{id: weddingIDs[i], couple: c.addParty("couple", coupleIDs[i]), supplier: suppliers[i%2], guests: 10}
		w.mark = fmt.Sprintf("Pair%c", 'A'+i)
		t.Logf("%s is wedding %s of couple %s, with supplier %s", w.mark, w.id, w.couple.id, w.supplier.id)
		c.emit("couple:updates:"+w.couple.id, "timeline.updated", 0,
			`%s,"coupleName":%q,"ceremonyTime":%q,"guestCount":10,"venue":"Barn","venueAddress":%q,"schedule":[{"time":"16:00","title":%[4]q}]`,
			w.names(), w.mark, c.day(40+i), c.prose)
		c.emit("supplier:dashboard:"+w.supplier.id, "booking.confirmed", 0, "%s", w.names())
		c.weddings = append(c.weddings, w)
	}
	return c
}

func (c *collisions) shuffledIDs() []string {
	ids := slices.Clone(collidingIDs)
	c.dice.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids
}

func (c *collisions) addParty(kind, id string) *party {
	channel := map[string]string{"couple": "couple:updates:", "supplier": "supplier:dashboard:"}[kind] + id
	p := &party{id: id}
	p.client = c.withKey("weddings:read weddings:write channels:publish", fmt.Sprintf(`,"owner":{"%sId":%q},"channels":[%q]`, kind, id, channel))
	p.system = c.ownedLedger(fmt.Sprint("system", len(c.parties)), kind+":**", map[string]string{kind + "Id": id})
	p.system.setOpen()
	c.parties = append(c.parties, p)
	return p
}

// names returns the payload's fields that name the wedding.
func (w *marriage) names() string {
	return fmt.Sprintf(`"weddingId":%q,"coupleId":%q`, w.id, w.couple.id)
}

func (c *collisions) someWedding() *marriage {
	return drawFrom(c.dice, slices.DeleteFunc(slices.Clone(c.weddings), func(w *marriage) bool { return w.erased }))
}

// someName returns one of a wedding's unambiguous names.
func (c *collisions) someName(w *marriage) string {
	return drawFrom(c.dice, []string{"wedding:" + w.id, "couple:" + w.couple.id})
}

func (c *collisions) someChannel(w *marriage) string {
	return fmt.Sprintf(drawFrom(c.dice, []string{"couple:updates:%s", "couple:v2:updates:%s", "couple:%s:chat", "couple:chat:%s"}), w.couple.id)
}

func (c *collisions) noteToCouple(w *marriage) {
	c.note(w, w.couple, c.someChannel(w), drawFrom(c.dice, []string{"", "," + w.names()}))
}

func (c *collisions) noteToSupplier(w *marriage) {
	channel := drawFrom(c.dice, []string{"supplier:dashboard:%s", "supplier:%s:invoices", "supplier:dashboard:%s:7"})
	c.note(w, w.supplier, fmt.Sprintf(channel, w.supplier.id), ","+w.names())
}

func (c *collisions) note(w *marriage, to *party, channel, fields string) {
	receipt := fmt.Sprint(w.mark, "-note-", c.step)
	c.t.Logf("%s on %s%s", receipt, channel, fields)
	c.emit(channel, "note.added", 0, `"receipt":%q,"text":%q%s`, receipt, c.prose, fields)
	to.receipts = append(to.receipts, receipt)
	w.notes++
}

func (c *collisions) publishUpdate(w *marriage) {
	channel := c.someChannel(w)
	w.guests = 100 + c.step
	c.t.Logf("%d guests on %s", w.guests, channel)
	c.emit(channel, "guest_count.changed", 0, `"guestCount":%d`, w.guests)
}

// patch changes a wedding by any of its names. A bare ID that could mean another wedding must be refused.
func (c *collisions) patch(w *marriage) {
	name := drawFrom(c.dice, []string{c.someName(w), w.id, w.couple.id})
	others := slices.DeleteFunc(slices.Clone(c.weddings), func(other *marriage) bool {
		return other == w || other.id != name && other.couple.id != name
	})
	status, text := c.try("PATCH /api/weddings/"+name, `{"guestCount":%d}`, 100+c.step)
	c.t.Logf("%d guests for %s: %d", 100+c.step, name, status)
	switch refused := status >= http.StatusBadRequest; {
	case refused && len(others) > 0:
		c.wantTexts("the refusal", text, "wedding:"+name, "couple:"+name)
	case refused, len(others) > 0 && !others[0].erased:
		c.t.Errorf("PATCH of %s, which has %d other meanings: %d %.300s", name, len(others), status, text)
	default:
		w.guests = 100 + c.step
	}
}

// trespass lets every party read a wedding by each of its names, and lets strangers try to change it.
func (c *collisions) trespass(w *marriage) {
	for _, p := range c.parties {
		name, belongs := c.someName(w), p == w.couple || p == w.supplier
		if status, text := p.client.try("GET /api/weddings/"+name, ""); strings.Contains(text, w.mark) != belongs {
			c.t.Errorf("the key of %s reads %s: %d %.300s", p.id, name, status, text)
		}
		if belongs {
			continue
		}
		for _, path := range []string{"", "/" + w.id, "/" + w.couple.id} {
			_, text := p.client.try("GET /api/weddings"+path, "")
			c.wantTexts("what the key of "+p.id+" reads at weddings"+path, text, "!"+w.mark)
		}
		p.client.try("PATCH /api/weddings/"+name, `{"guestCount":1}`) // checkWeddings sees the effect
	}
}

func (c *collisions) erase(w *marriage) {
	name := c.someName(w)
	c.t.Logf("erasing %s", name)
	c.call("POST /api/weddings/"+name+"/erase", `{}`)
	w.erased = true
	c.wantTexts("the log after the erasure of "+name, c.everythingStored(), "!"+w.mark)
}

// checkWeddings checks that each wedding has its own facts and all of its notes.
func (c *collisions) checkWeddings() {
	c.t.Helper()
	var payloads strings.Builder
	c.must(c.Journal.Eraser.EachEvent(c.t.Context(), func(ev *event.Event) { payloads.Write(ev.Payload) }))
	for _, w := range c.weddings {
		if w.erased {
			continue
		}
		name := c.someName(w)
		c.wantTexts(name, c.get("weddings/"+name).text,
			fmt.Sprintf(`"couple":%q`, w.mark), fmt.Sprintf(`"guestCount":%d,`, w.guests), fmt.Sprintf(`"address":%q`, c.prose))
		c.wantTexts("the schedule of "+name, c.get("weddings/"+name+"/schedule").text, c.prose)
		if got := strings.Count(payloads.String(), w.mark+"-note-"); got != w.notes {
			c.t.Errorf("the log has %d notes of %s, want %d", got, w.mark, w.notes)
		}
	}
	if c.t.Failed() {
		c.t.FailNow()
	}
}

// checkExports checks that each couple's export has all of their notes, and nothing of another wedding.
func (c *collisions) checkExports() {
	c.t.Helper()
	for _, w := range c.weddings {
		if w.erased {
			continue
		}
		name := c.someName(w)
		export := c.get("weddings/" + name + "/data").text
		for _, receipt := range slices.Concat(w.couple.receipts, w.supplier.receipts) {
			if strings.HasPrefix(receipt, w.mark) {
				c.wantTexts("the export of "+name, export, receipt)
			}
		}
		for _, other := range c.weddings {
			if strings.Contains(export, other.mark) != (other == w) {
				c.t.Errorf("the export of %s, which is %s, is wrong about %s: %s", name, w.mark, other.mark, export)
			}
		}
	}
}

func (c *collisions) checkSystems() {
	c.t.Helper()
	for _, p := range c.parties {
		if got, want := p.system.receipts(), strings.Join(slices.Sorted(slices.Values(p.receipts)), " "); got != want {
			c.t.Errorf("the system of %s has %q, want %q", p.id, got, want)
		}
	}
}

package node_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// writeRow carries out one write of the outbox.
func (a agency) writeRow(key, operation, id, fields string, args ...any) {
	a.t.Helper()
	w := mirror.Write{Operation: operation, ID: id}
	a.must(json.Unmarshal(fmt.Appendf(nil, "{"+fields+"}", args...), &w.Fields))
	a.Do(func() {
		refusals, err := a.Mirror(a.t.Context(), mirror.Writes{Wedding: key, List: []mirror.Write{w}})
		a.must(errors.Join(append(refusals, err)...))
	})
	a.flush()
}

// announceCouple publishes a wedding at the Granary on a couple's channel. weddingID may be empty.
func (a agency) announceCouple(coupleID, weddingID, names string) {
	a.t.Helper()
	a.emit("couple:updates:"+coupleID, "timeline.updated", 0, `"coupleId":%q,"weddingId":%q,"coupleName":%q,"venue":"Granary","ceremonyTime":%q`,
		coupleID, weddingID, names, a.day(50))
}

// wantPlaces checks the places of some weddings. An empty one means that there is no such wedding.
func (a agency) wantPlaces(want map[string]string) {
	a.t.Helper()
	for id, place := range want {
		status, text := a.try("GET /api/weddings/"+id, "")
		missing := place == "" && status == http.StatusNotFound
		if !missing && !strings.Contains(text, `"place":"`+place+`"`) {
			a.t.Errorf("%s is not at %q: %s", id, place, text)
		}
	}
}

func TestATablesKeyMeansItsWedding(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		key        string
		weddingIDs []string // in the other couple's events
	}{
		"linked at once":          {"73", []string{"12"}},
		"stored under the couple": {"73", []string{"", "12"}},
		"without a wedding ID":    {"73", []string{""}},
		"text":                    {"k73", []string{"k12"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, own, others := openStudio(t), "wedding:"+c.key, "couple:"+c.key
			for _, id := range c.weddingIDs {
				a.announceCouple(c.key, id, "Imke & Tariq")
			}
			a.writeRow(others, "set_participant", "harp", `"email":"harp@music.test"`)

			a.writeRow(c.key, "set_wedding", "", `"couple":"Yuna & Tariq","place":"Pier","start":%q`, a.day(70))
			a.writeRow(c.key, "set_participant", "cars", `"email":"cars@hire.test"`)
			a.writeRow(c.key, "set_wedding", "", `"place":"Lighthouse"`)
			a.awaitMail("cars@hire.test", "Lighthouse")
			a.wantPlaces(map[string]string{own: "Lighthouse", others: "Granary"})
			for range 2 {
				a.writeRow(c.key, "remove_wedding", "", "")
				a.wantPlaces(map[string]string{own: "", others: "Granary"})
			}
			if n := len(a.mailsTo("harp@music.test")); n != 1 {
				t.Errorf("the other wedding's supplier got %d mails, want only her introduction", n)
			}
			if strings.Contains(strings.Join(a.mailsTo("cars@hire.test"), ""), "Imke") {
				t.Error("a supplier got the other wedding's details")
			}
			if n := len(a.events("couple:updates:" + c.key)); n != len(c.weddingIDs) {
				t.Errorf("the other couple's channel has %d events, want only their own", n)
			}

			a.writeRow(c.key, "set_wedding", "", `"place":"Pier"`)
			a.writeRow(others, "remove_wedding", "", "")
			a.wantPlaces(map[string]string{own: "Pier", others: ""})
		})
	}
}

func TestATableMayShareItsKeysWithCouples(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.announceCouple("31", "", "Imke & Tariq")
	a.writeRow("31", "set_wedding", "", `"couple":"Tariq Aziz and Imke","place":"Pier"`)
	a.writeRow("32", "set_participant", "cars", "")
	a.announceCouple("32", "", "Yuna & Pavel")
	a.wantPlaces(map[string]string{"couple:31": "Pier", "wedding:32": "Granary"})
}

func TestAColumnsTitleSaysTheKindOfItsIDs(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.announceCouple("73", "12", "Imke & Tariq")
	for _, file := range []string{"Wedding number,Couple,Venue\n73,Yuna & Pavel,Pier\n", "Client ID,Couple,Venue\n73,Imke & Tariq,Vineyard\n12,Oda & Remi,Chapel\n"} {
		report := a.call("POST /api/imports", `{"file":%q,"overwrite":true}`, base64.StdEncoding.EncodeToString([]byte(file))).text
		if !strings.Contains(report, `"dryRun":false,"created":1`) {
			t.Fatal(report)
		}
		a.flush()
	}
	a.wantPlaces(map[string]string{"wedding:73": "Pier", "wedding:12": "Vineyard", "couple:12": "Chapel"})
}

func TestACouplesNumberDoesNotChooseAnotherAgency(t *testing.T) {
	t.Parallel()
	a, _, _ := openAgencies(t)
	for _, id := range []string{"", "12", "13"} {
		a.announceCouple("73", id, "Imke & Tariq")
	}
	a.announceCouple("90", "73", "Yuna & Pavel")
	for id, agency := range map[string]string{"12": "rose", "13": "rose", "73": "lily"} {
		a.call("PUT /api/weddings/wedding:"+id+"/agency", `{"agency":%q}`, agency)
	}
	a.route("planner", event.Target{Integration: "email", Recipients: []string{"desk@product.test"}})
	a.emit("supplier:dashboard:planner", "wedding.cancelled", 0, `"coupleId":"73","weddingId":"13"`)
	for id, want := range map[string]bool{"12": false, "13": true, "wedding:73": false} {
		if status := a.get("weddings/" + id).Status; (status == "cancelled") != want {
			t.Errorf("wedding %s is %s", id, status)
		}
	}
	if export := a.get("agencies/lily/data").text; strings.Contains(export, "Imke") {
		t.Errorf("an agency's export has another's couple: %s", export)
	}
}

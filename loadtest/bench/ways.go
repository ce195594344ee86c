package main

import (
	"fmt"
	"net/http"
	"strings"
	"time"
)

// way is one request with which a product brings a change to all suppliers of a wedding.
type way struct {
	name    string
	request func(weddingChange) (method, path, body string)
	booked  bool // the request names no supplier, so the product adds the participants first
}

const (
	patchWay  = "patch"
	coupleWay = "couple"
)

var ways = []way{
	{"suppliers", weddingChange.onSuppliersChannels, false},
	{patchWay, weddingChange.asPatch, true},
	{coupleWay, weddingChange.onCouplesChannel, true},
}

// weddingChange moves a wedding's ceremony, with a note.
type weddingChange struct {
	wedding   string
	suppliers []string
	version   int
	start     time.Time
}

func (c weddingChange) onSuppliersChannels() (method, path, body string) {
	channels := `"supplier:dashboard:` + strings.Join(c.suppliers, `","supplier:dashboard:`) + `"`
	return http.MethodPost, "/api/events", `{"channels":[` + channels + "]," + c.eventFields() + "}"
}

func (c weddingChange) asPatch() (method, path, body string) {
	return http.MethodPatch, "/api/weddings/" + c.wedding, fmt.Sprintf(`{"start":%q,"note":%q}`, c.start.Format(time.RFC3339), c.note())
}

func (c weddingChange) onCouplesChannel() (method, path, body string) {
	return http.MethodPost, "/api/channels/couple:updates:" + c.wedding + "/publish", "{" + c.eventFields() + "}"
}

func (c weddingChange) eventFields() string {
	return fmt.Sprintf(`"id":"%s-%d","type":"timeline.updated","payload":{"coupleId":%[1]q,"coupleName":%[3]q,`+
		`"venue":"Château de Vaux, Orangerie","ceremonyTime":%q,"guestCount":140,"timeZone":"Europe/Paris","notes":%q}`,
		c.wedding, c.version, c.couple(), c.start.Format(time.RFC3339), c.note())
}

func (c weddingChange) couple() string { return "Amélie & Jonas " + c.wedding }

// note differs for each change, so that a node cannot leave it out as a repeat.
func (c weddingChange) note() string { return fmt.Sprintf("%s (%d)", notes, c.version) }

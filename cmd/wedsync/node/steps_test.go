package node_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
)

// operation is a request that may write to the log more than once. For the notation, see trial.send and trial.state.
type operation struct {
	name    string
	setup   []string
	request string
	want    string
	refused []string // requests that must change nothing
	rivals  []rival  // besides a copy of the request
	repairs bool     // a cut request is completed without a repeat
	mailed  bool     // the supplier s# has all the mailboxes in the state
	spared  string   // a mailbox that the introduction must not reach
}

// rival is a request that another node receives at the same moment.
type rival struct {
	request string
	alone   string   // the state if only the rival succeeds
	both    []string // the possible states if both succeed
}

const (
	stepWedding = `PATCH /api/weddings/w# {"couple":"Ines & Olu #","start":"$dayT15:00:00Z","place":"Orangery"}`
	stepContact = `POST /api/contacts {"owner":{"supplierId":"s#"},"name":"Maeve","addresses":[{"address":"old#@harp.test"}]}`
	stepJoin    = `PUT /api/weddings/w#/participants/s# {"name":"Maeve","email":"old#@harp.test"}`
	stepSignIn  = `POST /admin/sign-in key=$key`

	fourAddresses = `[{"address":"a#@harp.test"},{"address":"b#@harp.test"},{"address":"c#@harp.test"},{"address":"d#@harp.test"}]`
	fullContact   = `POST /api/contacts {"owner":{"supplierId":"f#"},"addresses":[{"address":"+447700900101"},{"address":"+447700900102"},{"address":"+447700900103"}]}`

	atOld    = "contact Maeve old#@harp.test; route old#@harp.test"
	atNew    = "contact Maeve new#@harp.test; route new#@harp.test"
	atRival  = "contact Maeve rival#@harp.test; route rival#@harp.test"
	orangery = "wedding w# Orangery planned"
)

func contactOperations() []operation {
	const toRival = `PATCH /api/contacts/$contact {"addresses":[{"address":"rival#@harp.test"}]}`
	return []operation{{
		name: "create contact", request: stepContact, want: atOld, mailed: true,
		refused: []string{`POST /api/contacts {"owner":{"supplierId":"s#"},"addresses":` + fourAddresses + `}`},
		rivals:  []rival{{request: `POST /api/contacts {"owner":{"supplierId":"s#"},"name":"Maeve","addresses":[{"address":"rival#@harp.test"}]}`, alone: atRival}},
	}, {
		name: "change contact", setup: []string{stepContact}, mailed: true,
		request: `PATCH /api/contacts/$contact {"addresses":[{"address":"new#@harp.test"}]}`, want: atNew,
		refused: []string{`PATCH /api/contacts/$contact {"name":"M","addresses":` + fourAddresses + `}`, toRival + ` | If-Match: "1"`},
		rivals:  []rival{{request: toRival, both: []string{atNew, atRival}}, {request: `DELETE /api/contacts/$contact`, both: []string{""}}},
	}, {
		name: "delete contact", setup: []string{stepContact}, repairs: true, mailed: true,
		request: `DELETE /api/contacts/$contact | If-Match: "$revision"`,
		refused: []string{`DELETE /api/contacts/$contact | If-Match: "1"`, `DELETE /api/contacts/$contact | If-Match: yesterday`},
		rivals:  []rival{{request: toRival, alone: atRival}},
	}, {
		name: "erase person", setup: []string{stepContact}, mailed: true,
		request: `POST /api/people/erase {"person":"old#@harp.test"}`,
	}}
}

func participantOperations() []operation {
	const (
		readdressed = atNew + "; w# has Maeve new#@harp.test with revoked links; " + orangery
		replaced    = "contact Idris idris#@oud.test; contact Maeve old#@harp.test; route idris#@oud.test; route old#@harp.test; w# has Idris idris#@oud.test; " + orangery
		overLimit   = `PUT /api/weddings/w#/participants/s# {"owner":{"supplierId":"f#"},"email":"more#@harp.test"}`
	)
	channels := []string{"supplier:dashboard:s#"}
	for i := range 100 { // the contact accepts them, but the wedding does not
		channels = append(channels, fmt.Sprint("stage:", i))
	}
	manyChannels := `PUT /api/weddings/w#/participants/s# {"email":"old#@harp.test","channels":["` + strings.Join(channels, `","`) + `"]}`
	joined := []string{stepWedding, stepJoin, stepDelivered}
	return []operation{{
		name: "add participant", setup: []string{stepWedding, fullContact}, mailed: true,
		request: stepJoin, want: atOld + "; w# has Maeve old#@harp.test; " + orangery,
		refused: []string{overLimit, manyChannels, `PUT /api/weddings/w#/participants/s# {"email":"old#@harp.test","mobile":"12"}`},
	}, {
		name: "add participant at a new address", setup: []string{stepWedding, stepContact}, mailed: true, spared: "old#@harp.test",
		request: `PUT /api/weddings/w#/participants/s# {"name":"Maeve","email":"new#@harp.test"}`,
		want:    atNew + "; w# has Maeve new#@harp.test; " + orangery,
	}, {
		name: "readdress participant", setup: joined, repairs: true, mailed: true,
		request: `PUT /api/weddings/w#/participants/s# {"name":"Maeve","email":"new#@harp.test"}`, want: readdressed,
		rivals: []rival{{
			request: `PUT /api/weddings/w#/participants/s# {"name":"Maeve","email":"rival#@harp.test"}`,
			both:    []string{readdressed, atRival + "; w# has Maeve rival#@harp.test with revoked links; " + orangery},
		}},
	}, {
		name: "correct address", mailed: true,
		setup:   append(slices.Clone(joined), `PUT /api/weddings/w#/participants/s#?notify=false {"name":"Maeve"}`),
		request: `PUT /api/weddings/w#/recipients/s#/address {"address":"new#@harp.test","previous":"old#@harp.test"}`, want: readdressed,
		refused: []string{`PUT /api/weddings/w#/recipients/s#/address {"address":"new#@harp.test","previous":"other#@harp.test"}`},
	}, {
		name: "replace participant", setup: []string{stepWedding, stepJoin, fullContact},
		request: `PUT /api/weddings/w#/participants/s# {"owner":{"supplierId":"t#"},"name":"Idris","email":"idris#@oud.test"}`, want: replaced,
		refused: []string{overLimit},
	}, {
		name: "add supplier on the page", setup: []string{stepWedding, stepSignIn},
		request: `POST /admin/wedding/w#/add name=Idris#&role=band&email=idris#@oud.test`,
		want:    "contact Idris# idris#@oud.test; route idris#@oud.test; w# has Idris# idris#@oud.test; " + orangery,
	}, {
		name: "remove participant", setup: joined,
		request: `DELETE /api/weddings/w#/participants/s#`, want: atOld + "; " + orangery,
	}}
}

func weddingOperations() []operation {
	const file = "POST /api/imports ID,Couple,Date,Venue,Band,Band phone\nw#,Ines & Olu #,$day,Orangery,Idris#,"
	twice := []string{
		stepWedding, `PATCH /api/weddings/d# {"couple":"Olu and Ines","place":"Barn"}`, `PUT /api/weddings/d#/participants/s# {"name":"Maeve"}`,
	}
	cancelledBySupplier := []string{
		stepWedding, `PUT /api/weddings/w#/participants/s# {"name":"Maeve"}`,
		`POST /api/keys {"name":"k#","scopes":["weddings:write","weddings:read"],"owner":{"supplierId":"s#"},"channels":["supplier:dashboard:{supplierId}"]}`,
		`PATCH /api/weddings/w# {"status":"cancelled"} | Authorization: Bearer $bound`,
	}
	const merge = `POST /api/weddings/w#/merge {"duplicate":"d#"}`
	return []operation{{
		name: "import", request: file + "+43664#",
		want:    "contact Idris# +43664#; route +43664#; w# has Idris# +43664#; " + orangery,
		refused: []string{file + "+43664#\nd#,Bo & Li,the 45th,Barn,,"},
	}, {
		name: "import a new number", setup: []string{file + "+43664#", stepDelivered}, request: file + "+43676#",
		want: "contact Idris# +43676#; route +43676#; w# has Idris# +43676# with revoked links; " + orangery,
	}, {
		name: "merge", setup: twice, request: merge, want: "w# has Maeve; " + orangery,
		refused: []string{`POST /api/weddings/w#/merge {"duplicate":"w#"}`},
		rivals:  []rival{{request: `POST /api/weddings/d#/merge {"duplicate":"w#"}`, alone: "d# has Maeve; wedding d# Barn planned"}},
	}, {
		name: "delete twin", request: `DELETE /api/weddings/d#`, want: "w# has Maeve; " + orangery,
		setup: []string{
			stepWedding, `PATCH /api/weddings/d# {"couple":"Ines & Olu #"}`,
			`PUT /api/weddings/w#/participants/s# {"name":"Maeve"}`, `PUT /api/weddings/d#/participants/s# {}`,
		},
		refused: []string{`DELETE /api/weddings/d#?unlessTwin=true`},
	}, {
		name: "delete wedding", setup: []string{stepWedding, `PUT /api/weddings/w#/participants/s# {}`}, request: `DELETE /api/weddings/w#`,
	}, {
		name: "delete merged wedding", setup: append(slices.Clone(twice), merge), request: `DELETE /api/weddings/w#`,
	}, {
		name: "accept proposal", setup: cancelledBySupplier,
		request: `POST /api/weddings/w#/conflicts/status/accept`, want: "w# has Maeve; wedding w# Orangery cancelled",
		refused: []string{`POST /api/weddings/w#/conflicts/status/accept?value=postponed`},
	}, {
		name: "undo", setup: slices.Concat([]string{`PATCH /api/settings {"movedBy":"anyone"}`}, cancelledBySupplier),
		request: `POST /api/weddings/w#/conflicts/status/undo`, want: "w# has Maeve; " + orangery,
		refused: []string{`POST /api/weddings/w#/conflicts/status/undo?value=postponed`},
	}}
}

func accessOperations() []operation {
	const (
		invite = `POST /api/people {"email":"pia#@office.test","name":"Pia#","role":"planner","owner":{"agencyId":"a#"},"quiet":true}`
		found  = `PATCH /api/agencies/a# {"name":"Aster#"}`
	)
	return []operation{{
		name: "create agency", request: found, want: "agencies Aster#",
		refused: []string{`PATCH /api/agencies/a# {"name":"Aster#","timeZone":"Mars"}`},
	}, {
		name: "invite person", setup: []string{found}, request: invite, want: "agencies Aster#; people Pia#",
		refused: []string{`POST /api/people {"email":"pia#","name":"Pia#","role":"planner"}`},
	}, {
		name: "remove person", setup: []string{found, invite}, request: `DELETE /api/people/$person`, want: "agencies Aster#",
	}, {
		name: "erase agency", request: `POST /api/agencies/a#/erase {}`,
		setup: []string{
			found, invite, `POST /api/keys {"name":"k#","scopes":["contacts:write"],"owner":{"agencyId":"a#"}}`,
			stepContact + ` | Authorization: Bearer $bound`, stepWedding, `PUT /api/weddings/w#/agency {"agency":"a#"}`,
		},
	}}
}

func portalOperations() []operation {
	const (
		confirm   = `POST /portal/notify/confirm code=$code`
		confirmed = "contact old#@harp.test; route old#@harp.test wedding.cancelled"
	)
	asked := []string{
		`POST /api/portal-links {"owner":{"supplierId":"s#"}}`, `POST /portal/enter link=$link`,
		`POST /portal/notify account=email&address=old#@harp.test&type=wedding.cancelled`,
	}
	subscribed := append(slices.Clone(asked), confirm)
	return []operation{{
		name: "confirm address", setup: asked, request: confirm, want: confirmed, mailed: true,
		refused: []string{`POST /portal/notify/confirm code=guess`},
	}, {
		name: "change preferences", setup: subscribed, mailed: true,
		request: `POST /portal/notify/$address type=wedding.cancelled&type=timeline.updated&zone=Europe/Dublin`, want: confirmed + " timeline.updated",
		refused: []string{`POST /portal/notify/$address type=timeline.updated&zone=Mars`},
		rivals:  []rival{{request: `POST /portal/notify/$address/delete`, both: []string{""}}},
	}, {
		name: "remove address", setup: subscribed, request: `POST /portal/notify/$address/delete`, mailed: true,
	}, {
		name: "link with other channels", setup: subscribed, want: confirmed + " from the archive",
		request: `POST /api/portal-links {"owner":{"supplierId":"s#"},"channels":["supplier:archive:{supplierId}"]}`,
	}}
}

// The steps of an operation are the writes that reach the log, so the table needs no change when an operation gains one.
func TestClusterOperationsSurviveCutsAndRaces(t *testing.T) {
	t.Parallel()
	for name, operations := range map[string][]operation{
		"contacts":     slices.Concat(contactOperations(), portalOperations()),
		"participants": participantOperations(),
		"weddings":     slices.Concat(weddingOperations(), accessOperations()),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			startTwoNodes(t).checkInTurn(t, operations)
		})
	}
}

// checkInTurn checks one operation at a time, because they share the fuse.
func (c *twoNodes) checkInTurn(t *testing.T, operations []operation) {
	t.Helper()
	for _, op := range operations {
		t.Run(op.name, func(t *testing.T) {
			op.refuse(t, c)
			op.cutEverywhere(t, c, op.repeat)
			if op.repairs {
				op.cutEverywhere(t, c, func(r *trial, before, when string) string { return r.await(when, before, op.want) })
			}
			op.race(t, c, rival{request: op.request, alone: op.want, both: []string{op.want}})
			for _, other := range op.rivals {
				op.race(t, c, other)
			}
		})
	}
}

func (op *operation) refuse(t *testing.T, c *twoNodes) {
	t.Helper()
	r := c.newTrial(t, op.setup)
	before := r.state()
	for _, request := range op.refused {
		status, response := r.send(1, request)
		if after := r.state(); after != before || status >= http.StatusInternalServerError {
			t.Errorf("%s: %d %.300s\nbefore: %s\nafter:  %s", request, status, response, before, after)
		}
	}
}

// cutEverywhere fails the operation's first write, then its second, and so on. finish returns the final state.
func (op *operation) cutEverywhere(t *testing.T, c *twoNodes, finish func(r *trial, before, when string) string) {
	t.Helper()
	for writes := 0; ; writes++ {
		r := c.newTrial(t, op.setup)
		before, status, response := r.state(), 0, ""
		failed := c.fuse.during(writes, func() { status, response = r.send(1, op.request) })
		when := fmt.Sprintf("after %d writes, a cut at %q and the response %d %.300s", writes, failed, status, response)
		state := op.want
		if failed == "" || status < http.StatusMultipleChoices { // the caller has no reason to repeat it
			r.await(when, op.want)
		} else {
			state = finish(r, before, when)
		}
		op.checkEffects(r, state)
		if failed == "" {
			t.Logf("cut at each of %d writes", writes)
			if writes == 0 {
				t.Error("the fuse has seen no write")
			}
			return
		}
	}
}

// repeat sends the request to the other node, which may respond that there is nothing left to do.
func (op *operation) repeat(r *trial, _, when string) string {
	status, response := r.send(0, op.request)
	return r.await(fmt.Sprintf("%s, and a repeat with %d %.300s", when, status, response), op.want)
}

func (op *operation) race(t *testing.T, c *twoNodes, other rival) {
	t.Helper()
	for first := range c.nodes {
		r := c.newTrial(t, op.setup)
		before := r.state()
		var own, theirs int
		var sent sync.WaitGroup
		sent.Go(func() { own, _ = r.send(first, op.request) })
		sent.Go(func() { theirs, _ = r.send(1-first, other.request) })
		sent.Wait()
		states := map[[2]bool][]string{
			{true, true}: other.both, {true, false}: {op.want}, {false, true}: {other.alone}, {false, false}: {before},
		}[[2]bool{own < http.StatusMultipleChoices, theirs < http.StatusMultipleChoices}]
		state := r.await(fmt.Sprintf("after %d, and %d for the rival %s", own, theirs, other.request), states...)
		op.checkEffects(r, state)
	}
}

func (op *operation) checkEffects(r *trial, state string) {
	if op.mailed {
		r.checkMail(state)
	}
	if op.spared != "" {
		r.awaitIntroduction()
		if len(r.mails(strings.ReplaceAll(op.spared, "#", r.number))) > 0 {
			r.t.Errorf("%s got a mail", op.spared)
		}
	}
}

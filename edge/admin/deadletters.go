package admin

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

const deadPath = "/admin/dead-letters"

// deadURL returns the URL of a dead letter's page, followed by the suffix below.
func deadURL(seq uint64, below string) string {
	return deadPath + "/" + strconv.FormatUint(seq, 10) + below
}

func (a *Admin) routeDead(s *site) {
	s.page(page{path: deadPath, name: "Failed deliveries", icon: "dead", group: integrationsGroup, scope: access.DeadRead, show: a.deadLetters})
	s.page(page{path: deadPath + "/{seq}", under: deadPath, scope: access.DeadRead, show: about(seqOf, a.deadLetter)})
	s.act(deadPath+"/{seq}/replay", about(seqOf, func(v *visit, seq uint64) (templ.Component, error) {
		one, err := v.Replay(v.Context(), seq)
		return letterReplayed(v, one), err
	}))
	s.act(deadPath+"/{seq}/discard", about(seqOf, func(v *visit, seq uint64) (templ.Component, error) {
		return letterDiscarded(), v.Discard(v.Context(), seq)
	}))
	s.act(deadPath+"/plan", a.planReplay)
	s.act(deadPath+"/replay", a.replayStep)
	s.act(deadPath+"/end", a.replayEnd)
	s.act(deadPath+"/discard", about(chosenSeqs, a.discardChosen))
}

// deadShown is the number of dead letters per page, and so the most that can be selected.
const deadShown = 50

// deadList is the view model of the list of failed deliveries.
type deadList struct {
	filter  api.DeadFilter
	names   map[string]string // integration names by ID
	couple  coupleFunc
	letters []api.DeadLetter
	after   uint64
	next    uint64
	wrong   string // why the filter is invalid
}

func (a *Admin) deadLetters(v *visit) (screen, error) {
	x := deadList{names: v.titles(), couple: v.couple}
	x.after, _ = strconv.ParseUint(v.query("after"), 10, 64) // on error, start at the beginning
	var err error
	if x.filter, err = v.deadFilterOf(v.URL.Query()); err == nil {
		x.letters, x.next, err = v.DeadLetters(v.Context(), x.filter, x.after, deadShown)
	}
	x.wrong, err = inlineError(err)
	return screen{title: "Failed deliveries", body: deadListBody(v, &x), live: []part{{"letters", deadTable(v, &x)}}}, err
}

// deadFilterOf reads a filter from query parameters or form values.
func (v *visit) deadFilterOf(from url.Values) (api.DeadFilter, error) {
	get := func(name string) string { return strings.TrimSpace(from.Get(name)) }
	integration, err := v.idOf(get("integration"))
	return api.DeadFilter{
		Integration: integration, Vendor: get("vendor"), Reason: get("reason"), Type: get("type"), Channel: get("channel"),
		Since: get("since"), Until: get("until"),
	}, err
}

// deadFields returns a filter as query parameters.
func deadFields(f *api.DeadFilter) map[string]string {
	return map[string]string{
		"integration": f.Integration, "vendor": f.Vendor, "reason": f.Reason, "type": f.Type, "channel": f.Channel, "since": f.Since, "until": f.Until,
	}
}

// url returns the URL of the page that starts after a sequence number.
func (x *deadList) url(after uint64) string {
	q := deadFields(&x.filter)
	if after > 0 {
		q["after"] = strconv.FormatUint(after, 10)
	}
	return address(deadPath, q)
}

// letterView is the view model of one dead letter, with a preview of its replay.
type letterView struct {
	api.DeadLetter
	vendor  string
	name    string // the integration's name
	couple  coupleRef
	preview previewView
	effect  replayEffect
}

func (a *Admin) deadLetter(v *visit, seq uint64) (_ screen, err error) {
	var x letterView
	if x.DeadLetter, err = v.DeadLetter(v.Context(), seq); err != nil {
		return screen{}, err
	}
	d := &x.Letter.Delivery
	x.name, x.couple = nameOrID(v.titles(), d.Integration), v.couple(d.WeddingID, d.Integration)
	x.vendor = vendorName(d.Vendor)
	x.preview = v.previewOf(d.Integration, d.Channel, x.Letter.EventSeq)
	x.effect = v.replayEffectOf(d.Integration, 1)
	return screen{title: d.EventType, body: deadLetterBody(v, &x)}, nil
}

// attempts converts the dead letter's attempts for attemptsTable.
func (x *letterView) attempts() []analytics.AttemptRow {
	return lists.Map(x.Letter.Attempts, func(a event.Attempt) analytics.AttemptRow {
		return analytics.AttemptRow{
			Number: a.Number, StartedAt: a.StartedAt, Duration: a.Duration,
			Status: a.Status, Verdict: a.Verdict, Reason: a.Reason, Detail: a.Detail, Probe: a.Probe,
		}
	})
}

// seqOf reads the dead letter's sequence number from the URL.
func seqOf(v *visit) (uint64, error) {
	seq, err := strconv.ParseUint(v.PathValue("seq"), 10, 64)
	if err != nil {
		return 0, problem.New(problem.DeadLetterUnknown, "%.40q is not a valid failed delivery number", v.PathValue("seq"))
	}
	return seq, nil
}

// previewView is the request that an event would produce now, or the reason why it cannot be shown.
type previewView struct {
	*actors.Preview
	why string
}

// notPreviewed is shown in place of a preview if the key lacks the scopes for it.
const notPreviewed = "Your API key lacks channels:read or integrations:read, which are needed to show the request."

func (v *visit) mayPreview() bool {
	return v.may(access.ChannelsRead) && v.may(access.IntegrationsRead)
}

func (v *visit) previewOf(integration, channel string, seq uint64) previewView {
	if !v.mayPreview() {
		return previewView{why: notPreviewed}
	}
	p, err := v.Preview(v.Context(), integration, channel, seq)
	switch {
	case err != nil:
		return previewView{why: problem.Of(err).Detail}
	case p.Request == nil && p.Mail == nil:
		return previewView{why: "With the current mappings and settings, this event would not be sent: " + p.Detail}
	}
	return previewView{Preview: &p}
}

// discardChosen deletes the selected dead letters. It skips those that are already gone and stops at any other
// error.
func (a *Admin) discardChosen(v *visit, seqs []uint64) (templ.Component, error) {
	discarded := 0
	for _, seq := range seqs {
		if err := v.Discard(v.Context(), seq); err == nil {
			discarded++
		} else if problem.Of(err).Code != problem.DeadLetterUnknown {
			return nil, err
		}
	}
	text := countOf(discarded, "failed delivery discarded.", "failed deliveries discarded.")
	if gone := len(seqs) - discarded; gone > 0 {
		return warning(text + " " + count(gone) + " had already been replayed or discarded."), nil
	}
	return done(text), nil
}

// chosenSeqs reads the sequence numbers of the selected dead letters.
func chosenSeqs(v *visit) ([]uint64, error) {
	var seqs []uint64
	for _, text := range v.PostForm["seq"] {
		seq, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return nil, problem.New(problem.FieldInvalid, "%.40q is not a valid failed delivery number; reload the page", text)
		}
		seqs = append(seqs, seq)
	}
	if len(seqs) == 0 || len(seqs) > deadShown {
		return nil, problem.New(problem.FieldInvalid, "select between 1 and %d deliveries first", deadShown)
	}
	return seqs, nil
}

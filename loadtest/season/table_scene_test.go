package season_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const sceneAgency = "Rose Weddings"

// A scene is one cell of the table. It has its own agency, and a supplier who gets her mail through an admin's mapping.
// She is introduced to a wedding at 19:00, and the message under test is caused at 21:30.
type scene struct {
	*world
	kind     messageKind
	id       string // of the agency, the supplier, her integration and its mapping
	wedding  string
	twin     string   // the wedding's duplicate, if it has one
	booked   []string // all her weddings
	start    time.Time
	mapping  object
	target   object // of the mapping
	causedAt time.Time
	recorded uint64 // the end of the record log at that time
}

func (w *world) newScene(k messageKind) *scene {
	w.advanceTo(at(w.now(), 19, 0))
	s := &scene{world: w, kind: k, id: w.unique("s"), start: at(w.now().Add(4*day), 15, 0)}
	s.setAgency(object{"name": sceneAgency, "replyTo": s.office(), "plannerEmail": s.office()})
	w.call("PUT /api/integrations/"+s.id, object{
		"vendor": "email", "account": mailAccount, "owner": s.her().owner(), "settings": object{"to": s.her().email},
	}).ok()
	s.target = object{"integration": s.id}
	s.mapping = object{"pattern": s.her().channel(), "targets": []object{s.target}}
	s.saveMapping()
	s.wedding = s.book("Okafor", "Old Mill")
	w.advance(time.Minute)
	return s
}

func (s *scene) play(r messageRule) {
	if s.kind.prepare != nil {
		s.kind.prepare(s)
	}
	s.advanceTo(at(s.now(), 21, 30))
	_, last, err := s.nodes[0].Journal.RecordBounds(s.ctx)
	must.Do(err)
	s.causedAt, s.recorded = s.now(), last
	if r.impose != nil {
		r.impose(s)
		s.settle()
	}
	s.kind.cause(s)
	s.advanceTo(s.morning().Add(time.Hour))
	defer s.leave()
	if instead, excepted := s.kind.except[r.name]; excepted {
		instead(s)
	} else {
		r.expect(s)
	}
}

// leave confirms for her, so that later scenes need not wait for her reminders.
func (s *scene) leave() { s.call("POST "+s.path()+"/recipients/ada/confirm", object{}) }

func (s *scene) her() *supplier { return &supplier{id: s.id, email: s.id + "@supplier.test"} }

func (s *scene) office() string { return s.id + "@agency.test" }

func (s *scene) path() string { return "/api/weddings/" + s.wedding }

func (s *scene) setAgency(settings object) { s.call("PATCH /api/agencies/"+s.id, settings).ok() }

func (s *scene) saveMapping() { s.call("PUT /api/mappings/"+s.id, s.mapping).ok() }

// book enters a wedding with her on it, and returns its ID.
func (s *scene) book(couple, place string) string {
	id := s.unique("w")
	path := "/api/weddings/" + id
	s.call("PUT "+path+"/agency", object{"agency": s.id}).ok()
	s.call("PATCH "+path, object{"couple": couple, "start": s.start, "timeZone": berlin.String(), "place": place}).ok()
	s.settle()
	s.call("PUT "+path+"/participants/ada?notify=true", object{"name": "Ada", "role": "florist", "owner": s.her().owner()}).ok()
	s.settle()
	s.booked = append(s.booked, id)
	return id
}

// mails returns what has arrived at an address since a time. A mail about several weddings has a part for each.
func (s *scene) mails(address string, since time.Time) (all [][]message) {
	for _, r := range s.mail.Received() {
		if r.Taken && mailboxOf(r) == address && r.At.After(since) {
			all = append(all, openMail(r))
		}
	}
	return all
}

// caused returns the mails that the scene's cause has led to.
func (s *scene) caused() [][]message {
	if s.kind.toPlanner {
		return filter(s.mails(s.office(), s.causedAt), func(m []message) bool { return strings.Contains(m[0].headline(), "Ada") })
	}
	return s.mails(s.her().email, s.causedAt)
}

// parts returns the message under test, which must have arrived.
func (s *scene) parts() []message {
	all := s.caused()
	s.require(len(all) > 0, "nothing has arrived")
	return all[0]
}

func (s *scene) text() (whole string) {
	for _, part := range s.parts() {
		whole += part.text + "\n"
	}
	return whole
}

// require fails with all mails that the scene has caused, unless a condition holds.
func (s *scene) require(holds bool, format string, args ...any) {
	if holds {
		return
	}
	problem := fmt.Sprintf(format, args...)
	for _, mail := range s.caused() {
		problem += fmt.Sprintf("\n%s  %q", mail[0].at.Format(storyTime), mail[0].text)
	}
	must.Failf("%s", problem)
}

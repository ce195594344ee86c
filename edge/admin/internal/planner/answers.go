package planner

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// routeAnswers adds the planner's actions. Their forms are dialogs outside the live parts, so an update cannot disturb
// what is being typed.
func (h *Handler) routeAnswers(s *site.Router) {
	const row = site.WeddingPath + "{id}/people/{row}"
	s.Part(row+"/confirm", site.About(pathWedding, func(v *site.Visit, x *weddingView) (templ.Component, error) {
		return phoneDialog(v, x, x.person(x.row), participants.PhoneAnswer{}, false), nil
	}))
	s.Act(row+"/confirm", h.confirmByPhone)
	s.Act(row+"/ask", h.askAgain)
	s.Act(row+"/told", func(v *site.Visit) (templ.Component, error) {
		return site.Done("Noted: you have told them."), plainProblem(v.Participants.NoteTold(v.Context(), participants.RowRef{ID: v.PathValue("id"), Row: v.PathValue("row")}))
	})
	s.Act(row+"/read", h.readRemarks)
	s.Act(row+"/read-everywhere", h.readEverywhere)
	s.Act(row+"/yes", answerByReply(false))
	s.Act(row+"/no", answerByReply(true))
	s.Act(row+"/withdraw", h.withdrawDecline)
	s.Part(row+"/record", h.recordForm)
	s.Act(row+"/record", site.ForPlanners(h.linkRecord))
	s.Part(row+"/address", site.About(pathWedding, h.addressForm))
	s.Act(row+"/address", h.correctAddress)
	s.Act(site.WeddingPath+"{id}/late", site.About(pathWedding, h.runLate))
}

// person is the subject of a row's buttons.
type person struct {
	wedding, row, kind string
	name, phone        string
	email, couple      string // for answering a remark
	state              tracking.State
	written            bool // has unread remarks
	resendable         bool // see [resendable]
	removed            bool // has been removed, and may not know it
	misled             bool // a possible duplicate of the wedding has told the supplier not to come
	cancelled          bool // the bookings are cancelled; until the supplier knows, state describes the message
	over               bool // the wedding has taken place
}

func (p *person) url(action string) string {
	return site.WeddingURL(p.wedding) + "/people/" + url.PathEscape(p.row) + "/" + action
}

// element returns an element ID that stays the same across updates, which keeps the focus in place.
func (p *person) element(name string) string {
	return site.ElementID(name, p.wedding, p.kind, cmp.Or(p.row, p.name))
}

// answers reports whether the row describes a person, not a system or a fact. Those who have left have no state.
func (p *person) answers() bool {
	return p.kind == tracking.KindParticipant || p.kind == tracking.KindPerson && p.state != ""
}

// askable reports whether sending the facts again can help.
func (p *person) askable() bool {
	pointless := []tracking.State{tracking.Unreachable, tracking.Declined, tracking.BookingCancelled, tracking.StateConfirmed}
	untold := p.kind == tracking.KindPerson && p.state == tracking.NotNotified && !p.removed
	return p.resendable || untold || p.kind == tracking.KindParticipant && !slices.Contains(pointless, p.state)
}

func (h *Handler) confirmByPhone(v *site.Visit) (templ.Component, error) {
	version, err := strconv.ParseUint(v.PostFormValue("version"), 10, 64)
	if err != nil {
		return nil, site.FormProblem(err)
	}
	comment := strings.TrimSpace(strings.ReplaceAll(v.PostFormValue("comment"), "\r\n", "\n"))
	if utf8.RuneCountInString(comment) > answers.MaxCommentChars {
		return nil, site.WrongField(problem.FieldInvalid, "comment", "shorten the note to "+site.Count(answers.MaxCommentChars)+" characters")
	}
	answer := participants.PhoneAnswer{Comment: comment, Declined: v.PostFormValue("answer") == "declined", Version: &version}
	row, err := v.Participants.Confirm(v.Context(), participants.ConfirmInput{ID: v.PathValue("id"), Row: v.PathValue("row"), Body: &answer})
	switch {
	case err != nil && problem.Of(err).Code == problem.PreconditionFailed:
		x, err := pathWedding(v)
		if err != nil {
			return nil, err
		}
		return phoneDialog(v, x, x.person(x.row), answer, true), nil
	case err != nil:
		return nil, plainProblem(err)
	}
	return site.AsNotice{Component: answerNoted(&row, answer.Declined)}, nil
}

func (h *Handler) askAgain(v *site.Visit) (templ.Component, error) {
	row, err := v.Participants.Ask(v.Context(), participants.RowRef{ID: v.PathValue("id"), Row: v.PathValue("row")})
	if err != nil {
		if _, notPerson := pathWedding(v); notPerson != nil && problem.Of(err).Code == problem.ParticipantUnreachable {
			return nil, problem.New(problem.ParticipantUnreachable, "this system cannot receive the details. Pass them on yourself, and tell your administrator.")
		}
		return nil, plainProblem(err)
	}
	if row.Kind == tracking.KindSystem {
		return site.Done("Sending the details to " + row.Name + " again."), nil
	}
	return site.Done("Asking " + site.PersonName(row.Name, row.ID, row.Kind) + " again."), nil
}

// addressChoice is an address to replace, or a kind of address to add.
type addressChoice struct{ value, label string }

func (h *Handler) addressForm(v *site.Visit, x *weddingView) (templ.Component, error) {
	var failing, others []addressChoice
	for _, m := range x.row.Methods {
		choice := addressChoice{m.Kind + " " + m.Contact, "Replace " + m.Contact + " (" + methodWords(m.Kind) + ")"}
		switch {
		case m.Kind == tracking.KindSystem || m.Contact == "":
		case m.Unreachable != "":
			failing = append(failing, choice)
		default:
			others = append(others, choice)
		}
	}
	for _, kind := range v.Directory.AddressKinds(v.Context()) {
		if !slices.ContainsFunc(x.row.Methods, func(m tracking.Method) bool { return m.Kind == kind }) {
			others = append(others, addressChoice{kind, "Add: " + methodWords(kind)})
		}
	}
	return addressDialog(x.person(x.row), append(failing, others...)), nil
}

func (h *Handler) correctAddress(v *site.Visit) (templ.Component, error) {
	wanted := participants.NewAddress{Address: strings.TrimSpace(v.PostFormValue("address"))}
	wanted.Kind, wanted.Previous, _ = strings.Cut(v.PostFormValue("method"), " ")
	row, err := v.Participants.PutAddress(v.Context(), participants.AddressInput{ID: v.PathValue("id"), Row: v.PathValue("row"), Body: wanted})
	if err == nil {
		return site.AsNotice{Component: site.Done("Address saved. Asking " + site.PersonName(row.Name, row.ID, row.Kind) + " again.")}, nil
	}
	p := problem.Of(plainProblem(err))
	switch {
	case p.Code == problem.ParticipantUnreachable:
		return nil, site.WrongField(p.Code, "address", "this address is known not to work; enter another one")
	case p.Code != problem.FieldInvalid:
		return nil, p
	case len(p.Errors) == 0 && !strings.HasPrefix(p.Detail, "address:"):
		return nil, site.WrongField(p.Code, "address", "this address cannot be changed here; ask your administrator")
	}
	switch reach := contract.ReachByKind(wanted.Kind); reach.Address {
	case event.AddressEmail:
		return nil, site.WrongField(p.Code, "address", "enter one email address, such as name@example.com")
	case event.AddressChannel:
		return nil, site.WrongField(p.Code, "address", "enter one "+reach.Name+" channel")
	}
	return nil, site.WrongField(p.Code, "address", "enter one phone number with its country code, such as +49 171 2345678")
}

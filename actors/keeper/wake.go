package keeper

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// Wake makes a wedding take the steps that are due. The result has the wedding with its unsent notices; see copyForNotices.
type Wake struct {
	Sent uint64 `json:"sent,omitempty"` // the notices up to this number have been sent
	// Undelivered lists the reminders among them that could not be sent.
	Undelivered []messaging.Notice `json:"undelivered,omitempty"`
	OverBudget  []string           `json:"overBudget,omitempty"` // the people who may get no more reminders today
	// Patient lets the wedding do nothing while a change is being delivered. It then stays due. The other fields must be empty.
	Patient bool `json:"patient,omitempty"`
}

func (m *Wake) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	if m.Patient && k.postponeVisit() {
		return Result{Postponed: true}, nil
	}
	verify := k.verifyUnlessSaved
	if m.Sent == 0 && k.hasMessages() { // they may be sent without a write
		verify = k.verify
	}
	if err := verify(ctx); err != nil {
		return Result{}, err
	}
	notified := k.w.Notified
	onlyRecorded := m.Sent > 0 && k.w.OnlyRecording(k.Now()) // the previous Wake has taken every step
	k.w.Queue().Sent(m.Sent)
	if err := k.updateChannels(ctx); err != nil {
		return Result{}, err
	}
	if !onlyRecorded {
		m.takeSteps(k)
	}
	allStored := !k.dirty && k.w.Notified == notified && len(k.w.Secrets) > 0
	onlyRecords := len(k.w.Notices) > 0 && !k.hasMessages()
	if m.Patient && allStored && onlyRecords {
		k.dirty = true // the Wake that follows the recording stores both
	} else {
		k.mustSave = true
	}
	if len(k.w.Notices) == 0 { // otherwise another Wake follows
		k.entry = nil // after a crash, the index may say that the wedding is due although it is not
		return Result{}, nil
	}
	k.ensureSecret()
	saved, err := k.copyForNotices()
	return Result{Wedding: saved}, err
}

// takeSteps adds the updates, reminders and alerts that are due, and sets the timer for the next.
func (m *Wake) takeSteps(k *Keeper) {
	for _, n := range m.Undelivered {
		k.w.Reminder().Undelivered(n.Person, n.To)
	}
	k.w.Staffing().Refresh(k.Now())
	dir := k.Directory()
	for _, person := range m.OverBudget {
		k.w.Reminder().GiveUp(k.w.Bind(dir), person, k.Now())
	}
	k.noteWays(dir)
	again := k.w.BringUpToDate(dir, k.Now())
	again = times.Earlier(again, k.w.Systems().ReadRecords(dir, k.Now()))
	reminders := k.Reminders
	reminders.Enabled = k.Reminds(k.w.Agency)
	k.w.Due = k.w.Reminder().Remind(k.w.Bind(dir), reminders, k.Now())
	k.w.Planned = reminders.Enabled
	k.wakeBy(again)
	k.scheduleChannels()
	if len(k.w.Unrouted) > 0 {
		k.wakeBy(times.Later(k.checkRoutingAt, k.Now().Add(routingCheck)).UTC())
	}
	k.alert()
}

// copyForNotices returns a copy of the wedding, because the Keeper goes on changing it. If there are only questions to record, the
// copy has only what that needs: the identity, the start and the participants.
func (k *Keeper) copyForNotices() (*wedding.Wedding, error) {
	part := *k.w
	if k.w.OnlyRecording(k.Now()) {
		part.Recipients = nil
		part.People = nil
		part.Sheets = nil
		part.History = nil
		part.Facts = map[string]*facts.Fact{}
		for _, name := range []string{facts.Start, facts.Date, facts.TimeZone} {
			if f := k.w.Facts[name]; f != nil {
				part.Facts[name] = f
			}
		}
	}
	data, err := event.Encode(&part)
	if err != nil {
		return nil, err
	}
	copied := new(wedding.Wedding)
	return copied, event.Decode(data, copied)
}

// reschedule makes the wedding due, because its reminders or updates may have changed.
func (k *Keeper) reschedule() {
	k.w.Planned = k.Reminds(k.w.Agency)
	sendsMessages := k.w.Planned || k.w.Filter().KeepsUpToDate()
	if k.w.Private == nil && (sendsMessages && len(k.w.Participants) > 0 || k.w.Messenger().OthersLag()) {
		k.w.Due = time.Unix(1, 0).UTC()
	}
}

// ErrPostponed means that a patient Wake has done nothing.
var ErrPostponed = errors.New("the visit is postponed")

// Wake sends a Wake command to the wedding with a key. It returns the wedding if that has unsent notices, and otherwise nil.
func (s *Service) Wake(ctx context.Context, id string, m Wake) (*wedding.Wedding, error) {
	result, err := s.Do(ctx, id, &m)
	if result.Postponed {
		return nil, ErrPostponed
	}
	if result.Wedding != nil {
		result.Wedding.SetPolicy(s.Policy())
	}
	return result.Wedding, err
}

package wedding

import (
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Earlier releases exported these names, which wedsync itself no longer uses. They have no deprecation notices, because a program
// cannot import the internal packages that replace them.

// Fact holds the claims that matter for one fact.
type Fact = facts.Fact

// Held is a value that was delivered. A schedule is replaced by its hash.
type Held = facts.DeliveredValue

// Announcement is an event that states some facts of a wedding.
type Announcement = facts.Announcement

// Sighting is a retained event that an earlier release has added to a stored wedding.
type Sighting = facts.Sighting

// Sheets is what follows from the run sheet for each person. It is stored, so that a delivery need not derive the schedule.
type Sheets = runsheet.Sheets

// Sheet is one person's part of Sheets.
type Sheet = runsheet.Sheet

// SheetValue is a person's value of the schedule, from a version of the wedding on.
type SheetValue = runsheet.SheetValue

// Need says whether a person is needed at a wedding, or why not.
type Need = brief.Need

// Failure describes a value whose delivery was dead-lettered or skipped.
type Failure = tracking.Failure

// Correction asks for an event to be sent to a recipient again, because an older one has overwritten its values.
type Correction = tracking.Correction

// Said is what the stored wedding keeps of a message that has arrived.
type Said = tracking.SentValues

// Farewell says how far the message about a person's removal has come at one of the person's addresses.
type Farewell = tracking.RemovalStatus

// MaxRemarkChars is the length limit of a remark's text.
const MaxRemarkChars = answers.MaxRemarkChars

// Person holds what somebody has been asked and has answered. A person is a participant's owner, in all of their roles, or else one
// recipient.
type Person = answers.Person

// Chase is the progress of the reminders to one participant. A further change does not restart it, because a series of changes would
// then keep the planner from being told.
type Chase = answers.ReminderProgress

// Pace spaces out a series of messages. The first few are sent immediately. Each later one waits, and everything that arrives
// meanwhile joins it. A series that never ends settles at one message each LongestPaceWait. The zero value has sent nothing.
type Pace = answers.Pace

// CallBefore is how long before a wedding the planner is asked to call, at the latest. It is a day, plus time for the request to arrive.
const CallBefore = messaging.CallBefore

// Turn describes a delivery to a person whose message is about to be written.
type Turn = messaging.PendingMessage

// Letter is what a message to a person says if it is sent now.
type Letter = messaging.MessageContent

// Verdict is the decision about an event that a mapping has routed to a person.
type Verdict = messaging.Verdict

// Update is a message that no event was routed for. It closes the gap between a recipient and the wedding.
type Update = messaging.Update

// Message is the update of a notice, with the wedding's current values.
type Message = messaging.Message

// Step is a stage in the life of a delivery.
type Step = messaging.Step

// Effect is what the sender of a Report must do.
type Effect = messaging.Effect

// Standing is the part of a participant's row that a product mirrors in its own database. It leaves out the progress of deliveries,
// which changes several times with every message.
type Standing = messaging.MirroredState

// StandingChange is the content of a notice of the kind NoticeStanding.
type StandingChange = messaging.MirroredChange

// Impact says whom a change concerns, by the IDs of their rows. A person with several roles is listed under the first.
type Impact = editing.Impact

// PreflightPayload is the payload of the event wedding.preflight.
type PreflightPayload = readiness.PreflightPayload

// PreflightLine is one problem in a PreflightPayload.
type PreflightLine = readiness.PreflightLine

package wedding

import (
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Packages outside actors cannot import the parts of a wedding, so they use these aliases. Code in actors/internal uses the parts'
// own names.

// The names of a wedding's facts.
const (
	FactCouple     = facts.Couple
	FactStart      = facts.Start
	FactDate       = facts.Date // counts only while the start has no time of day
	FactEnd        = facts.End
	FactTimeZone   = facts.TimeZone
	FactPlace      = facts.Place
	FactRoom       = facts.Room
	FactAddress    = facts.Address
	FactGuestCount = facts.GuestCount
	FactCapacity   = facts.Capacity
	FactSchedule   = facts.Schedule
	FactLayout     = facts.Layout
	FactSetupTime  = facts.SetupTime
	FactAdvice     = facts.Advice
	FactStatus     = facts.Status
	// BookingPrefix, followed by a booking's ID, names the fact that holds the booking's status.
	BookingPrefix = facts.BookingPrefix
)

// The statuses of a wedding (Planned, Cancelled) and of a booking (Confirmed, Cancelled).
const (
	Planned   = facts.Planned
	Confirmed = facts.Confirmed
	Cancelled = facts.Cancelled
)

// The facts that make up the run sheet, besides the product's list in FactSchedule.
const (
	// ItemPrefix, followed by an item's ID, names the fact that holds the item as JSON.
	ItemPrefix = facts.ItemPrefix
	// FactDelay says how late the day runs.
	FactDelay = facts.Delay
)

// Ceremony is the ID of the item that begins at the wedding's start.
const Ceremony = facts.Ceremony

// MaxItems limits the items of a run sheet.
const MaxItems = facts.MaxItems

// Postponed is a status that a change can ask for. It clears the start, and the wedding remains Planned.
const Postponed = facts.Postponed

// SupplierVar is the usual variable of an Owner that is a supplier.
const SupplierVar = facts.SupplierVar

// The kinds of conflicts.
const (
	Overwritten  = facts.Overwritten  // a source replaced the value from another source, or a supplier moved or cancelled the wedding
	Disputed     = facts.Disputed     // a source that does not own the fact proposed another value
	Contradicts  = facts.Contradicts  // a published schedule has another time for the ceremony, or for another source's item
	OverCapacity = facts.OverCapacity // there are more guests than the venue has room for
)

// The kinds of problems.
const (
	ProblemUnreadable = facts.ProblemUnreadable // an event stated a value in an unreadable form, so the fact has kept its value
	ProblemDate       = facts.ProblemDate       // the date was in the past or many years ahead when it was stated
	ProblemLimit      = facts.ProblemLimit      // something was left out, because the wedding has too many
	ProblemMixed      = facts.ProblemMixed      // an earlier release merged the wedding with another
	ProblemUnreviewed = facts.ProblemUnreviewed // the wedding has been restored from a backup and awaits review
	ProblemVacancy    = facts.ProblemVacancy    // a role has lost its only supplier
)

// ErrNotFound means that there is no such wedding or person, or that a token is invalid.
var ErrNotFound = facts.ErrNotFound

// ErrChanged means that an answer or an edit is about an outdated version.
var ErrChanged = facts.ErrChanged

// ErrOver means that a wedding has taken place, so it accepts no more answers.
var ErrOver = facts.ErrOver

// Claim is one source's value for a fact.
type Claim = facts.Claim

// Statement is what one event says about a wedding.
type Statement = facts.Statement

// Owner identifies a supplier or a couple by the variables that own their integrations and keys, such as supplierId=42.
type Owner = facts.Owner

// Changes holds new values for facts, each as it would be in a payload. A status is a JSON string.
type Changes = facts.Changes

// Change is an entry in a wedding's history. A schedule is replaced by its hash, and an item by a description.
type Change = facts.Change

// Conflict is a disagreement about a fact, for the planner to look into.
type Conflict = facts.Conflict

// Problem is something wrong with a wedding's data, for the planner to look into.
type Problem = facts.Problem

// ImportSource is the source of the facts that were taken from the calendars of earlier releases.
const ImportSource = facts.ImportSource

// Participant is a supplier who works on a wedding.
type Participant = team.Participant

// The kinds of warnings.
const (
	WarningOverlap  = runsheet.WarningOverlap  // a participant has overlapping items
	WarningNoFit    = runsheet.WarningNoFit    // the delay has moved an item into a fixed one, or past the wedding's end
	WarningCrossed  = runsheet.WarningCrossed  // the ceremony has moved past an item, or into it
	WarningNight    = runsheet.WarningNight    // an item is in the small hours before the wedding, and is probably meant for those after it
	WarningUnplaced = runsheet.WarningUnplaced // an item follows one that has no start
	WarningNobody   = runsheet.WarningNobody   // all of an item's participants have left
	WarningUnfilled = runsheet.WarningUnfilled // no participant has one of an item's roles
)

// Others stands for the participants of an item whom a supplier may not see.
const Others = runsheet.Others

// Item is an entry of the run sheet, as it is defined. Its start is fixed by Time, or follows another item.
type Item = runsheet.Item

// Delay says how late the day runs.
type Delay = runsheet.Delay

// ScheduleWarning says that something in the run sheet does not fit.
type ScheduleWarning = runsheet.ScheduleWarning

// RunSheet is a wedding's schedule as the API presents it.
type RunSheet = runsheet.RunSheet

// ScheduledItem is an item with its current times.
type ScheduledItem = runsheet.ScheduledItem

// DraftItem is an item of a draft. Unlike a stored item, one that follows another has its time of day in place of an offset.
type DraftItem = runsheet.DraftItem

// The values of a Need.
const (
	Needed        = brief.Needed
	NeedPostponed = brief.NeedPostponed // the wedding has no new date yet
	NeedWithdrawn = brief.NeedWithdrawn // all the person's bookings are cancelled
	NeedCancelled = brief.NeedCancelled
	NeedRemoved   = brief.NeedRemoved // the person is no longer a participant
)

// The kinds of rows.
const (
	KindParticipant = tracking.KindParticipant
	KindPerson      = tracking.KindPerson // a person who gets messages but is not a participant, such as the couple
	KindSystem      = tracking.KindSystem
)

// The values of a State, worst first. Only a person's explicit answer leads to StateConfirmed or Declined.
const (
	Unreachable    = tracking.Unreachable // no mapping reaches the participant, or all their addresses are known to fail
	Declined       = tracking.Declined    // the person cannot make it
	Failed         = tracking.Failed      // a delivery of a current value was dead-lettered
	NotNotified    = tracking.NotNotified // a current value was not routed there, or was skipped
	StatePending   = tracking.StatePending
	Delivered      = tracking.Delivered
	StateConfirmed = tracking.StateConfirmed

	BookingCancelled = tracking.BookingCancelled // the participant is not coming, whatever the participant answers
)

// Cancellation says who has cancelled the last of a supplier's bookings, and when.
type Cancellation = brief.Cancellation

// The values of Cancellation.By that name a person.
const (
	ByPlanner  = brief.ByPlanner
	BySupplier = brief.BySupplier
	ByCouple   = brief.ByCouple
)

// Address identifies a recipient.
type Address = tracking.Address

// Recipient is a person or a system to which a mapping has routed some of the wedding's facts.
type Recipient = tracking.Recipient

// Method is a way to reach a person or a system.
type Method = tracking.Method

// Pending is an event whose delivery to a recipient has not finished.
type Pending = tracking.Pending

// State says how far the current facts have come with a person or a system.
type State = tracking.State

// Two values of Answer.Via.
const (
	ViaPhone    = answers.ViaPhone // the planner has recorded the answer
	ViaCalendar = answers.ViaCalendar
)

// MaxCommentChars is the length limit of an answer's comment.
const MaxCommentChars = answers.MaxCommentChars

// The kinds of remarks.
const (
	RemarkComment    = answers.RemarkComment
	RemarkQuestion   = answers.RemarkQuestion
	RemarkReply      = answers.RemarkReply
	RemarkAutomatic  = answers.RemarkAutomatic
	RemarkMaybe      = answers.RemarkMaybe // it withdraws a yes
	RemarkNoted      = answers.RemarkNoted
	RemarkIncomplete = answers.RemarkIncomplete // see Wedding.Acknowledge
)

// The pace of a series of messages.
const (
	// PaceBurst is the number of messages in a row that are sent immediately.
	PaceBurst = answers.PaceBurst
	// LongestPaceWait is the longest that a message waits. It is also the time after which one message is forgotten.
	LongestPaceWait = answers.LongestPaceWait
)

// Answer is a person's explicit response to a wedding's facts.
type Answer = answers.Answer

// Question is what one person is asked to confirm.
type Question = answers.Question

// Remark is something that a person has written, which the planner must read.
type Remark = answers.Remark

// The kinds of notices.
const (
	NoticeAsked       = messaging.NoticeAsked    // a message with new values has reached a person
	NoticeReminder    = messaging.NoticeReminder // a reminder must be sent
	NoticeCall        = messaging.NoticeCall     // the planner must call a participant
	NoticeAnswered    = messaging.NoticeAnswered
	NoticeRemark      = messaging.NoticeRemark
	NoticeUpdate      = messaging.NoticeUpdate
	NoticeConflict    = messaging.NoticeConflict    // see Wedding.Alert
	NoticeStanding    = messaging.NoticeStanding    // see Wedding.ReportStandings
	NoticeUnreachable = messaging.NoticeUnreachable // news could not be sent to a participant at all
)

// The steps of a delivery.
const (
	StepBegin     = messaging.StepBegin    // skips the delivery if it is superseded
	StepDeclined  = messaging.StepDeclined // a grant was not used; see Recipient.Grant
	StepRefused   = messaging.StepRefused
	StepDelivered = messaging.StepDelivered
	StepFailed    = messaging.StepFailed
)

// ErrUnreachable means that a participant has no working address.
var ErrUnreachable = messaging.ErrUnreachable

// ReasonNoMapping is the Reason of a participant whom no mapping reaches.
const ReasonNoMapping = messaging.ReasonNoMapping

// Notice is something that must be sent or recorded. It is stored with the change that causes it, and removed once it has been sent,
// so a crash can repeat a notice but cannot lose one.
type Notice = messaging.Notice

// Report describes a step in the life of a delivery. It may be repeated.
type Report = messaging.Report

// Reminders says when participants who have not answered are asked again. The zero value turns reminders off.
type Reminders = messaging.Reminders

// Row says which of a wedding's facts a participant, another person or a system has.
type Row = messaging.Row

// RecordLink says which of a system's records is the wedding's.
type RecordLink = messaging.RecordLink

// Draft holds the changes that a wedding's planners have not sent yet. They are not facts, so no recipient learns of them.
type Draft = editing.Draft

// DraftView is a wedding's draft as the API presents it.
type DraftView = editing.DraftView

// DraftConflict is a value that has changed in the wedding since the draft changed it.
type DraftConflict = editing.DraftConflict

// DraftEdit is what a wedding should become.
type DraftEdit = editing.DraftEdit

// ReviewRow is what a change means for one supplier.
type ReviewRow = editing.ReviewRow

// The kinds of findings.
const (
	FindingDeclined     = readiness.FindingDeclined
	FindingUnreachable  = readiness.FindingUnreachable
	FindingFailing      = readiness.FindingFailing     // a delivery has failed, or is pending at an integration that does not send
	FindingStale        = readiness.FindingStale       // a person or a system lacks a current value
	FindingUnconfirmed  = readiness.FindingUnconfirmed // a participant has the current values, but has not answered
	FindingDoubleBooked = readiness.FindingDoubleBooked
	FindingReplied      = readiness.FindingReplied // a person's remark has not been read
	FindingNobody       = readiness.FindingNobody
	FindingSchedule     = readiness.FindingSchedule
	FindingConflict     = readiness.FindingConflict
	FindingMoved        = readiness.FindingMoved   // the wedding is listed under its former date
	FindingRemoved      = readiness.FindingRemoved // a removed supplier may still expect to work
	FindingTwin         = readiness.FindingTwin    // a possible duplicate of the wedding has sent a participant away
	FindingUnreadable   = readiness.FindingUnreadable
	FindingUnlikelyDate = readiness.FindingUnlikelyDate
	FindingLimit        = readiness.FindingLimit
	FindingMixed        = readiness.FindingMixed
	FindingVacancy      = readiness.FindingVacancy
)

// FindingUnreviewed is the kind of finding for a wedding that has been restored from a backup and awaits review.
const FindingUnreviewed = readiness.FindingUnreviewed

// MaxPreflightDays is the furthest that a preflight looks ahead.
const MaxPreflightDays = readiness.MaxPreflightDays

// The kinds of Unheard.
const (
	UnheardNoMailbox  = readiness.UnheardNoMailbox  // the account neither reads a mailbox nor accepts inbound mail by webhook
	UnheardRedirected = readiness.UnheardRedirected // replies go to another address
	UnheardUntested   = readiness.UnheardUntested   // no mail has come back yet
	UnheardRefused    = readiness.UnheardRefused    // the mailbox's server has refused the sign-in
	UnheardUnread     = readiness.UnheardUnread     // the mailbox has not been read lately
)

// Finding is something about an upcoming wedding that needs the planner's attention.
type Finding = readiness.Finding

// Readiness says whether everybody is ready for one wedding.
type Readiness = readiness.Readiness

// PreflightDay sums up the weddings of one local date.
type PreflightDay = readiness.PreflightDay

// Preflight lists what needs attention before the upcoming weddings.
type Preflight = readiness.Preflight

// PreflightSchedule says when the daily wedding.preflight event is published.
type PreflightSchedule = readiness.PreflightSchedule

// Unheard says why replies, calendar answers and bounces may be missing from the weddings.
type Unheard = readiness.Unheard

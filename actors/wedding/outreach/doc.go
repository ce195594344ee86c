// Package outreach decides what a person is told about a wedding, when, and at which address. It has plain values only, with no clock
// and no I/O.
//
// A [Person] is a brief, compared with what each of the person's addresses was told. A delivery has no text while it waits: it is only
// a [PendingMessage] to one address. The rule is consulted at three moments:
//
//	an event is routed    Person.Accepts  does the address need a message?
//	the wedding wakes     Person.Due      does it need one that no event has brought?
//	an attempt begins     Person.Say      what does the message say now, if anything?
//
// A spare pending message is harmless. The first to leave says everything, and the others find nothing to say.
//
// Once the person has been told, [Reminders.Next] decides about reminders and the planner's call. [Deadline] limits how long any
// message may be held.
package outreach

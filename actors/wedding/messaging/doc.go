// Package messaging says who must be told or asked about a wedding.
//
// A delivery to a person has no text until its attempt. The [Messenger] compares the person's brief with what each address has,
// and package outreach decides what follows:
//
//	Messenger.Route            whether a routed event needs a message
//	Messenger.BringUpToDate    which introductions and repairs are due
//	Messenger.Content          what a message says when it is sent
//
// The [Table] shows the same comparison to the planner, and the [Reminder] asks those who have not answered. Whatever must be sent
// waits in the [Queue], which is stored with the change that has caused it.
//
// # Why a person's last message is true
//
// Nothing that waits can become outdated, and only one message at a time is in flight for an address and a wedding. The first to leave
// says everything that the address lacks, so a spare one is skipped. After a timeout or a takeover, the person may have read any value
// since the last known one, and is notified again. Only a person's own items are compared, so other items do not undo a confirmation.
package messaging

// Package messaging says who must be told or asked about a wedding.
//
// A delivery to a person has no text until its attempt. The [Messenger] compares the person's brief with what each address has,
// and package outreach decides what follows:
//
//	Messenger.Route            whether a routed event needs a message
//	Messenger.BringUpToDate    which messages no event has brought
//	Messenger.Content          what a message says when it is sent
//
// The [Table] shows the same comparison to the planner, and the [Reminder] asks those who have not answered. Whatever must be sent
// waits in the [Queue], which is stored with the change that has caused it.
package messaging

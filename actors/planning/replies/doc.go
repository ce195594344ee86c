// Package replies acts on the webhooks that carry no event: a person's reply, a pressed button, a calendar response, a
// bounce, a complaint, or a vendor's request to call a URL.
//
// It finds the weddings and the person that a signal is about. A clear yes or no becomes an answer, and any other text becomes
// a remark for the planner. Bounces, complaints and opt-outs change the suppression list. The package keeps no state, and
// starts goroutines only through Service.Go.
package replies

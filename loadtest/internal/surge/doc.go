// Package surge offers nodes more changes than they can deliver, and measures how they cope. The load profile, the
// benchmark and the chaos fault of that name all use it.
//
// A change moves a wedding's ceremony, and goes to the webhooks of 15 suppliers. It has a note of its own, so no later
// change supersedes it, and a backlog needs as many calls as fresh work. Most weddings are months away. A few are today,
// and have their own suppliers, so that their urgent changes share no lane with the backlog.
//
// A [Generator] serves the webhooks until it is closed. Its methods wait for the goroutines that they start, and fail
// through package must.
package surge

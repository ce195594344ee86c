// Package brief says what each person needs to know about a wedding, whatever has been sent.
//
// A [Snapshot] joins the facts, the team and the run sheet of one version. A [Brief] is one person's part of it. Messages, pages and
// calendars all derive from the brief, so they agree.
package brief

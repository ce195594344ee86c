// Package facts says what is true about a wedding, and who said so.
//
// [Statement.Read] turns an event into a [Statement], and [Set.Merge] adds its values to a [Set]. Each [Fact] keeps its newest
// [Claim], and the newest claim with a different value. Everything else is derived from the claims, such as the end after a move, and
// the conflicts. The facts are therefore the same in any order of arrival, and with any repeats.
//
// [Announce] goes the other way: it turns values into the events that state them.
package facts

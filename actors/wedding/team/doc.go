// Package team says who works on a wedding.
//
// A [Participant] is one supplier in one role. A supplier with two roles is two participants but one person, whom
// [Participant.PersonKey] identifies. A removed participant stays in the [Team], so that a repeated event cannot bring the supplier back.
package team

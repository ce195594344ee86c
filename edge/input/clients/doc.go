// Package clients reads client profiles from the CSV and Excel files that photographers and planners keep. It
// finds the header row and recognizes column titles in several languages. It never guesses: an ambiguous date
// is an error unless the rest of its column or [table.Options] settles the format.
//
// The package starts no goroutine and holds no state.
package clients

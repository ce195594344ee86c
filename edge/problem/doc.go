// Package problem defines the HTTP server's error responses. It has one table of error codes with their
// statuses and titles, and one function that writes an RFC 9457 body.
//
// Codes are part of the API: a code is never renamed and never changes its meaning. The table is served at
// /api/problems, and the type field of each response links to it.
//
// The package starts no goroutine and holds no state.
package problem

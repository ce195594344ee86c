// Package logops has the operations on the log that several services share: it changes values in buckets, finds events and
// records by time or ID, and repeats requests until they succeed.
package logops

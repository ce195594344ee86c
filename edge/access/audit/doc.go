// Package audit writes audit records to the record log in the background, so that webhooks and admin requests
// do not wait for the write. The queue is bounded. A record that does not fit is counted and logged, so it is
// never lost silently.
//
// [New] starts the writer goroutines, and [Log.Close] stops them and waits for them.
package audit

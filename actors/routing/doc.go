// Package routing turns an event into deliveries. It decides which integrations and recipients get the event,
// encodes each body, and explains why others are skipped. It can also do a dry run for one event (Preview) or for
// a changed mapping (Compare). It makes no calls, writes nothing and starts no goroutines.
package routing

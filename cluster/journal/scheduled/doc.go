// Package scheduled stores the deliveries that are not due yet, because of quiet hours or a digest, under
//
//	wait.<shard>.<channel>.<integration>.<recipient>.<kind>.<due, in Unix milliseconds>
//
// until the shard's leaseholder moves them to the work queue. JetStream's message schedules cannot do this, because they are not
// available in a stream that refuses new messages when it is full.
//
// The members of a batch are combined across channels and weddings, so their subjects have a placeholder for the channel.
//
// The package starts no goroutines. NATS starts one for each open Shard.
package scheduled

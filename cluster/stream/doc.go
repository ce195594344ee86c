// Package stream publishes messages to NATS JetStream streams and waits for their acknowledgements.
//
// A Publisher keeps many messages in flight and returns each acknowledgement to its caller. It batches messages
// for replicated streams. A Retrier retries operations that fail during a leader election, and preserves the
// order of pending events. Wrap maps NATS errors to a small set of sentinel errors.
package stream

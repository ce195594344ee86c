// Package natstest provides external logs for tests: a NATS server that a test can stop and restart, a relay in
// front of it that can delay or drop traffic, and a cluster of three nats-server processes.
package natstest

// Package natstest provides an external log for tests: a NATS server that a test can stop and restart, and a
// relay in front of it that can delay or drop traffic.
package natstest

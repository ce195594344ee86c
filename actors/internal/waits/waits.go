// Package waits has the small operations on channels that loops share.
package waits

import "context"

// Await receives from a channel, or returns the error of ctx.
func Await[T any](ctx context.Context, c <-chan T) error {
	select {
	case <-c:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Signal sends on a channel, unless a signal is already waiting there.
func Signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// IsClosed reports whether a channel that carries no values is closed.
func IsClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// Close closes a channel that carries no values, unless it is closed. The calls for one channel must not be concurrent.
func Close(c chan struct{}) {
	if !IsClosed(c) {
		close(c)
	}
}

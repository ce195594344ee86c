package job

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
)

// ErrPanicked is the result of a function that panicked in [Try].
var ErrPanicked = errors.New("the job panicked")

// caught is a recovered panic. The fields are exported for loggers that encode a panic's value as JSON.
type caught struct {
	Text  string
	Stack string // of the goroutine that panicked first
}

// String is what the runtime prints if the panic is raised again and ends the process.
func (c *caught) String() string { return c.Text + "\n\n" + c.Stack }

// catch calls f and returns its panic, or nil.
func catch(f func()) (c *caught) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *caught: // from a Group
			c = reason
		default:
			c = &caught{Text: fmt.Sprint(reason), Stack: string(debug.Stack())}
		}
	}()
	f()
	return nil
}

// reporterKey is the context key of the function that reports a panic of the current job.
type reporterKey struct{}

// Try calls f, and returns an error that wraps [ErrPanicked] if f panics. If ctx belongs to a job, the panic is logged
// and counted like any other, but the job keeps running.
func Try(ctx context.Context, f func() error) (err error) {
	c := catch(func() { err = f() })
	if c == nil {
		return err
	}
	if report, ok := ctx.Value(reporterKey{}).(func(*caught)); ok {
		report(c)
	}
	return fmt.Errorf("%w: %s", ErrPanicked, c.Text)
}

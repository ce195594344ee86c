// Package must lets the load tools stop at the first error, as a test does. It is for steps whose failure ends the whole
// run, so that no caller has anything to decide. Deferred functions still run, and [Catch] returns the error.
package must

import "fmt"

// failure is the panic value that unwinds a goroutine up to Catch.
type failure struct{ error }

// Do fails if err is not nil.
func Do(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// Get returns v, or fails if err is not nil.
func Get[T any](v T, err error) T {
	Do(err)
	return v
}

// Failf fails with a formatted error.
func Failf(format string, args ...any) { Do(fmt.Errorf(format, args...)) }

// Catch calls do, and returns the error with which it has failed, if any. Other panics continue. Each goroutine that
// can fail needs its own Catch.
func Catch(do func()) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case failure:
			err = r.error
		default:
			panic(r)
		}
	}()
	do()
	return nil
}

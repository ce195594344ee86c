// Testreport turns the output of "go test -json" into a progress report. It prints a line for each package, the output
// of each failed test, and a summary with the commands that rerun the failed tests and the parts that this machine lacks.
//
// Usage:
//
//	go test -json ./... | go run ./loadtest/internal/testreport [-target test] [-left FILE]
//
// The exit code is 1 if a test or a package failed, or if no test ran although no part was missing.
package main

import (
	"flag"
	"fmt"
	"os"
	"time"
)

func main() {
	target := flag.String("target", "test", "the make target that reruns a failed test")
	left := flag.String("left", "", `the file in which a successful run lists the tests that it has left to "make verify"`)
	flag.Parse()
	r := newReport(os.Stdout, *target, time.Now)
	if err := r.read(os.Stdin); err != nil {
		fail(err)
	}
	if !r.summarize() {
		os.Exit(1)
	}
	if *left != "" {
		if err := os.WriteFile(*left, []byte(r.later.list()), 0o600); err != nil {
			fail(err)
		}
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "testreport:", err)
	os.Exit(1)
}

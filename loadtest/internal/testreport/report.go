package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"
)

const module = "github.com/wedsync/wedsync/"

// progressInterval is how often the report lists the running packages.
const progressInterval = 30 * time.Second

// testEvent is one line of "go test -json". See "go doc test2json".
type testEvent struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// testPackage is the state of a package whose tests are running.
type testPackage struct {
	output  strings.Builder             // output that belongs to no test
	running map[string]*strings.Builder // the output of each unfinished top-level test, with its subtests
	passed  int
	failed  int
}

// failure is a failed top-level test, or a package that failed outside its tests if test is empty.
type failure struct{ dir, test, output string }

// The summary repeats this much of a failure's output, because CI systems often show only the end of a log.
const (
	excerptLines = 20
	excerptWidth = 240
)

// excerpt returns the first lines of the output, without the JSON lines that nodes have logged.
func (f failure) excerpt() string {
	lines := slices.DeleteFunc(strings.Split(f.output, "\n"), func(line string) bool {
		return strings.TrimSpace(line) == "" || strings.Contains(line, `{"level":`)
	})
	var b strings.Builder
	for _, line := range lines[:min(len(lines), excerptLines)] {
		fmt.Fprintf(&b, "     %.*s\n", excerptWidth, strings.TrimSpace(line))
	}
	return b.String()
}

type report struct {
	mu       sync.Mutex // held while a line is processed or progress is printed
	out      io.Writer
	target   string // the make target that reruns a test
	now      func() time.Time
	start    time.Time
	packages map[string]*testPackage
	passed   int
	skipped  int
	failures []failure
	missing  missingParts
	later    laterTests
}

func newReport(out io.Writer, target string, now func() time.Time) *report {
	return &report{
		out: out, target: target, now: now, start: now(), packages: map[string]*testPackage{},
		missing: missingParts{}, later: laterTests{},
	}
}

// read processes events until the input ends, and prints the progress meanwhile.
func (r *report) read(in io.Reader) error {
	done := make(chan struct{})
	var ticking sync.WaitGroup
	ticking.Go(func() { r.tick(done) })
	defer ticking.Wait()
	defer close(done)
	for lines := bufio.NewReader(in); ; {
		line, err := lines.ReadBytes('\n')
		r.handleLine(line)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *report) tick(done <-chan struct{}) {
	for {
		select {
		case <-time.After(progressInterval):
			r.printProgress()
		case <-done:
			return
		}
	}
}

func (r *report) printProgress() {
	r.mu.Lock()
	defer r.mu.Unlock()
	activity := "compiling"
	if len(r.packages) > 0 {
		activity = "running " + strings.Join(slices.Sorted(maps.Keys(r.packages)), ", ")
	}
	fmt.Fprintf(r.out, "%7v  ...   %d passed so far; %s\n", r.elapsed(), r.passed, activity)
}

func (r *report) elapsed() time.Duration { return r.now().Sub(r.start).Round(time.Second) }

// handleLine processes an event. A line that is not an event is printed as it is.
func (r *report) handleLine(line []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var e testEvent
	if json.Unmarshal(line, &e) != nil {
		fmt.Fprintf(r.out, "%s", line)
		return
	}
	r.handle(e)
}

func (r *report) handle(e testEvent) {
	if e.Package == "" { // compiler output
		fmt.Fprint(r.out, e.Output)
		return
	}
	dir := path.Clean(strings.TrimPrefix(e.Package, module)) // for a package that does not exist, Package is the argument, such as ./name
	p := r.packages[dir]
	if p == nil {
		p = &testPackage{running: map[string]*strings.Builder{}}
		r.packages[dir] = p
	}
	test, _, isSubtest := strings.Cut(e.Test, "/")
	switch {
	case e.Action == "output":
		p.write(test, e.Output)
		r.missing.note(dir, e.Output)
		r.later.note(dir, test, e.Output)
	case isSubtest && e.Action == "fail": // its output follows when the whole test ends, which can take an hour
		fmt.Fprintf(r.out, "%7v  FAIL  %s %s\n", r.elapsed(), dir, e.Test)
	case isSubtest:
	case e.Action == "run":
		p.running[test] = new(strings.Builder)
	case e.Action != "pass" && e.Action != "fail" && e.Action != "skip":
	case test != "":
		r.finishTest(dir, test, e.Action)
	default:
		r.finishPackage(dir, e)
	}
}

func (p *testPackage) write(test, output string) {
	for _, marker := range []string{"=== RUN", "=== PAUSE", "=== CONT", "=== NAME", "--- PASS"} {
		if strings.HasPrefix(strings.TrimSpace(output), marker) {
			return
		}
	}
	to := p.running[test]
	if to == nil {
		to = &p.output
	}
	to.WriteString(output)
}

func (r *report) finishTest(dir, test, action string) {
	p := r.packages[dir]
	switch {
	case action != "fail" && r.later[laterKey(dir, test)]: // it is counted there
	case action == "pass":
		p.passed++
		r.passed++
	case action == "skip":
		r.skipped++
	default:
		p.failed++
		r.failures = append(r.failures, failure{dir, test, fmt.Sprint(p.running[test])})
		fmt.Fprintf(r.out, "\n=== %s: %s\n%v\n", dir, test, p.running[test])
	}
	delete(p.running, test)
}

func (r *report) finishPackage(dir string, e testEvent) {
	p := r.packages[dir]
	elapsed := r.elapsed()
	switch {
	case e.Action == "fail":
		// A panic or a timeout leaves tests unfinished.
		for _, test := range slices.Sorted(maps.Keys(p.running)) {
			r.finishTest(dir, test, "fail")
		}
		if p.failed == 0 {
			r.failures = append(r.failures, failure{dir: dir, output: p.output.String()})
		}
		fmt.Fprintf(r.out, "%s%7v  FAIL  %s\n", &p.output, elapsed, dir)
	case p.passed == 0:
	case strings.Contains(p.output.String(), "(cached)"):
		fmt.Fprintf(r.out, "%7v  ok    %-30s %4d tests, cached\n", elapsed, dir, p.passed)
	default:
		fmt.Fprintf(r.out, "%7v  ok    %-30s %4d tests in %.1fs\n", elapsed, dir, p.passed, e.Elapsed)
	}
	delete(r.packages, dir)
}

// summarize prints the summary and reports whether the run succeeded.
func (r *report) summarize() bool {
	for _, dir := range slices.Sorted(maps.Keys(r.packages)) { // "go test" was interrupted
		r.finishPackage(dir, testEvent{Action: "fail"})
	}
	fmt.Fprintln(r.out)
	for _, f := range r.failures {
		name, command := f.dir, "make "+r.target+" PKG=./"+f.dir
		if f.test != "" {
			name, command = name+" "+f.test, command+" RUN="+f.test
		}
		fmt.Fprintf(r.out, "FAIL %s\n%s     rerun: %s\n", name, f.excerpt(), command)
	}
	fmt.Fprintf(r.out, "%d passed, %d failed, %d skipped\n", r.passed, len(r.failures), r.skipped)
	r.missing.list(r.out)
	r.later.summarize(r.out)
	if len(r.failures) > 0 {
		return false
	}
	if r.passed+len(r.missing)+len(r.later) == 0 {
		fmt.Fprintln(r.out, "No test ran. Check PKG, and RUN, which must match a test's whole name.")
		return false
	}
	return true
}

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestReport(t *testing.T) {
	t.Parallel()
	const edge = module + "edge"
	passing := []testEvent{
		{Action: "run", Package: edge, Test: "TestGood"},
		{Action: "output", Package: edge, Test: "TestGood", Output: "chatter\n"},
		{Action: "pass", Package: edge, Test: "TestGood"},
	}
	for name, c := range map[string]struct {
		events []testEvent
		ok     bool
		want   []string
		left   string
	}{
		"all pass": {
			events: []testEvent{{Action: "pass", Package: edge, Elapsed: 1.5}},
			ok:     true,
			want:   []string{"ok    edge", "1 tests in 1.5s", "1 passed, 0 failed, 0 skipped"},
		},
		"a subtest fails": {
			events: []testEvent{
				{Action: "run", Package: edge, Test: "TestBad"},
				{Action: "run", Package: edge, Test: "TestBad/case"},
				{Action: "output", Package: edge, Test: "TestBad/case", Output: "got 1, want 2\n"},
				{Action: "output", Package: edge, Test: "TestBad/case", Output: `{"level":"info"}` + "\n"},
				{Action: "fail", Package: edge, Test: "TestBad/case"},
				{Action: "fail", Package: edge, Test: "TestBad"},
				{Action: "fail", Package: edge},
			},
			want: []string{
				"FAIL  edge TestBad/case\n\n=== edge: TestBad\n",
				`{"level":"info"}`,
				"FAIL edge TestBad\n     got 1, want 2\n     rerun: make race PKG=./edge RUN=TestBad\n1 passed, 1 failed",
			},
		},
		"a test times out": {
			events: []testEvent{
				{Action: "run", Package: edge, Test: "TestStuck"},
				{Action: "output", Package: edge, Test: "TestStuck", Output: "panic: test timed out\n"},
				{Action: "fail", Package: edge},
			},
			want: []string{"panic: test timed out", "RUN=TestStuck\n1 passed, 1 failed"},
		},
		"the package fails outside its tests": {
			events: []testEvent{{Action: "output", Package: edge, Output: "leaked goroutine\n"}, {Action: "fail", Package: edge}},
			want:   []string{"leaked goroutine", "rerun: make race PKG=./edge\n1 passed, 1 failed"},
		},
		"another package does not compile": {
			events: []testEvent{
				{Action: "pass", Package: edge},
				{Action: "build-output", Output: "undefined: x\n"},
				{Action: "fail", Package: module + "cluster"},
			},
			want: []string{"undefined: x", "PKG=./cluster\n1 passed, 1 failed"},
		},
		"a package does not exist": {
			events: []testEvent{{Action: "pass", Package: edge}, {Action: "fail", Package: "./unknown"}},
			want:   []string{"PKG=./unknown\n"},
		},
		"a test is left to make verify": {
			events: []testEvent{
				{Action: "run", Package: edge, Test: "TestNode"},
				{Action: "output", Package: edge, Test: "TestNode/case", Output: "    node_test.go:7: left to make verify\n"},
				{Action: "pass", Package: edge, Test: "TestNode"},
				{Action: "pass", Package: edge},
				{Action: "output", Package: module + "cluster", Test: "TestNode", Output: "    node_test.go:7: left to make verify\n"},
				{Action: "skip", Package: module + "cluster", Test: "TestNode"},
				{Action: "pass", Package: module + "cluster"},
			},
			ok:   true,
			want: []string{"1 passed, 0 failed, 0 skipped", `"make verify" adds 2 variants`},
			left: "./cluster TestNode\n./edge TestNode\n",
		},
		"the input ends early": {want: []string{"FAIL edge"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var in, out strings.Builder
			for _, events := range [][]testEvent{passing, c.events} {
				for _, e := range events {
					if err := json.NewEncoder(&in).Encode(e); err != nil {
						t.Fatal(err)
					}
				}
			}
			r := newReport(&out, "race", time.Now)
			if err := r.read(strings.NewReader(in.String())); err != nil {
				t.Fatal(err)
			}
			if ok := r.summarize(); ok != c.ok {
				t.Errorf("summarize returned %t, want %t", ok, c.ok)
			}
			if left := r.later.list(); left != c.left {
				t.Errorf("the tests that are left: got %q, want %q", left, c.left)
			}
			for _, want := range c.want {
				if !strings.Contains(out.String(), want) || strings.Contains(out.String(), "chatter") {
					t.Errorf("want %q and no output of passing tests, got:\n%s", want, &out)
				}
			}
		})
	}
}

func TestRunWithoutTestsFails(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	if ok := newReport(&out, "test", time.Now).summarize(); ok || !strings.Contains(out.String(), "No test ran") {
		t.Errorf("summarize returned %t after:\n%s", ok, &out)
	}
}

func TestMissingPartsEndTheSummary(t *testing.T) {
	t.Parallel()
	for action, wantOK := range map[string]bool{"skip": true, "fail": false} {
		var out strings.Builder
		r := newReport(&out, "test", time.Now)
		r.handle(testEvent{Action: "run", Package: "edge", Test: "TestSDK"})
		for _, test := range []string{"TestSDK/case", "TestSDK"} {
			r.handle(testEvent{Action: "output", Package: "edge", Test: test, Output: "    sdk_test.go:7: missing part: curl; install it\n"})
			r.handle(testEvent{Action: action, Package: "edge", Test: test})
		}
		r.handle(testEvent{Action: "pass", Package: "edge"})
		const want = "  curl\n    tests and subtests: 2 in edge\n    to get it: install it\n"
		if ok := r.summarize(); ok != wantOK || !strings.HasSuffix(out.String(), want) {
			t.Errorf("%s: summarize returned %t after:\n%s", action, ok, &out)
		}
	}
}

func TestProgressWhileNoPackageFinishes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		in, events := io.Pipe()
		time.AfterFunc(progressInterval*3/2, func() { fmt.Fprintln(events, `{"Action":"start","Package":"edge"}`) })
		time.AfterFunc(progressInterval*5/2, func() { events.Close() })
		var out strings.Builder
		if err := newReport(&out, "test", time.Now).read(in); err != nil {
			t.Fatal(err)
		}
		const want = "    30s  ...   0 passed so far; compiling\n   1m0s  ...   0 passed so far; running edge\n"
		if out.String() != want {
			t.Errorf("got:\n%swant:\n%s", &out, want)
		}
	})
}

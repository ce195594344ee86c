package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const jumpClock = "jump clock"

// clockEnv names the file from which a node built by buildSkewedNode reads its clock offset, in seconds.
const clockEnv = "WEDSYNC_CHAOS_CLOCK"

// The source that buildSkewedNode adds: an offset in package time, and a goroutine in the program that sets it.
const (
	wrongTime = `package time

import "sync/atomic"

var Wrong atomic.Int64 // seconds
`
	rightNow  = "func Now() Time {\n\tsec, nsec, mono := runtimeNow()\n"
	wrongNow  = rightNow + "\tsec += Wrong.Load()\n"
	wrongMain = `package main

import (
	"os"
	"strconv"
	"strings"
	"time"
)

func init() {
	go func() {
		for range time.Tick(50 * time.Millisecond) {
			text, _ := os.ReadFile(os.Getenv("` + clockEnv + `"))
			if seconds, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil {
				time.Wrong.Store(seconds)
			}
		}
	}()
}
`
)

// jumpNodeClock moves one node's wall clock forward, then backward, and then back to the correct time. Linux has no
// namespace for the wall clock, so the node is temporarily replaced by a build with a patched time package.
func jumpNodeClock(s *stage) []int {
	i := s.rng.IntN(s.size())
	right := s.runs[i]
	s.runs[i] = s.skewedBinary
	s.replace(i)
	ahead := 60 * (30 + s.rng.IntN(90))
	for _, seconds := range []int{ahead, -ahead, 0} {
		must.Do(os.WriteFile(s.clock(nodeName(i)), []byte(strconv.Itoa(seconds)), 0o600))
		s.Sleep(s.seconds(3, 5))
	}
	s.runs[i] = right
	return s.replace(i)
}

// clock returns the path of the file that holds a node's clock offset.
func (s *stage) clock(name string) string { return filepath.Join(s.dir, name+".clock") }

// buildSkewedNode builds wedsync with a time package whose clock can be offset.
func buildSkewedNode(ctx context.Context, dir string) (binary string) {
	env, err := exec.CommandContext(ctx, "go", "env", "GOROOT", "GOMOD").Output()
	if err != nil {
		must.Failf("building a node with an adjustable clock requires the go command: %w", err)
	}
	root, mod, _ := strings.Cut(strings.TrimSpace(string(env)), "\n")
	clock, module := filepath.Join(root, "src", "time"), filepath.Dir(mod)
	source := must.Get(os.ReadFile(filepath.Join(clock, "time.go")))
	wrong := strings.Replace(string(source), rightNow, wrongNow, 1)
	if wrong == string(source) {
		must.Failf("cannot patch time.Now in %s: its source has changed; update the \"jump clock\" fault for this Go version", clock)
	}
	replace := map[string]string{}
	for path, text := range map[string]string{
		filepath.Join(clock, "time.go"): wrong, filepath.Join(clock, "wrong.go"): wrongTime, filepath.Join(module, "cmd", "wedsync", "wrong.go"): wrongMain,
	} {
		replace[path] = filepath.Join(dir, fmt.Sprintf("jumpy-%d.go", len(replace)))
		must.Do(os.WriteFile(replace[path], []byte(text), 0o600))
	}
	overlay := must.Get(json.Marshal(map[string]any{"Replace": replace}))
	file := filepath.Join(dir, "jumpy.json")
	must.Do(os.WriteFile(file, overlay, 0o600))
	binary = filepath.Join(dir, "jumpy")
	build := exec.CommandContext(ctx, "go", "build", "-overlay", file, "-o", binary, "./cmd/wedsync") // #nosec G204 -- no argument comes from outside
	build.Dir = module
	if out, err := build.CombinedOutput(); err != nil {
		must.Failf("building a node with an adjustable clock: %w: %s", err, out)
	}
	return binary
}

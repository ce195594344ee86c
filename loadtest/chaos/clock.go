package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/clockpatch"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const jumpClock = "jump clock"

// clockEnv names the file from which a node built by buildSkewedNode reads its clock offset, in seconds.
const clockEnv = "WEDSYNC_CHAOS_CLOCK"

// jumpSource is added to the program by buildSkewedNode. It follows the offset in the file.
const jumpSource = `package main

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
				time.Jump.Store(seconds)
			}
		}
	}()
}
`

// jumpNodeClock moves one node's wall clock forward, then backward, and then back to the correct time. Linux has no
// namespace for the wall clock, so the node is temporarily replaced by a build with a patched time package.
func jumpNodeClock(s *stage) []int {
	i := s.rng.IntN(s.size())
	n := s.nodes[i]
	right, offsetFile := n.Binary, filepath.Join(s.dir, n.Name+".clock")
	n.Binary, n.Env = s.skewedBinary, []string{clockEnv + "=" + offsetFile}
	s.replace(i)
	ahead := 60 * (30 + s.rng.IntN(90))
	for _, seconds := range []int{ahead, -ahead, 0} {
		must.Do(os.WriteFile(offsetFile, []byte(strconv.Itoa(seconds)), 0o600))
		s.Sleep(s.seconds(3, 5))
	}
	n.Binary = right
	return s.replace(i)
}

// buildSkewedNode builds wedsync with a time package whose clock can be offset.
func buildSkewedNode(ctx context.Context, dir string) (binary string) {
	mod, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if err != nil {
		must.Failf("building a node with an adjustable clock requires the go command: %w", err)
	}
	module := filepath.Dir(strings.TrimSpace(string(mod)))
	overlay := must.Get(clockpatch.Write(ctx, dir, map[string]string{filepath.Join(module, "cmd", "wedsync", "jump.go"): jumpSource}))
	binary = filepath.Join(dir, "jumpy")
	build := exec.CommandContext(ctx, "go", "build", "-overlay", overlay, "-o", binary, "./cmd/wedsync") // #nosec G204 -- no argument comes from outside
	build.Dir = module
	if out, err := build.CombinedOutput(); err != nil {
		must.Failf("building a node with an adjustable clock: %w: %s", err, out)
	}
	return binary
}

// Package clockpatch patches Go's standard library, through the compiler's -overlay flag, so that a program's wall clock can be
// wrong. Linux has no namespace for that clock. The monotonic clock and the clocks of synctest bubbles do not change.
//
// The patched package time has two more variables, both in seconds:
//
//   - Shift comes from the environment variable [ShiftEnv]. It also applies to the times of files. Every child process gets that
//     variable and LD_PRELOAD, even if it is started with an environment of its own.
//   - Jump is an atomic.Int64 that the program may change while it runs.
//
// The patch is the same for all offsets, so Go's build cache keeps the packages that were compiled with it.
package clockpatch

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// ShiftEnv names the variable that holds the number of seconds by which the clock is ahead.
const ShiftEnv = "CLOCK_SHIFT"

const (
	timeSource = `package time

import (
	"sync/atomic"
	"syscall"
)

var Jump atomic.Int64

var Shift = func() int64 {
	text, ok := syscall.Getenv("` + ShiftEnv + `")
	seconds, err := atoi(text)
	if ok && err != nil {
		panic("time: ` + ShiftEnv + ` is not a number of seconds: " + text)
	}
	return int64(seconds)
}()
`
	osSource = `package os

import "slices"

var clockEnv = func() (env []string) {
	for _, name := range []string{"` + ShiftEnv + `", "LD_PRELOAD"} {
		value, ok := LookupEnv(name)
		if !ok {
			break
		}
		env = append(env, name+"="+value)
	}
	return env
}()

func withClockEnv(env []string) []string {
	for _, entry := range clockEnv {
		if !slices.Contains(env, entry) {
			env = append(slices.Clip(env), entry)
		}
	}
	return env
}
`
)

// insertion adds a statement to a file of the standard library, before a line that occurs once.
type insertion struct{ file, statement, before string }

func insertions() []insertion {
	return []insertion{
		{"time/time.go", "sec += Shift + Jump.Load()", "mono -= startNano"}, // Now has already returned in a bubble
		{"os/stat_linux.go", "fs.sys.Mtim.Sec += time.Shift", "fs.modTime = time.Unix(fs.sys.Mtim.Unix())"},
		{"os/file_posix.go", "t = t.Add(-time.Duration(time.Shift) * time.Second)", "utimes[i] = syscall.NsecToTimespec(t.UnixNano())"},
		{"os/exec_posix.go", "sysattr.Env = withClockEnv(sysattr.Env)", "pid, h, e := syscall.StartProcess(name, argv, sysattr)"},
	}
}

// Write writes the overlay into dir, which must be an absolute path, and returns the value for -overlay. The overlay also adds the
// files in extra, which maps absolute paths to their contents. Write fails if the patch does not fit this version of Go.
func Write(ctx context.Context, dir string, extra map[string]string) (overlay string, err error) {
	files, err := patchedFiles(ctx)
	if err != nil {
		return "", err
	}
	maps.Copy(files, extra)
	replace := map[string]string{}
	for path, text := range files {
		// With the extension .go, dir would be a package of any module that contains it.
		replace[path] = filepath.Join(dir, filepath.Base(filepath.Dir(path))+"-"+filepath.Base(path)+".txt")
		if err := os.WriteFile(replace[path], []byte(text), 0o600); err != nil {
			return "", err
		}
	}
	index, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay = filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, index, 0o600)
}

// patchedFiles returns the contents of the new and the changed files of the standard library, by path.
func patchedFiles(ctx context.Context) (map[string]string, error) {
	root, err := exec.CommandContext(ctx, "go", "env", "GOROOT").Output()
	if err != nil {
		return nil, fmt.Errorf("patching the clock requires the go command: %w", err)
	}
	src := filepath.Join(strings.TrimSpace(string(root)), "src")
	files := map[string]string{filepath.Join(src, "time", "shift.go"): timeSource, filepath.Join(src, "os", "shift.go"): osSource}
	for _, in := range insertions() {
		path := filepath.Join(src, in.file)
		source, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		if strings.Count(string(source), in.before) != 1 {
			return nil, fmt.Errorf("%s does not have exactly one line %q; update package clockpatch for this version of Go", path, in.before)
		}
		files[path] = strings.Replace(string(source), in.before, in.statement+"; "+in.before, 1)
	}
	return files, nil
}

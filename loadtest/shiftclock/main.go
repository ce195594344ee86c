// Shiftclock runs a test program once at each of several moments. "make shifted-clock" passes it to "go test -exec", so that
// each program is linked only once, and each one starts exactly at the moment.
//
// Usage:
//
//	shiftclock -overlay DIR
//	shiftclock -library FILE [-moments LIST] PROGRAM [ARGUMENT...]
//
// The first form writes the overlay with which Go programs must be built, and prints its path. In the second form, the library is
// native/shift.c, compiled.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/clockpatch"
)

func main() {
	overlay := flag.String("overlay", "", "the directory for the overlay")
	library := flag.String("library", "", "the library that shifts the programs that are not written in Go")
	list := flag.String("moments", "", "names of moments or RFC 3339 times, separated by commas; by default, all names")
	flag.Parse()
	moments, err := parseMoments(*list, time.Now())
	switch {
	case err != nil:
	case *overlay != "":
		err = writeOverlay(*overlay)
	case flag.NArg() == 0:
		err = errors.New("name a program, or use -overlay")
	default:
		for _, m := range moments {
			err = errors.Join(err, runAt(m, *library, flag.Args()))
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func writeOverlay(dir string) error {
	path, err := clockpatch.Write(context.Background(), dir, nil)
	if err == nil {
		fmt.Fprintln(os.Stdout, path)
	}
	return err
}

func runAt(m moment, library string, command []string) error {
	cmd := exec.CommandContext(context.Background(), command[0], command[1:]...)
	cmd.Env = append(os.Environ(), fmt.Sprint(clockpatch.ShiftEnv, "=", m.at.Unix()-time.Now().Unix()), "LD_PRELOAD="+library)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("failed with MOMENTS=%s (%s): %w", m.name, m.at.Format(time.RFC3339), err)
	}
	return nil
}

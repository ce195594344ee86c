//go:build !linux

package main

import (
	"errors"
	"os"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

var errNeedsLinux = errors.New("disk and network faults need Linux")

func detach(string) error { return errNeedsLinux }

func allocate(*os.File, int64, int64) error { return errNeedsLinux }

func execGated(string, []string) { must.Do(errNeedsLinux) }

func (*syncGate) open(*must.Scope) { must.Do(errNeedsLinux) }

func (*network) addLatency(*must.Scope, []int, time.Duration) { must.Do(errNeedsLinux) }

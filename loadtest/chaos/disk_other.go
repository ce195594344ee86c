//go:build !linux

package main

import (
	"errors"
	"os"
)

var errNeedsLinux = errors.New("disk faults need Linux")

func detach(string) error { return errNeedsLinux }

func allocate(*os.File, int64, int64) error { return errNeedsLinux }

//go:build !linux

package nodeproc

import (
	"net"
	"os/exec"
)

// tie does nothing, because only Linux can kill a process when its parent exits.
func tie(*exec.Cmd) {}

// mark reserves nothing, because only Linux has abstract socket names.
func mark(int) (net.Listener, error) { return net.Listen("tcp", "127.0.0.1:0") }

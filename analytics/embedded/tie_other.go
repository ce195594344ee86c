//go:build unix && !linux

package embedded

import (
	"os/exec"
	"syscall"
)

// tieToParent shields the child from terminal signals. Only Linux can also kill it when its parent exits.
func tieToParent(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

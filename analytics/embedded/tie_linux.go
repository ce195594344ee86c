package embedded

import (
	"os/exec"
	"syscall"
)

// tieToParent makes the kernel kill the child when its parent exits. It also shields the child from terminal
// signals, so that the parent controls the shutdown.
func tieToParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

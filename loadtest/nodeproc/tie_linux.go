package nodeproc

import (
	"net"
	"os/exec"
	"strconv"
	"syscall"
)

// tie makes the node die with this process, and shields it from the terminal's signals.
func tie(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

// mark binds an abstract Unix socket for the port. The kernel releases the name when this process exits.
func mark(port int) (net.Listener, error) {
	return net.Listen("unix", "@wedsync-port-"+strconv.Itoa(port)) //nolint:noctx // it does not block
}

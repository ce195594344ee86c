package nodeproc

import (
	"context"
	"errors"
	"os/exec"
	"runtime"
	"syscall"
	"time"
)

// Process is a child process that does not outlive this one.
type Process struct {
	cmd     *exec.Cmd
	started time.Time
	done    chan struct{} // closed when the process has exited and err is set
	err     error
}

// StartProcess starts a command without waiting for it.
func StartProcess(cmd *exec.Cmd) (*Process, error) {
	p := &Process{}
	if err := p.start(cmd); err != nil {
		return nil, err
	}
	return p, nil
}

func (p *Process) start(cmd *exec.Cmd) error {
	p.cmd, p.done = cmd, make(chan struct{})
	tie(cmd)
	begun := make(chan error)
	go func() {
		// Pdeathsig fires when the starting thread exits, so the thread must live as long as the process.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		p.started = time.Now()
		err := cmd.Start()
		if begun <- err; err == nil {
			p.err = cmd.Wait()
			close(p.done)
		}
	}()
	return <-begun
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Done returns a channel that is closed when the process has exited.
func (p *Process) Done() <-chan struct{} { return p.done }

// Started returns the process's start time.
func (p *Process) Started() time.Time { return p.started }

// Kill sends SIGKILL and waits for the process to exit. It does nothing if the process has already exited.
func (p *Process) Kill() {
	_ = p.cmd.Process.Kill()
	<-p.done
}

// Pause suspends the process with SIGSTOP for d, or until ctx is done.
func (p *Process) Pause(ctx context.Context, d time.Duration) error {
	if err := p.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	interrupted := Sleep(ctx, d)
	return errors.Join(interrupted, p.cmd.Process.Signal(syscall.SIGCONT))
}

package main

import (
	"context"
	"errors"
	"net"
	"os"
	"runtime"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// These are seccomp_notif and seccomp_notif_resp of seccomp_unotify(2).
type (
	seccompRequest struct {
		id uint64
		_  [72]byte
	}
	seccompResponse struct {
		id    uint64
		_     int64
		errno int32 // negative
		flags uint32
	}
)

// execGated replaces this process with a command whose syncs wait for the gate at the given socket.
func execGated(socket string, command []string) {
	runtime.LockOSThread() // the filter and the death signal belong to the thread that calls exec
	must.Do(unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0))
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FSYNC, Jt: 2},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	// As on a real disk, the Go runtime's signals must not interrupt a waiting sync.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		must.Failf("intercepting syncs: %w; it needs root, and seccomp of Linux 5.19 or later", errno)
	}
	conn := must.Get(unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0))
	must.Do(unix.Sendmsg(conn, []byte{0}, unix.UnixRights(int(listener)), &unix.SockaddrUnix{Name: socket}, 0))
	must.Do(unix.Exec(command[0], command, os.Environ()))
}

// open serves the gate until the scope ends.
func (g *syncGate) open(scope *must.Scope) {
	conn := must.Get(net.ListenUnixgram("unixgram", &net.UnixAddr{Name: g.socket}))
	ctx, stop := context.WithCancel(scope.Ctx)
	var running sync.WaitGroup
	accept := func() {
		control := make([]byte, unix.CmsgSpace(4))
		for {
			_, n, _, _, err := conn.ReadMsgUnix(make([]byte, 1), control)
			if errors.Is(err, net.ErrClosed) {
				return
			}
			must.Do(err)
			messages := must.Get(unix.ParseSocketControlMessage(control[:n]))
			listener := must.Get(unix.ParseUnixRights(&messages[0]))[0]
			running.Go(func() { g.serve(ctx, listener) })
		}
	}
	running.Go(func() { scope.Try(accept) })
	scope.Cleanup(func() {
		stop()
		_ = conn.Close()
		running.Wait()
	})
}

// serve answers the syncs of one process until it has exited or ctx is done.
func (g *syncGate) serve(ctx context.Context, listener int) {
	defer prioritize()()
	defer func() { _ = unix.Close(listener) }()
	type call struct {
		id    uint64
		began time.Time
	}
	var waiting []call
	fds := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
	for ctx.Err() == nil && fds[0].Revents&unix.POLLHUP == 0 {
		delay, next := time.Duration(g.delay.Load()), idlePoll
		for len(waiting) > 0 && time.Since(waiting[0].began) >= delay {
			g.answer(listener, waiting[0].id)
			waiting = waiting[1:]
		}
		if len(waiting) > 0 {
			next = min(next, delay-time.Since(waiting[0].began))
		}
		if !poll(fds, next) || fds[0].Revents&unix.POLLIN == 0 {
			continue
		}
		var request seccompRequest
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&request)))
		if errno == 0 { // otherwise a signal came first, and the call is repeated
			waiting = append(waiting, call{request.id, time.Now()})
		}
	}
}

// answer lets a call continue, or fails it. It does nothing if the caller has been killed.
func (g *syncGate) answer(listener int, id uint64) {
	response := seccompResponse{id: id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	if g.failing.Load() {
		response = seccompResponse{id: id, errno: -int32(unix.EIO)}
	}
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&response)))
		if errno != unix.EINTR {
			return
		}
	}
}

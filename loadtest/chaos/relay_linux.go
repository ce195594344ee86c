package main

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// relayMTU is large, because the relay's cost depends on the number of packets.
const relayMTU = 65000

// relay delays the IP packets between places, because the kernel may lack netem. Each place reaches the others through
// a TUN device. Packets keep their addresses, so the faults' filters still apply.
type relay struct {
	delay   time.Duration // one way
	fds     []unix.PollFd
	devices map[netip.Addr]int // descriptors, by the address of their place
	queue   []packet           // oldest first; TCP's windows bound it
}

type packet struct {
	device int
	data   []byte
	due    time.Time
}

// addLatency adds to the round trip between all places, until the scope ends.
func (n *network) addLatency(scope *must.Scope, places []int, roundTrip time.Duration) {
	r := &relay{delay: roundTrip / 2, devices: map[netip.Addr]int{}}
	for _, i := range places {
		name := fmt.Sprintf("ws%st%d", n.id, i)
		device := openTUN(scope, name)
		r.devices[netip.MustParseAddr(n.addr(i))] = device
		r.fds = append(r.fds, unix.PollFd{Fd: int32(device), Events: unix.POLLIN})
		ip(scope.Ctx, "link set %s netns %s", name, n.namespace(i))
		ip(scope.Ctx, "-n %s link set %s mtu %d txqueuelen 10000 up", n.namespace(i), name, relayMTU)
		for _, k := range without(places, i) {
			ip(scope.Ctx, "-n %s route add %s dev %s src %s", n.namespace(i), n.addr(k), name, n.addr(i))
		}
	}
	ctx, stop := context.WithCancel(scope.Ctx)
	var running sync.WaitGroup
	running.Go(func() { r.run(ctx) })
	scope.Cleanup(func() {
		stop()
		running.Wait()
	})
}

// openTUN creates a device, which exists until the scope ends.
func openTUN(scope *must.Scope, name string) int {
	device, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		must.Failf("opening /dev/net/tun: %w; permit that device, or use -round-trip 0", err)
	}
	scope.Cleanup(func() { _ = unix.Close(device) })
	request := must.Get(unix.NewIfreq(name))
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	must.Do(unix.IoctlIfreq(device, unix.TUNSETIFF, request))
	return device
}

func (r *relay) run(ctx context.Context) {
	defer prioritize()()
	buffer := make([]byte, relayMTU)
	for ctx.Err() == nil {
		if !poll(r.fds, r.sendDue()) {
			continue
		}
		for _, fd := range r.fds {
			if fd.Revents&unix.POLLIN != 0 {
				r.receive(int(fd.Fd), buffer)
			}
		}
	}
}

// sendDue sends the packets that are due, and returns the time until the next one is.
func (r *relay) sendDue() time.Duration {
	for len(r.queue) > 0 {
		p := r.queue[0]
		if left := time.Until(p.due); left > 0 {
			return left
		}
		_, _ = unix.Write(p.device, p.data) // an error is a lost packet
		r.queue = r.queue[1:]
	}
	return idlePoll
}

// receive queues the IPv4 packets that are waiting on a device.
func (r *relay) receive(from int, buffer []byte) {
	for {
		n, err := unix.Read(from, buffer)
		if err != nil {
			return
		}
		version, destination := buffer[0]>>4, netip.AddrFrom4([4]byte(buffer[16:20])) // RFC 791, section 3.1
		if to, ok := r.devices[destination]; ok && version == 4 {
			r.queue = append(r.queue, packet{to, bytes.Clone(buffer[:n]), time.Now().Add(r.delay)})
		}
	}
}

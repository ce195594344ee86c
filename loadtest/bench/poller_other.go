//go:build !linux

package main

import "net"

// poller needs epoll, which only Linux has.
type poller struct{}

// startPoller returns nil, so that each subscriber reads in its own goroutine.
func (*bench) startPoller() *poller { return nil }

func (*poller) add(*subscriber, *net.TCPConn) { panic("only Linux has a poller") }

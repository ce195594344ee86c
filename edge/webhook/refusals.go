package webhook

import (
	"net/netip"
	"time"

	"github.com/wedsync/wedsync/edge/problem"
)

// refusals limits the work done for unverified webhooks from one source. Up to perMinute get a full response and
// an audit record, and the rest get a short rate limit response. Verified webhooks are not affected.
type refusals struct {
	perMinute int
	each      *windows[netip.Addr]
	overflow  *windows[netip.Addr] // allows one audit record per minute about exceeding the limit
}

func newRefusals(perMinute int) *refusals {
	return &refusals{perMinute: perMinute, each: newWindows[netip.Addr](time.Minute), overflow: newWindows[netip.Addr](time.Minute)}
}

// note counts a rejection. It returns the problem to respond with, and whether to write an audit record.
func (r *refusals) note(from netip.Addr, now time.Time, p *problem.Problem) (_ *problem.Problem, audited bool) {
	from = network(from)
	ok, after := r.each.allow(from, r.perMinute, now)
	if ok {
		return p, true
	}
	audited, _ = r.overflow.allow(from, 1, now)
	return problem.New(problem.RefusalsLimited, "this webhook was rejected, as were %d or more others from this address within the last minute", r.perMinute).
		After(after).Because(p), audited
}

// allow counts an unverified request that is not rejected, and reports whether to write an audit record.
func (r *refusals) allow(from netip.Addr, now time.Time) bool {
	ok, _ := r.each.allow(network(from), r.perMinute, now)
	return ok
}

// network returns the key for a source address. IPv6 addresses are grouped by /64, the least that a customer gets.
func network(a netip.Addr) netip.Addr {
	if a.Is6() {
		p, _ := a.Prefix(64)
		return p.Addr()
	}
	return a
}

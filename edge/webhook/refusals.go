package webhook

import (
	"net/netip"
	"time"

	"github.com/wedsync/wedsync/edge/internal/window"
	"github.com/wedsync/wedsync/edge/problem"
)

// refusals limits the work done for unverified webhooks from one source. Up to perMinute get a full response and
// an audit record, and the rest get a short rate limit response. Verified webhooks are not affected.
type refusals struct {
	perMinute int
	each      *window.Counter[netip.Addr]
	overflow  *window.Counter[netip.Addr] // allows one audit record per minute about exceeding the limit
}

func newRefusals(perMinute int) *refusals {
	return &refusals{perMinute: perMinute, each: window.New[netip.Addr](time.Minute), overflow: window.New[netip.Addr](time.Minute)}
}

// note counts a rejection. It returns the problem to respond with, and whether to write an audit record.
func (r *refusals) note(from netip.Addr, now time.Time, p *problem.Problem) (_ *problem.Problem, audited bool) {
	from = window.Network(from)
	ok, after := r.each.Allow(from, r.perMinute, now)
	if ok {
		return p, true
	}
	audited, _ = r.overflow.Allow(from, 1, now)
	return problem.New(problem.RefusalsLimited, "this webhook was rejected, as were %d or more others from this address within the last minute", r.perMinute).
		After(after).Because(p), audited
}

// allow counts an unverified request that is not rejected, and reports whether to write an audit record.
func (r *refusals) allow(from netip.Addr, now time.Time) bool {
	ok, _ := r.each.Allow(window.Network(from), r.perMinute, now)
	return ok
}

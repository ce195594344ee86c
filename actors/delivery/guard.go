package delivery

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"syscall"
)

// blockedRanges lists the addresses that a vendor cannot have: IANA's special-purpose ranges (RFC 6890 and its
// successors), IPv6 ranges that embed IPv4 addresses, and cloud metadata endpoints. The first matching range
// gives the reason. The last three cover everything that is not global unicast.
var blockedRanges = []blockedRange{
	blocked("0.0.0.0/8", "this network"),
	blocked("10.0.0.0/8", "private"),
	blocked("100.100.100.200/32", "cloud metadata"), // Alibaba Cloud
	blocked("100.64.0.0/10", "shared by carriers"),
	blocked("127.0.0.0/8", "loopback"),
	blocked("168.63.129.16/32", "cloud metadata"),   // Azure's host
	blocked("169.254.169.254/32", "cloud metadata"), // AWS, Azure, Google Cloud and most others
	blocked("169.254.170.2/32", "cloud metadata"),   // AWS ECS
	blocked("169.254.0.0/16", "link-local"),
	blocked("172.16.0.0/12", "private"),
	blocked("192.0.0.192/32", "cloud metadata"), // Oracle Cloud
	blocked("192.0.0.0/24", "protocol assignments"),
	blocked("192.0.2.0/24", "documentation"),
	blocked("192.88.99.0/24", "6to4 relays"),
	blocked("192.168.0.0/16", "private"),
	blocked("198.18.0.0/15", "benchmarking"),
	blocked("198.51.100.0/24", "documentation"),
	blocked("203.0.113.0/24", "documentation"),
	blocked("224.0.0.0/4", "multicast"),
	blocked("255.255.255.255/32", "broadcast"),
	blocked("240.0.0.0/4", "reserved"),

	blocked("::/128", "unspecified"),
	blocked("::1/128", "loopback"),
	blocked("::/96", "embeds IPv4"),
	blocked("64:ff9b::/96", "embeds IPv4"),
	blocked("64:ff9b:1::/48", "embeds IPv4"),
	blocked("2001::/32", "embeds IPv4"), // Teredo
	blocked("2001::/23", "protocol assignments"),
	blocked("2001:db8::/32", "documentation"),
	blocked("2002::/16", "embeds IPv4"), // 6to4
	blocked("3fff::/20", "documentation"),
	blocked("fd00:ec2::254/128", "cloud metadata"),      // AWS
	blocked("fd20:ce::254/128", "cloud metadata"),       // Google Cloud
	blocked("fd00:42::42/128", "cloud metadata"),        // Scaleway
	blocked("fd00:c1::a9fe:a9fe/128", "cloud metadata"), // Oracle Cloud
	blocked("fc00::/7", "private"),
	blocked("fe80::/10", "link-local"),
	blocked("fec0::/10", "site-local"),
	blocked("ff00::/8", "multicast"),
	blocked("::/3", "not global unicast"),
	blocked("4000::/2", "not global unicast"),
	blocked("8000::/1", "not global unicast"),
}

type blockedRange struct {
	prefix netip.Prefix
	why    string
}

// BlockedError reports that the guard blocked an address.
type BlockedError struct {
	Address string // the address that was to be dialed
	Range   string // the blocked range, such as "127.0.0.0/8 (loopback)"
}

func (e *BlockedError) Error() string {
	return fmt.Sprintf("address %s is not allowed: %s; a vendor's address must be public "+
		"or on the allow-list", e.Address, e.Range)
}

// Guard blocks connections to private and reserved addresses. It checks the address that is dialed, after name
// resolution, so DNS cannot be used to bypass it. It is immutable and safe for concurrent use.
type Guard struct {
	allow []netip.Prefix
}

// NewGuard returns a guard that allows public addresses and the prefixes in allow. Use allow for development and
// for vendors on a private network.
func NewGuard(allow []netip.Prefix) *Guard {
	g := &Guard{allow: slices.Clone(allow)}
	for i, p := range g.allow {
		if a := p.Addr(); a.Is4In6() && p.Bits() >= 96 {
			p = netip.PrefixFrom(a.Unmap(), p.Bits()-96)
		}
		g.allow[i] = p.Masked()
	}
	return g
}

// Control is a net.Dialer.ControlContext function. It returns a *BlockedError if the address is blocked or cannot
// be parsed.
func (g *Guard) Control(_ context.Context, network, address string, _ syscall.RawConn) error {
	if network != "tcp4" && network != "tcp6" {
		return &BlockedError{Address: address, Range: fmt.Sprintf("network %q is not TCP", network)}
	}
	ap, err := netip.ParseAddrPort(address)
	if err != nil {
		return &BlockedError{Address: address, Range: "not an IP address and port"}
	}
	return g.check(address, ap.Addr())
}

func (g *Guard) check(address string, ip netip.Addr) error {
	ip = ip.Unmap().WithZone("") // Prefix.Contains never matches an address with a zone
	holds := func(p netip.Prefix) bool { return p.Contains(ip) }
	if slices.ContainsFunc(g.allow, holds) {
		return nil
	}
	i := slices.IndexFunc(blockedRanges, func(r blockedRange) bool { return holds(r.prefix) })
	if i < 0 {
		return nil
	}
	r := blockedRanges[i]
	return &BlockedError{Address: address, Range: fmt.Sprintf("%s (%s)", r.prefix, r.why)}
}

func blocked(prefix, why string) blockedRange {
	return blockedRange{netip.MustParsePrefix(prefix), why}
}

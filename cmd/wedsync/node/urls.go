package node

import (
	"cmp"
	"net"
	"net/netip"
	"strings"
)

// linkPrefix returns the URL of the confirmation page without its token, for a node that listens at addr. It returns ""
// if the port is not known yet.
func linkPrefix(portalURL, addr string) string { return publicURL(portalURL, addr, "/c/") }

// publicURL returns the URL of a path on a node that listens at addr, or "" if the port is not known yet.
func publicURL(portalURL, addr, path string) string {
	if portalURL != "" {
		return strings.TrimRight(portalURL, "/") + path
	}
	host, port, err := net.SplitHostPort(addr)
	if err != nil || port == "0" {
		return ""
	}
	if ip, _ := netip.ParseAddr(host); host == "" || ip.IsUnspecified() {
		host = cmp.Or(fullHostname(), "localhost")
	}
	return "http://" + net.JoinHostPort(host, port) + path
}

// SignInURL returns a link that signs in to the pages as admin, once and within an hour.
func (n *Node) SignInURL() string { return n.URL() + n.admin.SignInLink(n.keys.api.Reveal()) }

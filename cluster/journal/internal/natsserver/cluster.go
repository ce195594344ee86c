// Package natsserver adapts the embedded NATS server to wedsync: its cluster settings, who may connect to it, and
// where it logs. It starts no goroutines.
package natsserver

import (
	"crypto/tls"
	"net"
	"net/url"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal/internal/connfilter"
)

// Network describes how a core node's server connects to the others. See journal.Cluster for the fields.
type Network struct {
	Routes, Clients string
	Peers           []string
	TLS             *tls.Config
}

// SplitAddr parses a host:port address.
func SplitAddr(addr string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(addr)
	if err != nil {
		return "", 0, err
	}
	n, err := strconv.ParseUint(text, 10, 16)
	return host, int(n), err
}

// Apply adds the cluster settings to a server's options.
func (c Network) Apply(opts *server.Options, auth *Authenticator, filter *connfilter.Filter) error {
	var err error
	opts.DontListen = false
	if opts.Host, opts.Port, err = SplitAddr(c.Clients); err != nil {
		return err
	}
	opts.Cluster.Name = clusterName
	if opts.Cluster.Host, opts.Cluster.Port, err = SplitAddr(c.Routes); err != nil {
		return err
	}
	for _, peer := range c.Peers { // including this node: the count sets the size of the initial quorum
		opts.Routes = append(opts.Routes, &url.URL{Scheme: "nats", Host: peer})
	}
	opts.Cluster.ConnectBackoff = false // reconnect to a restarted node immediately
	opts.ConnectErrorReports, opts.ReconnectErrorReports = routeReports, routeReports
	opts.Cluster.PingInterval, opts.Cluster.MaxPingsOut = routePing, routePingsOut
	// Raft has a dedicated connection. All other traffic belongs to one account and so uses one pooled
	// connection. More connections would carry only pings.
	opts.Cluster.PoolSize = 1
	// With Raft, an acknowledged write can be lost in a power failure unless it is synced first. That makes the
	// periodic sync unnecessary, and it would keep an idle node busy.
	opts.SyncAlways, opts.SyncInterval = true, 0
	opts.CustomClientAuthentication = auth
	if c.TLS != nil {
		opts.TLSConfig, opts.TLSTimeout, opts.TLSVerify = filter.Guard(c.TLS, false), tlsTimeout.Seconds(), true
		opts.Cluster.TLSConfig, opts.Cluster.TLSTimeout = filter.Guard(staggerRoutes(c.TLS, opts.ServerName), true), tlsTimeout.Seconds()
	}
	return nil
}

const (
	clusterName = "wedsync"
	tlsTimeout  = 5 * time.Second
	// A route is closed after routePingsOut unanswered pings in a row, which takes 2 to 2.4 s. That is how a frozen
	// leader is detected. A node whose CPU is full responds sooner.
	routePing     = 400 * time.Millisecond
	routePingsOut = 5
	// An unreachable node is retried every second. One in routeReports failures is logged.
	routeReports = 60
)

// SystemUser is the NATS user for server administration. It can connect only from within this process.
const SystemUser = "system"

// Authenticator admits every client that has passed the TLS handshake, but restricts SystemUser.
type Authenticator struct {
	Server *server.Server // set before the server starts
}

// Check implements server.Authentication.
func (d *Authenticator) Check(c server.ClientAuthentication) bool {
	if c.GetOpts().Username != SystemUser {
		return true
	}
	if _, remote := c.RemoteAddress().(*net.TCPAddr); remote {
		return false
	}
	c.RegisterUser(&server.User{Username: SystemUser, Account: d.Server.SystemAccount()})
	return true
}

package node

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// LogTLSConfig names the PEM files that secure the connections to an external log.
type LogTLSConfig struct {
	CA   string `koanf:"ca"`   // signs the servers' certificates; default: the system's authorities
	Cert string `koanf:"cert"` // the node's certificate, for servers that verify clients
	Key  string `koanf:"key"`  // the key of Cert
}

// Credential is a password or a token. It is hidden when it is printed or encoded. Unlike [event.Secret], it can be
// part of a comparable struct.
type Credential string

func (c Credential) secret() event.Secret { return event.SecretOf(string(c)) }

// Format writes "[secret]".
func (c Credential) Format(f fmt.State, verb rune) { c.secret().Format(f, verb) }

// MarshalText writes "[secret]".
func (c Credential) MarshalText() ([]byte, error) { return c.secret().MarshalText() }

// external returns the journal's settings for an external log.
func (c Config) external() journal.External {
	l := c.Log
	return journal.External{
		Shared:      l.URL != "" && c.Cluster.Enabled(),
		Credentials: l.Credentials, User: l.User, Password: l.Password.secret(), Token: l.Token.secret(),
		CA: l.TLS.CA, Cert: l.TLS.Cert, Key: l.TLS.Key,
	}
}

// withExternalRoles returns c with the role worker instead of core, if the node is in a cluster whose log is external.
func (c Config) withExternalRoles() Config {
	if c.Log.URL == "" || !c.Cluster.Enabled() || !slices.Contains(c.Cluster.Roles, "core") {
		return c
	}
	others := slices.DeleteFunc(slices.Clone(c.Cluster.Roles), func(role string) bool { return role == "core" || role == "worker" })
	c.Cluster.Roles = append([]string{"worker"}, others...)
	return c
}

// validateExternal checks the settings of an external log.
func (c LogConfig) validateExternal(v *validator) {
	if c.URL == "" {
		for key, value := range map[string]any{
			"log.credentials": c.Credentials, "log.user": c.User, "log.password": c.Password, "log.token": c.Token,
			"log.tls.ca": c.TLS.CA, "log.tls.cert": c.TLS.Cert, "log.tls.key": Credential(c.TLS.Key),
		} {
			if value != "" && value != Credential("") {
				v.wrong(key, value, "applies only to an external log; set log.url, or remove the setting")
			}
		}
		return
	}
	if !validLogURLs(c.URL) {
		v.wrong("log.url", withoutLogin(c.URL), "must be a NATS URL such as nats://host:4222, or several separated by commas")
	}
	between(v, "log.replicas", c.Replicas, 0, 5)
	c.validateLogin(v)
	// An operator may paste a file's contents where its path belongs.
	for key, path := range map[string]string{"log.credentials": c.Credentials, "log.tls.ca": c.TLS.CA, "log.tls.cert": c.TLS.Cert, "log.tls.key": c.TLS.Key} {
		if strings.Contains(path, "-----BEGIN") {
			v.wrong(key, event.SecretOf(path), "must be the path of a file, not its contents")
		}
	}
	switch {
	case c.TLS.Cert != "" && c.TLS.Key == "":
		v.wrong("log.tls.key", "", "is empty; log.tls.cert needs its key")
	case c.TLS.Cert == "" && c.TLS.Key != "":
		v.wrong("log.tls.cert", "", "is empty; log.tls.key needs its certificate")
	}
}

// validateLogin checks that there is at most one way to log in.
func (c LogConfig) validateLogin(v *validator) {
	if c.Password != "" && c.User == "" {
		v.wrong("log.user", "", "is empty; log.password needs a user")
	}
	first := ""
	if strings.Contains(c.URL, "@") {
		first = "the credentials in log.url"
	}
	for _, s := range [][2]string{{"log.credentials", c.Credentials}, {"log.user", c.User}, {"log.token", string(c.Token)}} {
		switch {
		case s[1] == "":
		case first == "":
			first = s[0]
		default:
			v.wrong(s[0], event.SecretOf(s[1]), "cannot be combined with "+first+"; remove one of them")
		}
	}
}

// validLogURLs reports whether text is a comma-separated list of NATS URLs. Only the first needs a scheme.
func validLogURLs(text string) bool {
	for i, item := range strings.Split(strings.TrimSuffix(text, ","), ",") {
		if item = strings.TrimSpace(item); i > 0 && !strings.Contains(item, "://") {
			item = "nats://" + item
		}
		if urlOf(item, "nats", "tls", "ws", "wss") == nil {
			return false
		}
	}
	return true
}

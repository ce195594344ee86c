// Package imaptest runs Debian's Dovecot for tests, and acts on its mailbox as a mail server and the mailbox's owner would.
package imaptest

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The folders that a new mailbox has. Only their attributes say what they are for.
const (
	Inbox   = "INBOX"
	Archive = "Ablage"
	Junk    = "Unerwünscht"
	Trash   = "Gelöschte Elemente"
	Sent    = "Gesendet"
)

// Server is an IMAP server on a loopback address. It has one mailbox, and accepts its password as an OAuth 2.0 access token too.
type Server struct {
	Host           string
	Port           int // offers STARTTLS, but does not require it
	TLSPort        int
	Roots          *x509.CertPool // has the server's certificate
	User, Password string

	tb  testing.TB
	dir string
}

// config has these arguments: the folder, the port, the user and the group that run the server, and the port for TLS.
const config = `
base_dir = %[1]s/run
state_dir = %[1]s/state
import_environment = LD_LIBRARY_PATH LD_PRELOAD CLOCK_SHIFT
log_path = %[1]s/dovecot.log
protocols = imap
listen = 127.0.0.1
ssl_cert = <%[1]s/tls.pem
ssl_key = <%[1]s/tls.pem
default_internal_user = %[3]s
default_internal_group = %[4]s
default_login_user = %[3]s
first_valid_uid = 1
mail_location = maildir:%[1]s/mail
mail_fsync = never
auth_mechanisms = plain xoauth2
auth_failure_delay = 0
auth_verbose = yes
passdb {
  driver = passwd-file
  args = %[1]s/users
}
userdb {
  driver = static
  args = home=%[1]s/mail
}
service anvil {
  chroot =
  unix_listener anvil-auth-penalty {
    mode = 0
  }
}
service imap-login {
  chroot =
  inet_listener imap {
    port = %[2]d
  }
  inet_listener imaps {
    port = %[5]d
  }
}
protocol imap {
  mail_max_userip_connections = 100
}
namespace inbox {
  inbox = yes
  separator = /
`

// routine matches the lines of the log that every session leaves.
var routine = regexp.MustCompile(`(?m)^.*: Info: .*\n`)

// Start starts a server, which stops when the test ends. It needs the programs that "make deps" has unpacked.
func Start(tb testing.TB, name, password string) *Server {
	tb.Helper()
	testkit.Integration(tb)
	testkit.Need(tb, testkit.Dovecot)
	s := &Server{User: name, Password: password, tb: tb}
	address, err := nodeproc.FreeBind()
	s.check(err)
	host, port, _ := net.SplitHostPort(address)
	s.Host = host
	s.Port, _ = strconv.Atoi(port)
	s.TLSPort = s.Port + 1
	s.dir = "/tmp/imap-" + rand.Text()[:len(builtIn)-len("/tmp/imap-")]
	s.check(os.Mkdir(s.dir, 0o700))
	tb.Cleanup(func() { _ = os.RemoveAll(s.dir) })
	s.install()
	s.configure()
	process, err := nodeproc.StartProcess(s.command())
	s.check(err)
	tb.Cleanup(func() {
		_ = syscall.Kill(-process.PID(), syscall.SIGKILL) // its process group
		process.Kill()
		if tb.Failed() {
			tb.Logf("Dovecot's complaints:\n%s", routine.ReplaceAllString(s.Log(), ""))
		}
	})
	testkit.Eventually(tb, "Dovecot to listen", func() (string, bool) {
		conn, err := new(net.Dialer).DialContext(tb.Context(), "tcp", address)
		return fmt.Sprint(err), err == nil && conn.Close() == nil
	})
	return s
}

// builtIn is the folder in which the programs look for each other and for their modules. No setting changes all its uses.
const builtIn = "/usr/lib/dovecot"

// install copies the programs and their libraries to the server's folder, and replaces builtIn in them with the folder's
// name, which has the same length. The user who runs them may be unable to reach the repository.
func (s *Server) install() {
	unpacked := filepath.Join(filepath.Dir(s.run("go", "env", "GOMOD")), ".tools", "dovecot")
	files := []string{unpacked + builtIn + "/.", unpacked + "/usr/bin/doveconf", unpacked + "/usr/sbin/dovecot"}
	for _, pattern := range []string{"/usr/lib/*-linux-*/*", "/lib/*-linux-*/*"} {
		libraries, _ := filepath.Glob(unpacked + pattern) // the pattern is valid
		files = append(files, libraries...)
	}
	s.run("cp", append([]string{"-R", "-t", s.dir}, files...)...)
	s.check(filepath.WalkDir(s.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		program, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(path, bytes.ReplaceAll(program, []byte(builtIn), []byte(s.dir)), 0o700)
	}))
}

func (s *Server) configure() {
	owner := s.owner()
	group, err := user.LookupGroupId(owner.Gid)
	s.check(err)
	text := fmt.Appendf(nil, config, s.dir, s.Port, owner.Username, group.Name, s.TLSPort)
	for name, use := range map[string]string{Archive: "Archive", Junk: "Junk", Trash: "Trash", Sent: "Sent"} {
		text = fmt.Appendf(text, "  mailbox %q {\n    auto = create\n    special_use = \\%s\n  }\n", name, use)
	}
	s.check(os.WriteFile(filepath.Join(s.dir, "dovecot.conf"), append(text, "}\n"...), 0o600))
	s.check(os.WriteFile(filepath.Join(s.dir, "users"), []byte(s.User+":{PLAIN}"+s.Password+"\n"), 0o600))
	s.check(os.WriteFile(filepath.Join(s.dir, "tls.pem"), s.certify(), 0o600))
	s.run("chown", "-R", owner.Username, s.dir)
}

// certify sets Roots, and returns the certificate with its key.
func (s *Server) certify() []byte {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	s.check(err)
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(s.Host)}, NotAfter: time.Now().Add(24 * time.Hour)}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	s.check(err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	s.check(err)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})
	s.Roots = x509.NewCertPool()
	s.Roots.AppendCertsFromPEM(certificate)
	return append(certificate, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...)
}

// owner returns the user who runs the server. Dovecot does not give root a mailbox, so root runs it as nobody.
func (s *Server) owner() *user.User {
	owner, err := user.Current()
	if os.Geteuid() == 0 {
		owner, err = user.Lookup("nobody")
	}
	s.check(err)
	return owner
}

// command starts the server through doveconf, which it would otherwise look for in /usr/bin.
func (s *Server) command() *exec.Cmd {
	file := filepath.Join(s.dir, "dovecot.conf")
	args := []string{s.dir + "/doveconf", "-f", "service=master", "-c", file, "-m", "master", "-p", "-e", s.dir + "/dovecot", "-F", "-c", file}
	if owner := s.owner(); os.Geteuid() == 0 {
		args = append([]string{"setpriv", "--reuid=" + owner.Uid, "--regid=" + owner.Gid, "--clear-groups", "--pdeathsig=keep"}, args...)
	}
	cmd := exec.Command(args[0], args[1:]...) //nolint:noctx // the test's cleanup stops it
	cmd.Dir, cmd.Env, cmd.Stderr = s.dir, []string{"LD_LIBRARY_PATH=" + s.dir}, s.tb.Output()
	return cmd
}

// Log returns what the server has logged. It has a line for each login and for each refused password.
func (s *Server) Log() string {
	text, _ := os.ReadFile(filepath.Join(s.dir, "dovecot.log")) // it may have logged nothing yet
	return string(text)
}

func (s *Server) run(program string, args ...string) string {
	s.tb.Helper()
	out, err := exec.CommandContext(s.tb.Context(), program, args...).CombinedOutput()
	if err != nil {
		s.tb.Fatalf("%s: %v\n%s", program, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (s *Server) check(err error) {
	s.tb.Helper()
	if err != nil {
		s.tb.Fatalf("Dovecot: %v", err)
	}
}

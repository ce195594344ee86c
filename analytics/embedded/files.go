package embedded

import (
	"crypto/rand"
	_ "embed"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// The engine's files below Config.Dir.
const (
	subDir       = "clickhouse"
	dataDir      = "data"
	lockFile     = "lock"
	configFile   = "config.xml"
	usersFile    = "users.xml"
	endpointFile = "endpoint.json"
	passwordFile = "password"
)

// The users and the database for clients.
const (
	analyst  = "analyst" // can only read
	user     = "wedsync"
	database = "wedsync"
)

// files are the paths of one engine.
type files struct{ dir string }

// newFiles creates the directories, accessible only to their owner.
func newFiles(dir string) (files, error) {
	abs, err := filepath.Abs(filepath.Join(dir, subDir))
	if err != nil {
		return files{}, err
	}
	f := files{dir: abs}
	if err := os.MkdirAll(f.path(dataDir), 0o700); err != nil {
		return files{}, err
	}
	return f, nil
}

func (f files) path(name string) string { return filepath.Join(f.dir, name) }

// configXML is a fmt template for the server configuration. It limits the caches, which default to gigabytes.
//
//go:embed config.xml
var configXML string

// usersXML defines three users. The engine's own session always runs as "default" without a password. Any client that
// reaches the port could log in as that user, so it has only the grants that the session needs.
// By default a query gets one thread per free GiB, which would be one here. The profile lets it use all processors.
// The analyst's limits leave memory and queries for the recorder.
//
//go:embed users.xml
var usersXML string

// configure writes the engine's configuration for a password.
func (f files) configure(password string) error {
	var path strings.Builder
	_ = xml.EscapeText(&path, []byte(f.path(usersFile))) // a Builder never fails
	config := fmt.Sprintf(configXML, path.String(), memory, proxyHeader, passwords(password).proxy())
	users := fmt.Sprintf(usersXML, memory/4*3, memory/4, user, hashed(password), memory/2, hashed(passwords(password).analyst()))
	if err := replaceFile(f.path(configFile), []byte(config)); err != nil {
		return err
	}
	return replaceFile(f.path(usersFile), []byte(users))
}

// password returns the directory's password, and generates it on first use. Storing it keeps the DSN stable.
func (f files) password() (string, error) {
	data, err := os.ReadFile(f.path(passwordFile))
	if err == nil && len(data) > 0 {
		return string(data), nil
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	password := rand.Text()
	return password, replaceFile(f.path(passwordFile), []byte(password))
}

// replaceFile atomically writes a file that only its owner can read.
func replaceFile(path string, data []byte) error {
	temporary := path + ".new"
	if err := os.WriteFile(temporary, data, 0o600); err != nil {
		return err
	}
	return os.Rename(temporary, path)
}

// dsn returns the DSN of a local engine. Compression is off, because on loopback it costs more than it saves.
func dsn(port int, user, password string) string {
	u := url.URL{
		Scheme: "clickhouse", User: url.UserPassword(user, password),
		Host: net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), Path: "/" + database, RawQuery: "compress=none",
	}
	return u.String()
}

// lock takes the directory's lock, or returns errLocked.
func (f files) lock() (*os.File, error) {
	file, err := os.OpenFile(f.path(lockFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil {
		return file, nil
	}
	_ = file.Close()
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, errLocked
	}
	return nil, fmt.Errorf("lock %s: %w", f.path(lockFile), err)
}

// unlock releases the directory's lock. Closing the file is not enough, because a process that is being forked
// at this moment shares the descriptor until it calls exec.
func unlock(lock *os.File) {
	_ = syscall.Flock(int(lock.Fd()), syscall.LOCK_UN)
	_ = lock.Close()
}

var errLocked = errors.New("locked")

// endpoint is the content of endpoint.json, which lets the user's other processes find a running engine.
type endpoint struct {
	DSN     string `json:"dsn"`
	Analyst string `json:"analyst"` // the DSN of the read-only user
	Port    int    `json:"port"`
	Version string `json:"version"`
	PID     int    `json:"pid"`
}

func (f files) writeEndpoint(e endpoint) error {
	data, _ := json.Marshal(e) // numbers and strings always encode
	return replaceFile(f.path(endpointFile), data)
}

func (f files) readEndpoint() (endpoint, error) {
	var e endpoint
	data, err := os.ReadFile(f.path(endpointFile))
	if err == nil {
		err = json.Unmarshal(data, &e)
	}
	return e, err
}

// ErrNotRunning is wrapped by the error of Find if no engine is running in the directory.
var ErrNotRunning = errors.New("no embedded ClickHouse is running in this directory")

// Find returns the DSN of the engine that another process is running in dir.
func Find(dir string) (string, error) {
	e, err := findEndpoint(dir)
	return e.DSN, err
}

// FindAnalyst returns the DSN of the read-only user of the engine that another process is running in dir.
func FindAnalyst(dir string) (string, error) {
	e, err := findEndpoint(dir)
	return e.Analyst, err
}

func findEndpoint(dir string) (endpoint, error) {
	f := files{dir: filepath.Join(dir, subDir)}
	e, err := f.readEndpoint()
	if err != nil {
		return endpoint{}, fmt.Errorf("%w: %s: %w", ErrNotRunning, dir, err)
	}
	lock, err := f.lock()
	if err == nil {
		unlock(lock)
		return endpoint{}, fmt.Errorf("%w: %s: its process %d has exited", ErrNotRunning, dir, e.PID)
	}
	if !errors.Is(err, errLocked) {
		return endpoint{}, err
	}
	return e, nil
}

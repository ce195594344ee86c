package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
)

// NodeFlags select the node that a command calls.
type NodeFlags struct {
	Addr string `help:"Address of the node." default:"http://127.0.0.1:8080" env:"WEDSYNC_ADDR" placeholder:"URL"`
	Key  string `help:"API key. Default: the contents of api.key in the node's data folder, if readable." env:"WEDSYNC_KEY,WEDSYNC_API_KEY" placeholder:"KEY"`
	Data string `help:"The node's data folder." default:"./data" env:"WEDSYNC_DATA" placeholder:"DIR"`
}

// Client calls a node's HTTP API. It is not safe for concurrent use.
type Client struct {
	// API returns typed results and streams. Pass its errors to [Client.Explain].
	API *api.Client
	// Raw is for commands that need a response as the node has sent it. Pass the result of every call to
	// [Client.Response] or [Client.Done].
	Raw api.Operations
	// Retries counts the requests that [Client.Retry] has repeated.
	Retries int

	base             *url.URL
	apiHTTP, rawHTTP http.Client
	recorder         recorder
}

const (
	// requestTimeout limits one API call. The slowest calls query ClickHouse.
	requestTimeout = 30 * time.Second
	// retryFor is how long a request is retried while the node reports that it is temporarily unavailable.
	retryFor = time.Minute
)

// Client returns a client for the node. It sends no request.
func (f NodeFlags) Client() (*Client, error) {
	base, err := f.BaseURL()
	if err != nil {
		return nil, err
	}
	key := strings.TrimSpace(f.Key)
	if key == "" {
		key = ReadKey(filepath.Join(f.Data, node.APIKeyFile))
	}
	c := &Client{base: base}
	c.rawHTTP.Transport = &c.recorder
	c.SetTimeout(requestTimeout)
	config := api.Config{URL: base.String(), Key: key, HTTP: &c.apiHTTP, RetryFor: -1}
	if c.API, err = api.New(config); err != nil {
		return nil, err
	}
	config.HTTP = &c.rawHTTP
	raw, err := api.New(config)
	if err != nil {
		return nil, err
	}
	c.Raw = raw.Operations()
	return c, nil
}

// NoTimeout lets a request take any time. It is not 0, which selects the generated client's default.
const NoTimeout time.Duration = -1

// SetTimeout limits each of the following requests.
func (c *Client) SetTimeout(limit time.Duration) {
	c.apiHTTP.Timeout = limit
	c.rawHTTP.Timeout = limit
}

// ProvideClient lets kong pass a *Client to the Run method of a command that embeds NodeFlags. A command that does not
// always need a node calls Client itself.
func (f NodeFlags) ProvideClient() (*Client, error) { return f.Client() }

// BaseURL parses --addr, whose scheme is optional.
func (f NodeFlags) BaseURL() (*url.URL, error) {
	text := f.Addr
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	malformed := err != nil || u.Host == ""
	if malformed || u.Scheme != "http" && u.Scheme != "https" {
		return nil, Usagef("--addr %q is not a valid node address; use a URL such as http://127.0.0.1:8080", f.Addr)
	}
	return u, nil
}

// ReadKey returns the contents of a key file, or "" if it cannot be read.
func ReadKey(path string) string {
	text, _ := node.ReadKey(path) // empty after an error
	return string(text)
}

// ProblemError is an error response of the API, with a message for the command's user.
type ProblemError api.Problem

func (e *ProblemError) Error() string {
	var b strings.Builder
	b.WriteString(cmp.Or(e.Detail, e.Title, http.StatusText(e.Status)))
	separator := ": "
	for _, p := range e.Errors {
		if text := p.Field + ": " + p.Reason; text != e.Detail {
			b.WriteString(separator + text)
			separator = "; "
		}
	}
	if e.Code != "" {
		fmt.Fprintf(&b, " (%d %s)", e.Status, e.Code)
	} else {
		fmt.Fprintf(&b, " (%d)", e.Status)
	}
	if e.Status == http.StatusUnauthorized {
		b.WriteString("; pass the API key with --key or WEDSYNC_KEY, or the node's data folder with --data")
	}
	return Plain(b.String())
}

// Explain converts an error of the API client into a message for the command's user.
func (c *Client) Explain(err error) error {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return (*ProblemError)(p)
	}
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	return fmt.Errorf("cannot reach a node at %s (%w); start one with \"wedsync serve\" or choose another with --addr", c.base, err)
}

// HasStatus reports whether err is a response of the API with one of the statuses.
func HasStatus(err error, statuses ...int) bool {
	p, ok := errors.AsType[*ProblemError](err)
	return ok && slices.Contains(statuses, p.Status)
}

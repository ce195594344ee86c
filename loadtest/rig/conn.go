package rig

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Conn is one HTTP connection to a node, over which a benchmark publishes at the least cost. It connects when it is first
// used, and again after an error. It is not safe for concurrent use.
type Conn struct {
	Addr string // host:port
	Key  string // API key

	conn net.Conn // nil while it is not connected
	in   *bufio.Reader
	out  []byte
}

// Dial connects, so that the first request need not.
func (c *Conn) Dial() (err error) {
	if c.conn != nil {
		return nil
	}
	if c.conn, err = net.Dial("tcp", c.Addr); err != nil { //nolint:noctx // the node is on this machine
		return err
	}
	c.in = bufio.NewReader(c.conn)
	return nil
}

// Post sends a JSON body, and discards the response. It fails unless the status is 2xx.
func (c *Conn) Post(path, body string) error {
	if err := c.Dial(); err != nil {
		return err
	}
	if err := c.exchange(path, body); err != nil {
		c.Close()
		return fmt.Errorf("POST %s: %w", path, err)
	}
	return nil
}

func (c *Conn) exchange(path, body string) error {
	const request = "POST %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
	c.out = fmt.Appendf(c.out[:0], request, path, c.Addr, c.Key, len(body), body)
	if _, err := c.conn.Write(c.out); err != nil {
		return err
	}
	status, length, err := readHead(c.in, func(_, _ []byte) {})
	if err == nil {
		_, err = c.in.Discard(length)
	}
	if err == nil && !strings.HasPrefix(status, "HTTP/1.1 2") {
		return errors.New(status)
	}
	return err
}

// Close closes the connection, if there is one.
func (c *Conn) Close() {
	if c.conn != nil {
		_ = c.conn.Close()
		c.conn = nil
	}
}

// readHead reads an HTTP/1.1 request or response up to its body, and returns its first line and the body's length. It passes each
// header field to field, which must not keep its arguments.
func readHead(r *bufio.Reader, field func(name, value []byte)) (first string, length int, err error) {
	line, err := r.ReadSlice('\n')
	if err != nil {
		return "", 0, err
	}
	first = string(bytes.TrimRight(line, "\r\n"))
	for {
		if line, err = r.ReadSlice('\n'); err != nil {
			return "", 0, err
		}
		name, value, ok := bytes.Cut(line, []byte(":"))
		if !ok {
			return first, length, nil
		}
		value = bytes.TrimSpace(value)
		switch {
		case isField(name, "Content-Length"):
			if length, err = strconv.Atoi(string(value)); err != nil {
				return "", 0, err
			}
		case isField(name, "Transfer-Encoding"):
			return "", 0, fmt.Errorf("%s: the body has no length", first)
		}
		field(name, value)
	}
}

func isField(name []byte, want string) bool {
	return len(name) == len(want) && bytes.EqualFold(name, []byte(want))
}

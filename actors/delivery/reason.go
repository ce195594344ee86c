package delivery

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Reasons for a call without an answer, beside those of package event.
const (
	ReasonTLS      = "tls_failed"
	ReasonDNS      = "dns_failed"
	ReasonCanceled = "call_canceled" // by us, such as when the node stops; not the vendor's fault
)

// CallError says that a call could not be made because of what is in it.
type CallError struct {
	Field  string // such as "url" or "to"
	Reason string
}

func (e *CallError) Error() string { return fmt.Sprintf("invalid %s in the call: %s", e.Field, e.Reason) }

// Reason gives the short reason for an Answer's Err: event.ReasonTimeout, event.ReasonBlocked,
// event.ReasonMisconfigured (a *CallError), ReasonDNS, ReasonTLS, ReasonCanceled, or
// event.ReasonConnection for the rest; "" for nil.
func Reason(err error) string {
	if err == nil {
		return ""
	}
	var (
		blocked *BlockedError
		call    *CallError
		dns     *net.DNSError
		timeout net.Error
	)
	switch {
	case errors.As(err, &blocked):
		return event.ReasonBlocked
	case errors.As(err, &call):
		return event.ReasonMisconfigured
	case errors.Is(err, context.Canceled):
		return ReasonCanceled
	case errors.As(err, &dns):
		return ReasonDNS
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return event.ReasonTimeout
	case isTLS(err):
		return ReasonTLS
	}
	return event.ReasonConnection
}

// Why tells people why an integration is not well: its health's reason, with the code of the last error in words.
func Why(h *event.Health) string {
	if h.LastError == "" {
		return h.Reason
	}
	return strings.Replace(h.Reason, h.LastError, inWords(h.LastError), 1)
}

// inWords says what went wrong with a call, by the reason that an attempt has. Reasons of vendors' own stay as they are.
func inWords(reason string) string {
	if code, ok := strings.CutPrefix(reason, "http_"); ok {
		status, _ := strconv.Atoi(code)
		return strings.TrimSpace("it responded with " + code + " " + http.StatusText(status))
	}
	words := map[string]string{
		event.ReasonTimeout:    "the request timed out",
		event.ReasonConnection: "the connection was refused or dropped",
		event.ReasonBlocked:    "its address is private and therefore blocked",
		event.ReasonClock:      "it rejected the signature because this node's clock is wrong",
		ReasonDNS:              "its host name could not be resolved",
		ReasonTLS:              "the TLS connection failed",
		ReasonCanceled:         "the call was cancelled because a node stopped",
	}[reason]
	return cmp.Or(words, reason)
}

// errNoTLS is a TLS failure of our own making: the server offers none.
var errNoTLS = errors.New("tls: the server does not offer STARTTLS; use implicit TLS, or none on a trusted network")

func isTLS(err error) bool {
	var (
		verify *tls.CertificateVerificationError
		record tls.RecordHeaderError
		host   x509.HostnameError
	)
	switch {
	case errors.As(err, &verify), errors.As(err, &record), errors.As(err, &host):
		return true
	}
	// The rest of crypto/tls's errors have no type, only this beginning, and net/http's one text.
	text := err.Error()
	return strings.Contains(text, "tls: ") || strings.Contains(text, "HTTP response to HTTPS client")
}

package event

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Call is the request for one delivery attempt, addressed and signed by an adapter. Exactly one of HTTP, Mail
// and Event is set.
type Call struct {
	HTTP  *HTTPCall
	Mail  *Mail
	Event *Event // an event to append to the log
	// Channels, if there are any, each get a copy of Event in place of its own channel.
	Channels []string
	// Recipient identifies the recipient if the vendor has a per-recipient rate limit. Otherwise it is empty.
	Recipient string
}

// HTTPCall is an HTTP request. Body is sent unchanged.
type HTTPCall struct {
	Method string
	URL    string
	Header http.Header
	Body   []byte
}

// Format prints only the method, host and body size, because the URL path, headers and body may contain secrets.
func (c HTTPCall) Format(f fmt.State, _ rune) {
	host := "?"
	if u, err := url.Parse(c.URL); err == nil {
		host = u.Host
	}
	_, _ = fmt.Fprintf(f, "%s %s (%d bytes)", c.Method, host, len(c.Body))
}

// Mail is an email message and the SMTP server to send it through.
type Mail struct {
	Host       string // SMTP server
	Port       int    // default 587, or 465 with implicit TLS
	TLS        string // "starttls" (default, required), "implicit" or "none"
	Username   string // "" for no authentication
	Password   Secret
	Token      Secret // access token that replaces the password (XOAUTH2)
	Grant      Secret // the credentials that obtained Token; mails with the same grant may share a connection
	From       string // RFC 5322 address, with or without a name
	ReplyTo    string // an address, or ""
	To         []string
	Later      []string // addresses in To, without display names, to leave out of this attempt
	MessageID  string   // without angle brackets; the same across retries
	Date       time.Time
	Subject    string
	Text       string
	HTML       string
	Calendar   string // an iCalendar object, or ""; a second object after it is attached separately
	CalMethod  string // METHOD of Calendar: "REQUEST" or "CANCEL"
	References string // Message-ID of the thread's first message, or ""

	Unsubscribe string // URL for one-click unsubscription (RFC 8058), or ""

	Header map[string]string // further header fields, in printable ASCII
}

// Format prints only the message ID, server and number of recipients. The other fields are personal or secret.
func (m Mail) Format(f fmt.State, _ rune) {
	_, _ = fmt.Fprintf(f, "mail %s through %s to %d recipients", m.MessageID, m.Host, len(m.To))
}

// Answer is the response to a Call. Err is set if there was no response: nothing was sent, the call timed out,
// or the connection broke.
type Answer struct {
	Status int // HTTP status or SMTP reply code (250 if accepted); for an event, 201 if appended and 200 if a duplicate
	Header http.Header
	Body   []byte // truncated to 64 KiB
	Err    error

	// General and Left apply only to email. General is set if the server rejected the message before it saw any
	// recipient, so it would reject any other message too. Left lists the addresses, without display names,
	// that an accepted message was not sent to. Body says why.
	General bool
	Left    []string
}

// MaxRetryAfter limits the delay that a vendor's "Retry-After" can request; if exceeded: the maximum applies.
const MaxRetryAfter = 24 * time.Hour

// RetryAfter returns the delay, measured from now, that the Retry-After header requests (RFC 9110 section
// 10.2.3). The header holds an HTTP date or a number of seconds, which may have a fraction. The result is at
// most MaxRetryAfter. It is 0 if the header is missing, malformed or in the past.
func (a *Answer) RetryAfter(now time.Time) time.Duration {
	text := strings.TrimSpace(a.Header.Get("Retry-After"))
	if text == "" {
		return 0
	}
	if strings.Trim(text, "0123456789.") == "" {
		seconds, err := strconv.ParseFloat(text, 64)
		switch {
		case seconds >= MaxRetryAfter.Seconds(): // includes values that overflow a float64
			return MaxRetryAfter
		case err != nil:
			return 0
		}
		return time.Duration(seconds * float64(time.Second))
	}
	at, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	return min(max(at.Sub(now), 0), MaxRetryAfter)
}

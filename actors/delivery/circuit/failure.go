package circuit

import "time"

// Class is the kind of an account's failure. The values are stored.
type Class string

// The classes of failure.
const (
	Throttled Class = "throttled" // the vendor limits the account's rate
	Denied    Class = "denied"    // the vendor blames the account, such as its password or quota
	Fault     Class = "fault"     // the vendor is down
)

// Cause describes a failure.
type Cause struct {
	Class  Class  `json:"class"`
	Reason string `json:"reason"` // the vendor's error code
	Detail string `json:"detail"` // the vendor's text, without addresses
}

// Failure is the result of a failed attempt.
type Failure struct {
	Cause
	RetryAfter time.Duration
}

// Sender identifies the recipient of an attempt, by hashes.
type Sender struct {
	Integration string `json:"integration"`
	Party       string `json:"party"` // the same for related recipients, such as the addresses of one supplier
}

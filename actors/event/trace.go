package event

import "strings"

// Offsets in a traceparent, 00-<32 hex: trace>-<16 hex: span>-<2 hex: flags> (W3C Trace Context, section 3.2).
const (
	traceParentBytes = 55
	traceStart       = len("00-")
	traceEnd         = traceStart + 32
	spanEnd          = traceEnd + len("-") + 16
)

// TraceID returns the trace ID in a W3C traceparent, as 32 hex digits. It returns "" if the traceparent is
// malformed or its version is not 00.
func TraceID(traceparent string) string {
	t := traceparent
	otherFormat := len(t) != traceParentBytes || !strings.HasPrefix(t, "00-")
	if otherFormat || t[traceEnd] != '-' || t[spanEnd] != '-' {
		return ""
	}
	for i := traceStart; i < len(t); i++ {
		c := t[i]
		inField := i != traceEnd && i != spanEnd
		notDigit := c < '0' || c > '9'
		notLetter := c < 'a' || c > 'f'
		if inField && notDigit && notLetter {
			return ""
		}
	}
	if strings.Trim(t[traceStart:traceEnd], "0") == "" || strings.Trim(t[traceEnd+1:spanEnd], "0") == "" {
		return ""
	}
	return t[traceStart:traceEnd]
}

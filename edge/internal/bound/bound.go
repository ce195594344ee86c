// Package bound holds the limits on outside text and numbers that several edge packages share.
package bound

import (
	"bytes"
	"fmt"
	"strings"
)

// maxMessageBytes limits an error message or a log field that may quote its input.
const maxMessageBytes = 4 << 10

// Message shortens a text that may quote input of any length. It cuts out the middle, because the remedy is
// usually at the end.
func Message(text string) string {
	if len(text) <= maxMessageBytes {
		return text
	}
	const gap = "…"
	keep := (maxMessageBytes - len(gap)) / 2
	return strings.ToValidUTF8(text[:keep], "") + gap + strings.ToValidUTF8(text[len(text)-keep:], "")
}

// Error returns err with its text shortened by [Message]. It returns nil if err is nil.
func Error(err error) error {
	if err == nil {
		return nil
	}
	return shortError{err}
}

type shortError struct{ cause error }

func (e shortError) Error() string { return Message(e.cause.Error()) }

func (e shortError) Unwrap() error { return e.cause }

const (
	// maxNumberBytes limits the size of a number; if exceeded: payload_number_too_long. No program needs longer ones.
	maxNumberBytes = 128
	// maxExponent limits the positive or negative exponent of a number, also in an event type's schema and example; if exceeded:
	// payload_number_too_long. Schemas compute with exact values, so their cost grows with the exponent.
	maxExponent = 999
)

// Number returns an error if a well-formed JSON number is too long or its exponent is out of range.
func Number(number []byte) error {
	if len(number) > maxNumberBytes {
		return fmt.Errorf("a number has %d characters; the limit is %d", len(number), maxNumberBytes)
	}
	for i, c := range number {
		if c != 'e' && c != 'E' {
			continue
		}
		exponent := 0
		for _, digit := range bytes.TrimLeft(number[i+1:], "+-") {
			if exponent = exponent*10 + int(digit-'0'); exponent > maxExponent {
				return fmt.Errorf("the exponent of the number %s is out of range; use an exponent from -%[2]d to %[2]d, or a string", string(number), maxExponent)
			}
		}
	}
	return nil
}

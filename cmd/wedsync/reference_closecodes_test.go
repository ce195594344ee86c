package main

import (
	"strconv"
	"testing"

	"github.com/wedsync/wedsync/edge/ws"
)

const protocolCodesFile = "edge/ws/codes.go"

func TestReferenceCloseCodes(t *testing.T) {
	t.Parallel()
	var p referencePage
	p.line("# Close codes\n\nThis page lists the codes with which a node disconnects a [client](../build/clients.md), ends a subscription or refuses a command.")
	p.line("It is generated from the code.")
	p.line("\n## Disconnects\n\nThe code is in the WebSocket close frame, or in the last message of an HTTP stream. An SDK that reconnects recovers the missed events.")
	p.line("\n| code | reason | SDK reconnects | cause |\n| --- | --- | --- | --- |")
	for _, c := range constantsOfFile(t, protocolCodesFile, "Close") {
		number, err := strconv.ParseUint(c.value, 10, 16)
		if err != nil {
			t.Fatal(err)
		}
		code := ws.CloseCode(number)
		p.line("| %d | %s | %s | %s |", number, code.Reason(), sdkReconnects(code), withCodeSpans(c.comment))
	}
	p.line("\n## Ended subscriptions\n\nAfter a code below 2500, the SDK stays unsubscribed. After any other code, it subscribes again and recovers.")
	p.protocolCodes(t, "Unsubscribe")
	p.line("\n## Error replies\n\nA code of 400 or above is the HTTP status of a rejected event, and its message starts with the error code. These are the others:")
	p.protocolCodes(t, "Err")
	p.check(t, "close-codes.md")
}

func (p *referencePage) protocolCodes(t *testing.T, prefix string) {
	t.Helper()
	p.line("\n| code | cause |\n| --- | --- |")
	for _, c := range constantsOfFile(t, protocolCodesFile, prefix) {
		p.line("| %s | %s |", c.value, withCodeSpans(c.comment))
	}
}

// sdkReconnects applies the SDKs' rule, which ws.CloseCode describes.
func sdkReconnects(code ws.CloseCode) string {
	if code == ws.CloseMessageSize || code >= 3500 && code < 4000 || code >= 4500 {
		return "no"
	}
	return "yes"
}

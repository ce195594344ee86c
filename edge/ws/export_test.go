package ws

// Reconnects reports whether the SDKs reconnect automatically after this code.
func (c CloseCode) Reconnects() bool {
	terminal := c >= 3500 && c <= 3999
	customTerminal := c >= 4500 && c <= 4999
	return c != CloseMessageSize && !terminal && !customTerminal
}

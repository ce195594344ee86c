package wsclient

import (
	"errors"
	"fmt"
)

var (
	// ErrClosed means that the client was closed by Close.
	ErrClosed = errors.New("the client is closed")
	// ErrDisconnected means that the connection broke before a command's reply arrived. The server may or may
	// not have run the command.
	ErrDisconnected = errors.New("the connection broke")
)

// Error is the server's error reply to a command. Package edge/ws lists the codes.
type Error struct {
	Code      uint32
	Message   string
	Temporary bool // the same command may succeed later
}

func (e *Error) Error() string { return fmt.Sprintf("refused with %d: %s", e.Code, e.Message) }

// CloseError holds the code and reason with which the server closed the connection.
type CloseError struct {
	Code   uint16
	Reason string
}

func (e *CloseError) Error() string { return fmt.Sprintf("closed with %d: %s", e.Code, e.Reason) }

// Terminal reports whether the code forbids reconnecting (client.proto, message Disconnect).
func (e *CloseError) Terminal() bool {
	builtIn := e.Code >= 3500 && e.Code < 4000
	custom := e.Code >= 4500 && e.Code < 5000
	return e.Code == 1009 || builtIn || custom
}

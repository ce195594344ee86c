package main

import (
	"io"
	"os"
	"slices"
	"strings"

	"github.com/mattn/go-isatty"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// newLogger returns a logger that writes to standard error. The format "auto" means console output on a
// terminal and JSON elsewhere. The node applies the log level itself.
func newLogger(w world, c node.LoggingConfig) zerolog.Logger {
	out := w.stderr
	if c.Format == "console" || c.Format == "auto" && terminal(out) {
		out = zerolog.ConsoleWriter{Out: out, TimeFormat: "15:04:05.000", NoColor: !w.useColor(out)}
	}
	return zerolog.New(out).With().Timestamp().Logger()
}

// terminal reports whether an input or output is a terminal.
func terminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// useColor reports whether output to out should be colored. It honors NO_COLOR (no-color.org).
func (w world) useColor(out io.Writer) bool {
	return terminal(out) && !slices.ContainsFunc(w.environ, func(e string) bool {
		value, ok := strings.CutPrefix(e, "NO_COLOR=")
		return ok && value != ""
	})
}

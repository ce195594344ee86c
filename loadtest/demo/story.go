package demo

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
)

// story prints the demo's progress, one line per step. It is safe for concurrent use.
type story struct {
	mu      sync.Mutex
	out     io.Writer
	colour  bool
	from    time.Time // step times are measured from here
	seconds bool      // step times are in seconds instead of milliseconds
}

// ANSI color codes.
const (
	bold   = "1"
	green  = "32"
	yellow = "33"
	red    = "31"
	grey   = "90"
)

func (s *story) paint(code, text string) string {
	if !s.colour {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// scene prints a scene's heading.
func (s *story) scene(name, about string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(s.out, "\n%s  %s\n", s.paint(bold, name), s.paint(grey, about))
	s.from = time.Now()
}

// begin prints a line and resets the clock for the following steps.
func (s *story) begin(format string, args ...any) {
	s.mu.Lock()
	s.from = time.Now()
	s.mu.Unlock()
	s.act(format, args...)
}

func (s *story) act(format string, args ...any)  { s.line(bold, ">", format, args...) }
func (s *story) step(format string, args ...any) { s.line(green, "✓", format, args...) }
func (s *story) note(format string, args ...any) { s.line(yellow, "·", format, args...) }
func (s *story) fail(text string)                { s.line(red, "✗", "%s", text) }

func (s *story) line(colour, mark, format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	took := fmt.Sprintf("%7.1f ms", float64(time.Since(s.from).Microseconds())/1000)
	if s.seconds {
		took = fmt.Sprintf("%5.2f s", time.Since(s.from).Seconds())
	}
	fmt.Fprintf(s.out, "  %s %s  %s\n", s.paint(colour, mark), s.paint(grey, took), fmt.Sprintf(format, args...))
}

// table prints rows whose cells are separated by tabs. The first row is the header.
func (s *story) table(rows []string) {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	for _, row := range rows {
		fmt.Fprintln(w, "    "+row)
	}
	_ = w.Flush()
	header, body, _ := strings.Cut(text.String(), "\n")

	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(s.out, "\n%s\n%s", s.paint(grey, header), body)
}

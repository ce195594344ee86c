package cli

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
)

// Printer writes a command's output as text or as JSON.
type Printer struct {
	Out  io.Writer
	JSON bool
}

// Object writes v as one indented JSON document.
func (p Printer) Object(v any) error {
	e := json.NewEncoder(p.Out)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// Line writes v as JSON on one line, for streams.
func (p Printer) Line(v any) error {
	e := json.NewEncoder(p.Out)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// Say writes one line of text.
func (p Printer) Say(format string, args ...any) {
	fmt.Fprintf(p.Out, format+"\n", args...)
}

// Note writes one line of text, unless the output is JSON.
func (p Printer) Note(message string) {
	if !p.JSON {
		p.Say("%s", message)
	}
}

// Result writes v if the output is JSON, and the formatted message otherwise.
func (p Printer) Result(v any, format string, args ...any) error {
	if p.JSON {
		return p.Object(v)
	}
	p.Say(format, args...)
	return nil
}

// Table writes a header and rows in aligned columns.
func (p Printer) Table(head []string, rows [][]string) error {
	w := tabwriter.NewWriter(p.Out, 0, 0, 2, ' ', 0)
	for n, row := range append([][]string{head}, rows...) {
		cells := make([]string, len(row))
		for i, cell := range row {
			if cells[i] = Plain(cell); cell == "" && n > 0 {
				cells[i] = "-"
			}
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	return w.Flush()
}

// Continued returns the rows of one item whose last column has several lines.
func Continued(cells, lines []string) [][]string {
	rows := [][]string{slices.Concat(cells, []string{""})}
	for i, line := range lines {
		if i > 0 {
			rows = append(rows, slices.Repeat([]string{" "}, len(cells)+1))
		}
		rows[i][len(cells)] = line
	}
	return rows
}

// List writes items as JSON, or as a table whose rows come from row.
func List[T any](p Printer, items []T, head []string, row func(T) []string) error {
	if p.JSON {
		return p.Object(items)
	}
	return p.Table(head, Convert(items, row))
}

// Section writes an empty line and a table of items, unless there are none.
func Section[T any](p Printer, items []T, head []string, row func(T) []string) error {
	if len(items) == 0 {
		return nil
	}
	p.Say("")
	return List(p, items, head, row)
}

// Confirm asks a question, and returns an error unless the answer is yes.
func (p Printer) Confirm(stdin io.Reader, question string) error {
	p.Say("%s [y/N]", question)
	answer, _ := bufio.NewReader(stdin).ReadString('\n')
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer != "y" && answer != "yes" {
		return errors.New("nothing was changed")
	}
	return nil
}

// PrintDone prints a confirmation message, or the response as one line of JSON.
func PrintDone(p Printer, message string, answer any) error {
	if p.JSON {
		return p.Line(answer)
	}
	p.Say("%s", message)
	return nil
}

// Every calls tick with the elapsed time at each interval, until stop is called.
func Every(interval time.Duration, tick func(elapsed time.Duration)) (stop func()) {
	began, ended := time.Now(), make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		for ticks := time.Tick(interval); ; {
			select {
			case <-ticks:
				tick(time.Since(began).Round(time.Second))
			case <-ended:
				return
			}
		}
	})
	return func() { close(ended); running.Wait() }
}

// Convert returns the result of to for each item.
func Convert[T, U any](items []T, to func(T) U) []U {
	all := make([]U, len(items))
	for i, item := range items {
		all[i] = to(item)
	}
	return all
}

// ShowNotes prints how a table was interpreted.
func ShowNotes(out io.Writer, notes []string) {
	for _, note := range notes {
		fmt.Fprintln(out, "note:", note)
	}
}

// ProgressInterval is how often a long-running command prints its progress.
const ProgressInterval = 2 * time.Second

// PrintElapsed prints the elapsed time periodically, until stop is called.
func PrintElapsed(to io.Writer) (stop func()) {
	return Every(ProgressInterval, func(elapsed time.Duration) { fmt.Fprintf(to, "the node is searching its log (%v elapsed)\n", elapsed) })
}

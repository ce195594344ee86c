package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
	"unicode"
)

// printer writes a command's output as text or as JSON.
type printer struct {
	out  io.Writer
	json bool
}

// object writes v as one indented JSON document.
func (p printer) object(v any) error {
	e := json.NewEncoder(p.out)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// line writes v as JSON on one line, for streams.
func (p printer) line(v any) error {
	e := json.NewEncoder(p.out)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// say writes one line of text.
func (p printer) say(format string, args ...any) {
	fmt.Fprintf(p.out, format+"\n", args...)
}

// note writes one line of text, unless the output is JSON.
func (p printer) note(message string) {
	if !p.json {
		p.say("%s", message)
	}
}

// result writes v if the output is JSON, and the formatted message otherwise.
func (p printer) result(v any, format string, args ...any) error {
	if p.json {
		return p.object(v)
	}
	p.say(format, args...)
	return nil
}

// table writes a header and rows in aligned columns.
func (p printer) table(head []string, rows [][]string) error {
	w := tabwriter.NewWriter(p.out, 0, 0, 2, ' ', 0)
	for n, row := range append([][]string{head}, rows...) {
		cells := make([]string, len(row))
		for i, cell := range row {
			if cells[i] = plain(cell); cell == "" && n > 0 {
				cells[i] = "-"
			}
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	return w.Flush()
}

// list writes items as JSON, or as a table whose rows come from row.
func list[T any](p printer, items []T, head []string, row func(T) []string) error {
	if p.json {
		return p.object(items)
	}
	return p.table(head, convert(items, row))
}

// section writes an empty line and a table of items, unless there are none.
func section[T any](p printer, items []T, head []string, row func(T) []string) error {
	if len(items) == 0 {
		return nil
	}
	p.say("")
	return list(p, items, head, row)
}

// plain replaces unprintable characters with spaces, so that text from the network cannot control the terminal.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, text)
}

// short truncates text to n characters.
func short(text string, n int) string {
	runes := []rune(text)
	if len(runes) <= n {
		return text
	}
	return string(runes[:n-1]) + "…"
}

func clock(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Local().Format("2006-01-02 15:04:05Z07:00")
}

// percent formats a share. It never rounds up to 100 %.
func percent(share float64) string {
	if share < 1 {
		share = min(share, 0.9999)
	}
	return fmt.Sprintf("%.2f %%", 100*share)
}

// confirm asks a question, and returns an error unless the answer is yes.
func (p printer) confirm(stdin io.Reader, question string) error {
	p.say("%s [y/N]", question)
	return readConfirmation(stdin)
}

// readConfirmation returns an error unless the next line says yes.
func readConfirmation(stdin io.Reader) error {
	answer, _ := bufio.NewReader(stdin).ReadString('\n')
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer != "y" && answer != "yes" {
		return errors.New("nothing was changed")
	}
	return nil
}

// printDone prints a confirmation message, or the response as one line of JSON.
func printDone(p printer, message string, answer any) error {
	if p.json {
		return p.line(answer)
	}
	p.say("%s", message)
	return nil
}

// numbers returns a row that has a label and counts.
func numbers(label string, counts ...int) []string {
	return append([]string{label}, convert(counts, strconv.Itoa)...)
}

// every calls tick with the elapsed time at each interval, until stop is called.
func every(interval time.Duration, tick func(elapsed time.Duration)) (stop func()) {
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

// convert returns the result of to for each item.
func convert[T, U any](items []T, to func(T) U) []U {
	all := make([]U, len(items))
	for i, item := range items {
		all[i] = to(item)
	}
	return all
}

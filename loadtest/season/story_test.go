package season_test

import (
	"fmt"
	"strconv"
	"strings"
)

const (
	storyTime    = "Mon _2 Jan 15:04:05"
	lastMessages = 4
)

// String tells the story of a failure: the steps, the findings, what the first affected supplier read, and how to replay it.
func (o outcome) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d:\n%s\n\n", o.script.seed, strings.Join(o.story, "\n"))
	if o.err != nil {
		fmt.Fprintf(&b, "! the run stopped: %v\n", o.err)
	}
	for _, f := range o.findings {
		fmt.Fprintf(&b, "! %s\n", f)
	}
	if len(o.findings) > 0 {
		b.WriteString(o.findings[0].received())
	}
	fmt.Fprintf(&b, "\nReplay: %s", o.script.command())
	return b.String()
}

func (f finding) String() string {
	if e := f.evidence; e != nil {
		return fmt.Sprintf("%s: %s at %s (row %q): %s", f.check, e.name, e.wedding.id, e.row.State, f.problem)
	}
	return f.check + ": " + f.problem
}

// received quotes the last things that she or her CRM received.
func (f finding) received() string {
	e := f.evidence
	if e == nil {
		return ""
	}
	var b strings.Builder
	if f.check == "crm" {
		fmt.Fprintf(&b, "\n%s's CRM last got:\n", e.name)
		for _, c := range tail(e.calls, lastMessages) {
			fmt.Fprintf(&b, "%s  %s %s %v\n", c.at.Format(storyTime), c.WeddingID, c.Type, c.statements())
		}
		return b.String()
	}
	fmt.Fprintf(&b, "\n%s last read:\n", e.name)
	for _, m := range tail(e.inbox, lastMessages) {
		fmt.Fprintf(&b, "%s  %s: %s\n", m.at.Format(storyTime), m.to, m.headline())
	}
	for _, m := range tail(e.inbox, 1) {
		text, _, _ := strings.Cut(m.text, "\n-- \n")
		for _, line := range strings.Split(text, "\n")[1:] {
			if line != "" {
				fmt.Fprintf(&b, "    | %s\n", line)
			}
		}
	}
	return b.String()
}

func tail[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }

func (s script) command() string {
	args := fmt.Sprintf("-features %s -from %d -seeds 1", s.features, s.seed)
	if s.nodes > 1 {
		args += fmt.Sprint(" -nodes ", s.nodes)
	}
	if len(s.omitted) > 0 {
		args += " -omit " + s.omitted.String()
	}
	return "make season ARGS='" + args + "'"
}

// stepList is the numbers of some steps. It is a [flag.Value].
type stepList []int

func (l *stepList) String() string {
	var words []string
	for _, number := range *l {
		words = append(words, strconv.Itoa(number))
	}
	return strings.Join(words, ",")
}

func (l *stepList) Set(text string) error {
	for word := range strings.SplitSeq(text, ",") {
		number, err := strconv.Atoi(word)
		if err != nil {
			return err
		}
		*l = append(*l, number)
	}
	return nil
}

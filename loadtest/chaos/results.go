package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"

	"github.com/wedsync/wedsync/loadtest/checker"
)

// result is the outcome of one round.
type result struct {
	Fault    string          `json:"fault"`
	Report   *checker.Report `json:"report"` // nil: the round was not finished
	Waits    waits           `json:"waits"`
	Limited  bool            `json:"limited"` // the waits are judged
	Late     []*wait         `json:"late,omitempty"`
	Problems []string        `json:"problems,omitempty"` // the failed checks of the faults themselves
	Strange  []string        `json:"strange,omitempty"`

	load    *load
	whole   bool // the round was finished
	faults  []injection
	history *checker.History
}

// measure records the round's waits.
func (r *result) measure(m waitMeter, t topology) {
	r.Waits = m.longest()
	r.Limited = t.limitsWaits(m.faults)
	if r.Limited {
		r.Late = m.overLimit()
	}
}

// findings describes the checker's first findings, and the late events.
func (r *result) findings() (lines []string) {
	if r.Report != nil && !r.Report.Clean() {
		lines = append(lines, r.Report.Findings[:min(3, len(r.Report.Findings))]...)
	}
	for _, late := range r.Late {
		lines = append(lines, fmt.Sprintf("%s; the limit is %.1f s", late, late.Limit.Seconds()))
	}
	return lines
}

func (r *result) hasProblems() bool { return len(r.Problems) > 0 }

// tooSlow reports whether a round's waits fail the campaign.
func (c *campaign) tooSlow(r *result) bool { return !c.lenient && len(r.Late) > 0 }

func writeJSON(out io.Writer, results []*result) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(results)
}

func writeTable(out io.Writer, results []*result) error {
	if len(results) == 0 {
		return nil // there was no cluster
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "fault\taccepted\trefused\tfailed\tunanswered\tslowest\tnot allowed\tlost\treordered\tduplicates\tstale\twrong\tsuperseded\tcorrected\toutdated\tpublisher wait\tsubscriber wait\tvendor wait")
	for _, r := range results {
		if p := r.Report; p != nil {
			fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%.1f s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%.1f s\t%.1f s\t%.1f s\n", r.Fault,
				p.Accepted, p.Refused, p.Failed, p.Unanswered, p.Slowest.Seconds(), p.NotAllowed,
				p.Lost, p.Reordered, p.Duplicates, p.Stale, p.Wrong, p.Superseded, p.Corrected, p.Outdated,
				r.Waits.Publisher.Length.Seconds(), r.Waits.Subscriber.Length.Seconds(), r.Waits.Vendor.Length.Seconds())
		}
	}
	err := w.Flush()
	for _, r := range results {
		for _, line := range slices.Concat(r.Problems, r.findings()) {
			fmt.Fprintf(out, "%s: %s\n", r.Fault, line)
		}
	}
	return err
}

// leave removes the campaign's directory if all rounds passed and keepAll is false. Otherwise it saves the
// results there and reports the path.
func (c *campaign) leave(results []*result, keepAll bool, err error) error {
	if slices.ContainsFunc(results, func(r *result) bool { return r.Report != nil && !r.Report.Clean() }) {
		err = errors.Join(err, errors.New("events were lost, reordered or wrong, a vendor ended on a stale value, or publishes failed in a way that no fault allows"))
	}
	if slices.ContainsFunc(results, c.tooSlow) {
		err = errors.Join(err, errors.New("an event waited longer than its fault allows; on a busy machine, use -lenient"))
	}
	if slices.ContainsFunc(results, (*result).hasProblems) {
		err = errors.Join(err, errors.New("the nodes did not react to a fault as they must"))
	}
	if err == nil && !keepAll {
		return os.RemoveAll(c.dir)
	}
	kept := keep(filepath.Join(c.dir, "results.json"), results)
	for i, r := range results {
		clean := r.Report != nil && r.Report.Clean()
		failed := !clean || c.tooSlow(r) || r.hasProblems()
		if keepAll || failed {
			kept = errors.Join(kept, keep(filepath.Join(c.dir, fmt.Sprintf("history-%d.json", i)), r.history))
		}
	}
	if err == nil && kept == nil {
		fmt.Fprintln(c.progress, "the nodes' logs and the results are in", c.dir)
		return nil
	}
	return errors.Join(err, kept, fmt.Errorf("the nodes' logs, the results and the histories of failed or unfinished rounds are in %s", c.dir))
}

func keep(path string, what any) error {
	data, err := json.MarshalIndent(what, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o600)
}

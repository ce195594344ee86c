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
	Fault   string          `json:"fault"`
	Report  *checker.Report `json:"report"` // nil: the round was not finished
	Waits   waits           `json:"waits"`
	Limited bool            `json:"limited"` // waitLimit applies
	Strange []string        `json:"strange,omitempty"`

	load    *load
	whole   bool // the round was finished
	faults  []checker.Window
	history *checker.History
}

// overLimit returns the round's longest waits that exceed waitLimit, if the limit applies.
func (r *result) overLimit() []*wait {
	if !r.Limited {
		return nil
	}
	longest := []*wait{&r.Waits.Publisher, &r.Waits.Subscriber, &r.Waits.Vendor}
	return slices.DeleteFunc(longest, func(w *wait) bool { return w.Length <= waitLimit })
}

// tooSlow reports whether a round's waits fail the campaign.
func (c *campaign) tooSlow(r *result) bool { return !c.lenient && len(r.overLimit()) > 0 }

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
		if r.Report != nil && !r.Report.Clean() {
			for _, f := range r.Report.Findings[:min(3, len(r.Report.Findings))] {
				fmt.Fprintf(out, "%s: %s\n", r.Fault, f)
			}
		}
		for _, late := range r.overLimit() {
			fmt.Fprintf(out, "%s: %s; the limit is %.0f s\n", r.Fault, late, waitLimit.Seconds())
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
		err = errors.Join(err, fmt.Errorf("the fault of one node delayed an event by more than %.0f s; on a busy machine, use -lenient", waitLimit.Seconds()))
	}
	if err == nil && !keepAll {
		return os.RemoveAll(c.dir)
	}
	kept := keep(filepath.Join(c.dir, "results.json"), results)
	for i, r := range results {
		if keepAll || r.Report == nil || !r.Report.Clean() || c.tooSlow(r) {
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

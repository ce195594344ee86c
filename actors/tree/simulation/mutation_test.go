package simulation_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// mutation is a bug, written as an exact replacement in the product's source.
type mutation struct {
	name, file, old, bug string
	symptom              string // a part of the findings, or "" if the bug has several symptoms
}

const (
	coreDir      = "../../delivery/core/"
	rulesDir     = "../../wedding/"
	progressFile = "../../../cluster/progress/progress.go"
)

var mutations = []mutation{
	{
		name: "a grant is sent twice", file: coreDir + "grant.go",
		old: "l.grants[d] = false", bug: "", symptom: "under a grant",
	},
	{
		name: "an Inbox on standby reads its queue", file: coreDir + "sync.go",
		old: " && !in.standby", bug: "",
	},
	{
		name: "a repeat leaves out later events", file: coreDir + "send.go",
		old: "in.history.rewind(t)", bug: "", symptom: "lane of",
	},
	{
		name: "the routing offset is not clamped", file: progressFile,
		old: "if m.Next == 0 || m.Next-1 <= last {", bug: "if true {", symptom: "never got",
	},
	{
		name: "an ordinary event passes a held one", file: coreDir + "sync.go",
		old: "in.scheduled[in.cfg.ScheduleKey(w.Delivery)] = true", bug: "",
	},
	{
		name: "a new Inbox forgets the held lanes", file: coreDir + "sync.go",
		old: "range m.Scheduled {", bug: "range m.Scheduled[:0] {",
	},
	{
		name: "an offer enters its lane before the log is read", file: coreDir + "receive.go",
		old: " && in.received[0].look <= in.looks.done", bug: "",
	},
	{
		name: "an offer passes unread queue entries", file: coreDir + "receive.go",
		old: "case in.queue.backlog || ", bug: "case ",
	},
	{
		name: "an urgent entry is fetched without the earlier ones of its lane", file: coreDir + "lookahead.go",
		old: "e.position <= *upTo.Of(priority.Urgent)", bug: "e.position == *upTo.Of(priority.Urgent)",
	},
	{
		name: "an entry is fetched past one that had no room", file: coreDir + "lookahead.go",
		old: "delete(last, e.channel)", bug: "",
	},
	{
		name: "an offer passes a deferred one", file: coreDir + "receive.go",
		old: "in.blocked[t.lane] || ", bug: "",
	},
	{
		name: "an offer is stored without the earlier ones of its lane", file: coreDir + "sync.go",
		old: " || in.blocked[t.lane]", bug: "",
	},
	{
		name: "an offer is accepted after a gap", file: coreDir + "receive.go",
		old: "case m.Inbox != in.cfg.ID || m.First > s.received:", bug: "case m.Inbox != in.cfg.ID:",
	},
	{
		name: "a delivery is settled before earlier ones whose reply was lost", file: coreDir + "offers.go",
		old: "case r.Number > l.replies+1: // a reply was lost\n", symptom: "lane of",
		bug: "case r.Number > l.replies+1:\nfor _, number := range r.Acks { o.acknowledge(l, number) }\n",
	},
	{
		name: "an offer is acknowledged before earlier entries are removed", file: coreDir + "sync.go",
		old: "in.pickRemovable(s, remove || forGood)", bug: "in.pickRemovable(s, remove || s.Look)", symptom: "lane of",
	},
	{
		name: "removals are not synced", file: coreDir + "sync.go",
		old: "s.Durable, in.queue.durable = true, true", bug: "", symptom: "lane of",
	},
	{
		name: "a lane goes back before newer entries are removed", file: coreDir + "send.go",
		old: "\tswitch {\n\tcase slices.ContainsFunc(in.finished", // it ends on an older event, or on an older value
		bug: "\tswitch {\n\tcase true:\n\t\tin.history.rewind(t)\n\t\treturn true\n\tcase slices.ContainsFunc(in.finished",
	},
	{
		name: "a handover does not wait for acknowledgements", file: coreDir + "offers.go",
		old: "{ return o.pending }", bug: "{ return 0 }", symptom: "which no fault explains",
	},
	{
		name: "a notice of a queue entry is ignored", file: coreDir + "sync.go",
		old: " || in.queue.noticed > in.queue.known", bug: "",
	},
	{
		name: "a failed trial turns the earlier deliveries into duplicates", file: coreDir + "send.go",
		old: "if !t.OnTrial() {", bug: "if true {",
	},
	{
		name: "a restart forgets Retry-After", file: coreDir + "send.go",
		old: "r.Throttled = in.throttled", bug: "", symptom: "before its retry time",
	},
	{
		name: "one held lane sends all lanes through the queue", file: coreDir + "receive.go",
		old: " && in.scheduled[in.cfg.ScheduleKey(d)]", bug: "", symptom: "its lane is never held",
	},
	{
		name: "a delivery is released before its wedding is saved", file: coreDir + "sync.go",
		old: " || t.unsaved", bug: "", symptom: "still expects",
	},
	{
		name: "a checkpoint does not repeat a lost report", file: rulesDir + "tracking/recipients.go",
		old: "!p.state().observed() && p.belongsTo(c)", bug: "false",
	},
	{
		name: "no correction follows an older value", file: rulesDir + "messaging/report.go",
		old: "len(correctable) > 0", bug: "len(correctable) < 0", symptom: "stale",
	},
	{
		name: "an attempt without a response is ignored", file: rulesDir + "tracking/pending.go",
		old: "ended, _ := r.finish(c); ended.attempted", bug: "ended, _ := r.finish(c); ended.lost", symptom: "stale",
	},
	{
		name: "a second setback gets the same correction", file: rulesDir + "tracking/recipient.go",
		old: "r.Setbacks++", bug: "", symptom: "stale",
	},
	{
		name: "a skip forgets a restated value", file: rulesDir + "tracking/pending.go",
		old: "r.Stated(c)", bug: "", symptom: "stale",
	},
	{
		name: "one newer value supersedes a delivery", file: rulesDir + "tracking/recipient.go",
		old: "case !ok || !delivered.Stamp.After(f.Stamp) ||", bug: "case !ok ||", symptom: "was skipped",
	},
}

// apply returns the absolute path of the mutated file and its new contents.
func (m mutation) apply(t *testing.T) (path, source string) {
	t.Helper()
	path, err := filepath.Abs(m.file)
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(string(data), m.old); n != 1 {
		t.Fatalf("%s contains %q %d times, want once; update the mutation %q", m.file, m.old, n, m.name)
	}
	return path, strings.Replace(string(data), m.old, m.bug, 1)
}

func TestMutationsApply(t *testing.T) {
	t.Parallel()
	for _, m := range mutations {
		m.apply(t)
	}
}

// TestLongSimulationFindsMutations builds the command with each bug, and requires a seed that fails.
func TestLongSimulationFindsMutations(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	const seeds = "20000"
	for _, m := range mutations {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			mutant, overlay, binary := filepath.Join(dir, "mutant.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "simulate")
			path, source := m.apply(t)
			replace, err := json.Marshal(map[string]map[string]string{"Replace": {path: mutant}})
			if err := errors.Join(err, os.WriteFile(mutant, []byte(source), 0o600), os.WriteFile(overlay, replace, 0o600)); err != nil {
				t.Fatal(err)
			}
			build := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-w", "-overlay", overlay, "-o", binary, "./simulate")
			if out, err := build.CombinedOutput(); err != nil {
				t.Fatalf("building the mutant: %v\n%s", err, out)
			}
			out, err := exec.CommandContext(t.Context(), binary, "-seeds", seeds, "-workers", "1").CombinedOutput()
			_, failure, found := strings.Cut(string(out), "seed ")
			if err == nil || !found {
				t.Fatalf("%s seeds did not find the bug: %v\n%s", seeds, err, out[max(0, len(out)-200):])
			}
			if !strings.Contains(failure, m.symptom) || strings.Contains(failure, "panic:") {
				t.Fatalf("want a finding with %q and no panic, got seed %s", m.symptom, failure)
			}
			t.Log("seed", strings.Join(strings.SplitN(failure, "\n", 3)[:2], ""))
		})
	}
}

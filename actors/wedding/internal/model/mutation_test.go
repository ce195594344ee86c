package model_test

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

// mutation is a bug, written as an exact replacement in a part of the wedding.
type mutation struct {
	name, file, old, bug string
	symptom              string // a part of the finding
}

var mutations = []mutation{
	{
		name: "a change erases a decline", file: "messaging/rowstate.go", symptom: "rule 3: the decline",
		old: "row.Decline != nil {", bug: "row.Decline != nil && answers.Answered(p, asked) {",
	},
	{
		name: "any yes withdraws a decline", file: "answers/decline.go", symptom: "rule 3: the decline",
		old: "explicit := a.Withdraws ||", bug: "explicit := true ||",
	},
	{
		name: "a decline of an old message is ignored", file: "answers/answer.go", symptom: "rule 3: the decline",
		old: "changed && !a.Declined {", bug: "changed {",
	},
	{
		name: "a comment is not kept", file: "answers/answer.go", symptom: "remarks of",
		old: "bk.Remarks.keepComment(key, &a)", bug: "",
	},
	{
		name: "a reply leaves the row counted", file: "answers/remark.go", symptom: "rule 1: preflight counts",
		old: "r.Kind == RemarkReply || ", bug: "",
	},
	{
		name: "a maybe leaves the yes", file: "answers/remark.go", symptom: "is confirmed without a yes",
		old: "p.forgetAnswer()", bug: "",
	},
	{
		name: "a postponement leaves people confirmed", file: "brief/cache.go", symptom: "is confirmed without a yes",
		old: `value == "" && !sn.Facts.Stated(name)`, bug: `value == "" && (name == facts.Start || name == facts.End || !sn.Facts.Stated(name))`,
	},
	{
		name: "a newcomer is never told", file: "messaging/comparison.go", symptom: "was never told",
		old: "Introduces: facts.IsStart(name) || name == facts.Place", bug: "Introduces: false",
	},
	{
		name: "a new address is never told", file: "tracking/recipients.go", symptom: "was never told",
		old: `r.Contact != "" && r.Contact != Fingerprint(&m)`, bug: "false",
	},
	{
		name: "a system is left on the old end", file: "tracking/state.go", symptom: "was never told the end",
		old: "return r.Personal || !tr.Snapshot.HasPolicy ||", bug: "return name == facts.End || r.Personal || !tr.Snapshot.HasPolicy ||",
	},
	{
		name: "a removed supplier is not told", file: "messaging/removal.go", symptom: "not told of the removal",
		old: "return tracking.MayKnowWedding(r) || answered", bug: "return tracking.MayKnowWedding(r) && answered",
	},
	{
		name: "an empty wedding passes", file: "readiness/checker.go", symptom: "without participants",
		old: "!slices.ContainsFunc(ck.Team.Active(), booked) && !cancelled", bug: "booked == nil",
	},
	{
		name: "a moved item leaves people confirmed", file: "runsheet/sheets.go", symptom: "the schedule",
		old: `return start + ":" + facts.Hash(`, bug: `return start[:0] + ":" + facts.Hash(`,
	},
	{
		name: "another supplier's item is asked about", file: "runsheet/sheets.go", symptom: "rule 4",
		old: "!item.forEverybody() && item.concerns(roles)", bug: "!item.forEverybody()",
	},
	{
		name: "everybody is told of every item", file: "messaging/route.go", symptom: "who gets",
		old: "Selective: s.Confirm != nil || participant &&", bug: "Selective: false &&",
	},
	{
		name: "an edit swallows a delay", file: "messaging/comparison.go", symptom: "was never told the start",
		old: "isItems || f.Shared", bug: "isItems",
	},
	{
		name: "a pending delivery is skipped after a takeover", file: "channelrouting.go", symptom: "but stays pending",
		old: "r.AwaitsEvent(s.Stamp.Seq) || ", bug: "",
	},
}

// apply returns the absolute path of the mutated file and its new contents.
func (m mutation) apply(t *testing.T) (path, source string) {
	t.Helper()
	path = must(filepath.Abs("../../" + m.file))
	source = string(must(os.ReadFile(path)))
	if n := strings.Count(source, m.old); n != 1 {
		t.Fatalf("%s contains %q %d times, want once; update the mutation %q", m.file, m.old, n, m.name)
	}
	return path, strings.Replace(source, m.old, m.bug, 1)
}

func TestMutationsApply(t *testing.T) {
	t.Parallel()
	for _, m := range mutations {
		m.apply(t)
	}
}

// TestLongModelFindsMutations runs TestModel with each bug, and requires a seed that fails.
func TestLongModelFindsMutations(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	for _, m := range mutations {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			mutant, overlay := filepath.Join(dir, "mutant.go"), filepath.Join(dir, "overlay.json")
			path, source := m.apply(t)
			replace, err := json.Marshal(map[string]map[string]string{"Replace": {path: mutant}})
			if err := errors.Join(err, os.WriteFile(mutant, []byte(source), 0o600), os.WriteFile(overlay, replace, 0o600)); err != nil {
				t.Fatal(err)
			}
			out, err := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-ldflags=-w", "-overlay", overlay, "-cpu=1", "-run=^TestModel$", ".", "-seeds=5000").CombinedOutput()
			_, failure, _ := strings.Cut(string(out), "seed ")
			if failure, _, _ = strings.Cut(failure, "\n"); err == nil || !strings.Contains(failure, m.symptom) {
				t.Fatalf("want a finding with %q, got: %v\n%s", m.symptom, err, out)
			}
			t.Log("seed", failure)
		})
	}
}

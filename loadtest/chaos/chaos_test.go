package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

func TestWrongArguments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args []string
		says string
	}{
		{[]string{"-faults", "flood"}, `unknown fault "flood"`},
		{[]string{"-faults", "kill worker"}, `unknown fault "kill worker" for the topology cores`},
		{[]string{"-topology", "ring"}, `unknown topology "ring"; use one of cores, `},
		{[]string{"-binary", "/nonexistent/wedsync"}, `build it with "make build"`},
		{[]string{"-pace", "-1s"}, "-pace is -1s; use a positive interval"},
		{[]string{"-sync-delay", "-3ms"}, "-sync-delay is -3ms; use 0 or a positive duration"},
		{[]string{"-rounds", "many"}, `invalid value "many" for flag -rounds`},
	} {
		if err := must.Catch(func() { run(t.Context(), c.args, t.Output(), t.Output()) }); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%v: %v; want %q", c.args, err, c.says)
		}
	}
}

func TestRoles(t *testing.T) {
	t.Parallel()
	up := func(name, log string, shards ...int) rig.Member {
		return rig.Member{Name: name, State: "up", Log: log, Shards: shards}
	}
	for name, c := range map[string]struct {
		members []rig.Member
		want    [3]int // leader, owner and bystander
		says    string
	}{
		"all there":         {[]rig.Member{up("n1", "replica", 1), up("n2", "leader", 2, 3, 4), up("n3", "replica", 5, 6)}, [3]int{1, 2, 0}, ""},
		"nobody leads":      {[]rig.Member{up("n1", "replica", 1), up("n2", "unknown"), up("n3", "replica", 5, 6)}, [3]int{}, "no node leads the log"},
		"one is away":       {[]rig.Member{up("n1", "leader"), {Name: "n2", State: "missing", Log: "offline"}, up("n3", "replica", 1)}, [3]int{}, "2 of 3 nodes are up"},
		"one is draining":   {[]rig.Member{up("n1", "leader"), {Name: "n2", State: "draining", Log: "replica"}, up("n3", "replica", 1)}, [3]int{}, "2 of 3 nodes are up"},
		"one was there":     {[]rig.Member{up("n1", "replica", 1), up("n2", "replica"), up("n3", "leader"), {Name: "n4", State: "missing", Log: "offline"}}, [3]int{2, 0, 1}, ""},
		"another one leads": {[]rig.Member{up("n1", "replica"), up("n2", "replica"), up("n3", "replica"), up("n4", "leader")}, [3]int{}, "no node leads the log"},
	} {
		got, err := topology{cores: 3}.rolesOf(c.members)
		if c.says == "" && (err != nil || [3]int{got.leader, got.owner, got.bystander} != c.want) {
			t.Errorf("%s: %+v, %v; want %+v", name, got, err, c.want)
		}
		if c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
			t.Errorf("%s: %v; want %q", name, err, c.says)
		}
	}
}

func TestHealthAndDisturbances(t *testing.T) {
	t.Parallel()
	n1 := func(state, log string, shards []int, started string, lag int) rig.Member {
		return rig.Member{Name: "n1", State: state, Log: log, Shards: shards, StartedAt: started, Lag: lag}
	}
	before := []rig.Member{n1("up", "replica", []int{1, 2}, "noon", 0)}
	for _, c := range []struct {
		now                rig.Member
		healthy, disturbed bool
	}{
		{n1("up", "leader", []int{1, 2}, "noon", 0), true, false},
		{n1("up", "behind", []int{1, 2}, "noon", 3), true, false},
		{n1("up", "behind", []int{1, 2}, "noon", 100), false, false},
		{n1("failed", "replica", []int{1, 2}, "noon", 0), false, true},
		{n1("up", "replica", []int{1}, "noon", 0), true, true},
		{n1("up", "replica", nil, "noon", 0), false, true},
		{n1("up", "replica", []int{1, 2}, "night", 0), true, true},
		{rig.Member{}, false, true},
	} {
		now := []rig.Member{c.now}
		if got := (topology{cores: 1}).healthy(now); got != c.healthy {
			t.Errorf("%v: healthy is %v", c.now, got)
		}
		if got := disturbed(before, now); got != c.disturbed {
			t.Errorf("%v: disturbed is %v", c.now, got)
		}
	}
}

func TestTopologiesFitTheNetwork(t *testing.T) {
	t.Parallel()
	for _, shape := range topologies {
		if shape.size() >= mostPlaces {
			t.Errorf("%s has %d nodes, which leaves none of the %d places for a node that joins", shape.name, shape.size(), mostPlaces)
		}
	}
}

func TestMarks(t *testing.T) {
	t.Parallel()
	for _, ch := range []int{0, 7, 11} {
		want := markOf("r12", ch, 345)
		for _, text := range []string{want, `{"notes":"` + want + `","coupleId":"r12c7"}`, "Notes: " + want + "\r\n"} {
			if mark, channel := marked([]byte(text)); mark != want || channel != channelName("r12", ch) {
				t.Errorf("%q is marked %q on %q", text, mark, channel)
			}
		}
	}
	for _, text := range []string{"", "r12c7", "bar12c7-1", "r12c99999999999999999999-1"} {
		if mark, channel := marked([]byte(text)); mark != "" || channel != "" {
			t.Errorf("%q is marked %q on %q", text, mark, channel)
		}
	}
}

func TestFilesKeptAfterRun(t *testing.T) {
	t.Parallel()
	clean := &result{Fault: "none", Report: &checker.Report{Accepted: 1}, history: &checker.History{}}
	lossy := &result{Fault: "kill all", Report: &checker.Report{Lost: 1, Findings: []string{"crm never got e1"}}, history: &checker.History{}}
	broken := &result{Fault: "join", history: &checker.History{}}
	exited := &result{Fault: "surge", Report: &checker.Report{}, Problems: []string{"n1 exited"}, history: &checker.History{}}
	stopped := errors.New("the cluster did not come back")
	for name, c := range map[string]struct {
		results []*result
		keep    bool
		err     error
		files   string
		says    string
	}{
		"clean":                   {results: []*result{clean}},
		"clean, and kept":         {results: []*result{clean}, keep: true, files: "history-0.json results.json"},
		"not clean":               {results: []*result{clean, lossy}, files: "history-1.json results.json", says: "events were lost"},
		"not finished":            {results: []*result{clean, broken}, err: stopped, files: "history-1.json results.json", says: stopped.Error()},
		"not clean, not finished": {results: []*result{lossy, broken}, err: stopped, files: "history-0.json history-1.json results.json", says: "events were lost"},
		"a fault's check failed":  {results: []*result{exited, clean}, files: "history-0.json results.json", says: "did not react"},
		"never begun":             {err: stopped, files: "results.json", says: stopped.Error()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := campaign{dir: filepath.Join(t.TempDir(), "run"), progress: t.Output()}
			if err := os.Mkdir(run.dir, 0o700); err != nil {
				t.Fatal(err)
			}
			err := run.leave(c.results, c.keep, c.err)
			if c.says == "" && err != nil || c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says) || !strings.Contains(err.Error(), run.dir)) {
				t.Errorf("%v; want %q and the folder", err, c.says)
			}
			found, err := filepath.Glob(filepath.Join(run.dir, "*"))
			for i := range found {
				found[i] = filepath.Base(found[i])
			}
			if got := strings.Join(found, " "); err != nil || got != c.files {
				t.Errorf("it leaves %q, want %q; %v", got, c.files, err)
			}
		})
	}
}

func TestTable(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	err := writeTable(&out, []*result{
		{Fault: "kill all", Report: &checker.Report{Accepted: 7, Lost: 1, NotAllowed: 3, Findings: []string{"crm never got e1"}}}, {Fault: "join"},
	})
	if err != nil || !strings.Contains(out.String(), "kill all: crm never got e1\n") || strings.Contains(out.String(), "join") {
		t.Errorf("%v\n%s", err, &out)
	}
	var none strings.Builder
	if err := writeTable(&none, nil); err != nil || none.Len() > 0 {
		t.Errorf("%q, %v without a round", none.String(), err)
	}
}

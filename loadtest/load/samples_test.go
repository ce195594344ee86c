package load_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/load"
)

func isWorse(a, b *load.Report) bool {
	return slices.ContainsFunc(load.Compare(a, b), func(d load.Difference) bool { return d.Worse })
}

func TestAThresholdNeedsSamples(t *testing.T) {
	t.Parallel()
	for _, wanted := range []load.Thresholds{
		{}, {Success: 0.5}, {InTime: 0.5}, {HealthyInTime: 0.5}, {AcceptP99: time.Hour}, {LiveP99: time.Hour}, {Back: time.Hour},
	} {
		r := &load.Report{Publishes: &checker.Report{Accepted: 1}}
		r.Judge(wanted)
		if slices.ContainsFunc(r.Verdicts, func(v load.Verdict) bool { return v.Met && v.Got == "no samples" }) {
			t.Errorf("%+v: met without samples: %+v", wanted, r.Verdicts)
		}
		unset := wanted == load.Thresholds{}
		if r.Passed != unset || isWorse(r, r) == unset || !isWorse(fine(), r) || !strings.Contains(r.Summary(), "not tested") {
			t.Errorf("%+v: %s %+v", wanted, r.Summary(), r.Verdicts)
		}
	}
}

func TestEditsMeetOnlyWhatIsChecked(t *testing.T) {
	t.Parallel()
	r := &load.Report{Publishes: &checker.Report{Accepted: 1}}
	r.OnlyEdits()
	r.Judge(load.Thresholds{})
	var judged []string
	for _, v := range r.Verdicts {
		judged = append(judged, v.What)
	}
	if !slices.Equal(judged, []string{"lost", "publish failures not explained by a fault"}) || !strings.Contains(r.How(), "not checked for order") {
		t.Errorf("judged %q: %s", judged, r.How())
	}
}

func TestWarningWithoutAThresholdForSuccess(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		success, threshold float64
		warnings           int
	}{{0.9, 0, 1}, {0.9, 0.8, 0}, {0.996, 0, 0}} {
		r := fine()
		r.Deliveries.Success = c.success
		r.Judge(load.Thresholds{Success: c.threshold})
		if !r.Passed || len(r.Warnings) != c.warnings {
			t.Errorf("%+v: passed %v, warnings %q", c, r.Passed, r.Warnings)
		}
	}
}

func TestCompareCapacities(t *testing.T) {
	t.Parallel()
	for rate, want := range map[float64]bool{0: true, 70: true, 90: false, 200: false} {
		a, b := fine(), fine()
		a.Capacity, b.Capacity = &load.Capacity{Rate: 100}, &load.Capacity{Rate: rate}
		b.Accept.P99 *= 10
		if isWorse(a, b) != want {
			t.Errorf("from 100 to %v events/s: %+v", rate, load.Compare(a, b))
		}
	}
}

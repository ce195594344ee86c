package main

import (
	"strings"
	"testing"
)

func TestRun(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"-from 3 -seeds 4 -workers 2", 0, "4 seeds from 3 are clean"},
		{"-seeds 2 -for 1h", 0, "2 seeds from 1 are clean"},
		{"-for 1ns -workers 1", 0, "state: Waiting -> Sending"},
		{"-seed 0", 0, "vendor: accepted"},
		{"-h", 0, "-workers"},
		{"-workers 0", 2, "-workers (0)"},
		{"-for -1s", 2, "-for (-1s)"},
		{"-seeds many", 2, `invalid value "many"`},
		{"17", 2, "use -seed"},
	} {
		var out strings.Builder
		if code := run(strings.Fields(c.args), &out, &out); code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("simulate %s exited with %d, want %d and %q in:\n%s", c.args, code, c.code, c.want, &out)
		}
	}
}

package main

import (
	"strings"
	"testing"
	"time"
)

func TestMomentsFollowTheDate(t *testing.T) {
	t.Parallel()
	for now, want := range map[string]string{
		"2026-01-09T14:00:00Z": "2032-09-15T10:00:00Z 2026-01-10T23:59:50Z 2026-01-11T00:00:01Z 2026-10-25T00:59:50Z 2026-06-13T14:30:00Z",
		"2030-06-08T15:00:00Z": "2035-09-15T10:00:00Z 2030-06-09T23:59:50Z 2030-06-10T00:00:01Z 2030-10-27T00:59:50Z 2031-06-14T14:30:00Z",
		"2030-10-27T00:59:55Z": "2035-09-15T10:00:00Z 2030-10-28T23:59:50Z 2030-10-29T00:00:01Z 2031-10-26T00:59:50Z 2031-06-14T14:30:00Z",
		"2031-12-31T23:59:59Z": "2036-09-15T10:00:00Z 2032-01-01T23:59:50Z 2032-01-02T00:00:01Z 2032-10-31T00:59:50Z 2032-06-12T14:30:00Z",
	} {
		at, err := time.Parse(time.RFC3339, now)
		if err != nil {
			t.Fatal(err)
		}
		moments, err := parseMoments("", at)
		var got []string
		for _, m := range moments {
			got = append(got, m.at.Format(time.RFC3339))
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("at %s: got %v, %v\nwant %s", now, got, err, want)
		}
	}
}

func TestMomentsCanBeChosen(t *testing.T) {
	t.Parallel()
	got, err := parseMoments("dst-end,2040-02-29T12:00:00Z", time.Now())
	if err != nil || len(got) != 2 || got[0].at.Month() != time.October || got[1].at.Year() != 2040 {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := parseMoments("dst-end,noon", time.Now()); err == nil || !strings.Contains(err.Error(), "june-saturday") {
		t.Errorf("an unknown name: %v", err)
	}
}

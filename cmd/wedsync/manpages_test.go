package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestManualPages(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "man1")
	if got := wedsync(t, "man", dir); got.code != exitOK {
		t.Fatal(got.errors)
	}
	for name, wants := range map[string][]string{
		"wedsync":              {`\fBwedsync\-serve\fR(1)` + "\nRun a node.", ".SH EXIT STATUS"},
		"wedsync-serve":        {"\nwedsync serve [flags]\n", `\fB\-c, \-\-config=FILE\fR`, "($WEDSYNC_CONFIG)"},
		"wedsync-integrations": {"\nwedsync integrations health [<id>] [flags]\n", `.SH "wedsync integrations health"`},
	} {
		page, err := os.ReadFile(filepath.Join(dir, name+".1"))
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range wants {
			if !strings.Contains(string(page), want) {
				t.Errorf("%s.1 lacks %q:\n%s", name, want, page)
			}
		}
	}
	if pages, err := os.ReadDir(dir); err != nil || len(pages) < 20 {
		t.Errorf("%d pages, %v", len(pages), err)
	}
}

func TestRoffEscapesMacros(t *testing.T) {
	t.Parallel()
	if got, want := roff(".a\n.b\n'c' \\d --e"), "\\&.a\n\\&.b\n\\(aqc\\(aq \\ed \\-\\-e"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

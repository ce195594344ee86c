package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

func writeModule(t *testing.T, sources map[string]string) (dir string) {
	t.Helper()
	files := fstest.MapFS{"go.mod": {Data: []byte("module example.test/m\ngo 1.26\n")}}
	for name, source := range sources {
		files[name] = &fstest.MapFile{Data: []byte(source)}
	}
	dir = t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestTheListMustHaveExactlyTheNewNames(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	released := writeModule(t, map[string]string{"cake/cake.go": `package cake; type Cake struct{ Tiers int }; type Oven struct{}`})
	current := writeModule(t, map[string]string{
		"cake/cake.go": `package cake; import "example.test/m/cake/internal/oven"
			type Cake struct{ Tiers, Flavor, price int }; func (*Cake) Cut() {}
			type Oven = oven.Oven
			type tin struct{ Size int }`,
		"cake/internal/oven/oven.go": `package oven; type Oven struct{}; func (Oven) Heat() {}; func New() {}`,
		"band/band.go":               `package band; const Size = 4`,
		"cmd/main.go":                `package main; func Run() {}; func main() {}`,
		generatedClient:              `package client; type Request struct{ ID string }`,
		"edge/client/retry.go":       `package client; func (Request) Retry() {}`,
		"outdated.txt":               "cake.Cake.Tiers\n",
		"complete.txt":               "# A comment.\n\nband.Size\ncake.Cake.Cut\ncake.Cake.Flavor\ncake.Oven.Heat\nedge/client.Request.Retry\n",
	})

	if err := check(released, current, filepath.Join(current, "complete.txt")); err != nil {
		t.Errorf("the complete list: %v", err)
	}
	err := check(released, current, filepath.Join(current, "outdated.txt"))
	if err == nil {
		t.Fatal("the outdated list is accepted")
	}
	var got []string
	for line := range strings.Lines(err.Error()) {
		got = append(got, strings.Fields(line)[0])
	}
	want := []string{"cake.Cake.Tiers", "band.Size", "cake.Cake.Cut", "cake.Cake.Flavor", "cake.Oven.Heat", "edge/client.Request.Retry"}
	if !slices.Equal(got, want) {
		t.Errorf("the error names %q, want %q", got, want)
	}
}

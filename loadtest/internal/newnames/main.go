// Command newnames checks that a list has exactly the Go names that were exported since a release. An exported name must
// work in every later release, so none should be added by accident. Internal packages and the generated client are exempt.
//
// Usage, in the root of the module:
//
//	newnames DIRECTORY-OF-THE-RELEASE LIST
package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: newnames DIRECTORY-OF-THE-RELEASE LIST")
		os.Exit(2)
	}
	if err := check(os.Args[1], ".", os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// check returns an error for each new name that the list lacks, and for each listed name that is not new.
func check(releaseDir, currentDir, listFile string) error {
	list, err := os.ReadFile(listFile)
	if err != nil {
		return err
	}
	released, err := exportedNames(releaseDir)
	if err != nil {
		return err
	}
	added, err := exportedNames(currentDir)
	if err != nil {
		return err
	}
	for name := range released {
		delete(added, name)
	}

	var problems []error
	for line := range strings.Lines(string(list)) {
		name := strings.TrimSpace(line)
		if name == "" || strings.HasPrefix(name, "#") {
			continue
		}
		if !added[name] {
			problems = append(problems, fmt.Errorf("%s is not a new exported name; remove it from %s", name, listFile))
		}
		delete(added, name)
	}
	for _, name := range slices.Sorted(maps.Keys(added)) {
		problems = append(problems, fmt.Errorf("%s is newly exported; unexport it, move it under internal/, or add it to %s", name, listFile))
	}
	return errors.Join(problems...)
}

package main

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"
)

// checkFlags returns an error if a flag is empty, as from an unset shell variable, or if a flag with one value is repeated. A
// command would take the first for a missing flag, and see only the last value of the second.
//
// A flag can be empty if it is a pointer, or has the tag emptyok.
func checkFlags(parsed *kong.Context) error {
	seen := map[*kong.Flag]bool{}
	for _, step := range parsed.Path {
		flag := step.Flag
		if flag == nil || step.Resolved || flag.IsBool() {
			continue
		}
		if seen[flag] && !flag.IsCumulative() {
			return fmt.Errorf("--%s is given twice, but takes one value", flag.Name)
		}
		seen[flag] = true
		if isEmpty(flag.Target) && !flag.Tag.Has("emptyok") {
			return fmt.Errorf("--%s is empty; give it a value, or leave it out", flag.Name)
		}
	}
	return nil
}

func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		return strings.TrimSpace(v.String()) == ""
	case reflect.Slice, reflect.Map:
		return v.Len() == 0
	}
	return false
}

package expression

import (
	"encoding/json"
	"fmt"
	"strings"
)

// The functions in this file replace expr built-ins that could build strings of unlimited length.

// toJSON encodes without indentation, because the size of indentation is quadratic in the nesting depth.
func toJSON(args ...any) (any, error) {
	raw, err := json.Marshal(args[0])
	return string(raw), err
}

func repeat(args ...any) (any, error) {
	s, n := textArg(args[0]), numberArg(args[1])
	switch {
	case n < 0:
		return nil, fmt.Errorf("cannot repeat a string %d times", n)
	case len(s) > 0 && n > maxText/len(s):
		return nil, errText
	}
	return strings.Repeat(s, n), nil
}

func replace(args ...any) (any, error) {
	s, before, after := textArg(args[0]), textArg(args[1]), textArg(args[2])
	times := strings.Count(s, before)
	if len(args) > 3 && numberArg(args[3]) >= 0 {
		times = min(times, numberArg(args[3]))
	}
	if len(s)+times*(len(after)-len(before)) > maxText {
		return nil, errText
	}
	return strings.Replace(s, before, after, times), nil
}

func join(args ...any) (any, error) {
	glue := ""
	if len(args) > 1 {
		glue = textArg(args[1])
	}
	var parts []string
	switch items := args[0].(type) {
	case []string:
		parts = items
	case []any:
		for _, item := range items {
			parts = append(parts, textArg(item))
		}
	default:
		return nil, fmt.Errorf("expected an array, got %s", kindOf(items))
	}
	size := 0
	for _, s := range parts {
		if size += len(s) + len(glue); size > maxText+len(glue) {
			return nil, errText
		}
	}
	return strings.Join(parts, glue), nil
}

// textArg panics if the argument is not a string. Like expr's own type errors, the panic becomes the evaluation's error.
func textArg(arg any) string {
	s, ok := arg.(string)
	if !ok {
		panic(fmt.Errorf("expected a string, got %s; convert it with string()", kindOf(arg)))
	}
	return s
}

// numberArg is like textArg, for an integer.
func numberArg(arg any) int {
	n, ok := arg.(int)
	if !ok {
		panic(fmt.Errorf("expected an integer, got %s; convert it with int()", kindOf(arg)))
	}
	return n
}

// kindOf returns the JSON type of v, for error messages.
func kindOf(v any) string {
	switch v.(type) {
	case nil:
		return "nil"
	case bool:
		return "a boolean"
	case int, float64:
		return "a number"
	case string:
		return "a string"
	case []any, []string, []int:
		return "an array"
	case map[string]any:
		return "an object"
	}
	return fmt.Sprintf("a %T", v)
}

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
	s, err := textArg(args, 0)
	if err != nil {
		return nil, err
	}
	n, err := numberArg(args, 1)
	switch {
	case err != nil:
		return nil, err
	case n < 0:
		return nil, fmt.Errorf("cannot repeat a string %d times", n)
	case len(s) > 0 && n > maxText/len(s):
		return nil, errText
	}
	return strings.Repeat(s, n), nil
}

func replace(args ...any) (any, error) {
	var texts [3]string
	for i := range texts {
		s, err := textArg(args, i)
		if err != nil {
			return nil, err
		}
		texts[i] = s
	}
	s, before, after := texts[0], texts[1], texts[2]
	times := strings.Count(s, before)
	if len(args) > 3 {
		n, err := numberArg(args, 3)
		if err != nil {
			return nil, err
		}
		if n >= 0 {
			times = min(times, n)
		}
	}
	if len(s)+times*(len(after)-len(before)) > maxText {
		return nil, errText
	}
	return strings.Replace(s, before, after, times), nil
}

func join(args ...any) (any, error) {
	glue := ""
	if len(args) > 1 {
		var err error
		if glue, err = textArg(args, 1); err != nil {
			return nil, err
		}
	}
	parts, ok := args[0].([]string)
	if !ok {
		items, ok := args[0].([]any)
		if !ok {
			return nil, fmt.Errorf("expected an array, got %s", kindOf(args[0]))
		}
		parts = make([]string, len(items))
		for i := range items {
			s, err := textArg(items, i)
			if err != nil {
				return nil, err
			}
			parts[i] = s
		}
	}
	size := 0
	for _, s := range parts {
		if size += len(s) + len(glue); size > maxText+len(glue) {
			return nil, errText
		}
	}
	return strings.Join(parts, glue), nil
}

func textArg(args []any, i int) (string, error) {
	s, ok := args[i].(string)
	if !ok {
		return "", fmt.Errorf("expected a string, got %s; convert it with string()", kindOf(args[i]))
	}
	return s, nil
}

func numberArg(args []any, i int) (int, error) {
	n, ok := args[i].(int)
	if !ok {
		return 0, fmt.Errorf("expected an integer, got %s; convert it with int()", kindOf(args[i]))
	}
	return n, nil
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

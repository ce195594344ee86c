package eventtypes

import (
	"encoding/json"

	"github.com/wedsync/wedsync/edge/internal/bound"
)

// checkNumbers returns an error if a decoded JSON value contains a number that is too costly for a schema.
func checkNumbers(v any) error {
	switch v := v.(type) {
	case json.Number:
		return bound.Number([]byte(v))
	case []any:
		for _, item := range v {
			if err := checkNumbers(item); err != nil {
				return err
			}
		}
	case map[string]any:
		for _, item := range v {
			if err := checkNumbers(item); err != nil {
				return err
			}
		}
	}
	return nil
}

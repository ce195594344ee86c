package eventtypes

import (
	"fmt"
	"iter"

	"github.com/wedsync/wedsync/actors/event"
)

// NamedBy yields each event type that a mapping names, after the path of its field, such as "targets[0].critical[1]".
func NamedBy(m *event.Mapping) iter.Seq2[string, string] {
	return func(yield func(field, name string) bool) {
		each := func(field string, names []string) bool {
			for i, name := range names {
				if !yield(fmt.Sprintf("%s[%d]", field, i), name) {
					return false
				}
			}
			return true
		}
		more := each("types", m.Types)
		for i, t := range m.Targets {
			more = more && each(fmt.Sprintf("targets[%d].types", i), t.Types) && each(fmt.Sprintf("targets[%d].critical", i), t.Critical)
		}
	}
}

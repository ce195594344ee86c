package runsheet

import (
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// DescribeAmong puts an item or the delay among a wedding's values into words. An item that follows another has its time of day, if
// the values determine it.
func DescribeAmong(name string, values map[string]string) string {
	id, isItem := strings.CutPrefix(name, facts.ItemPrefix)
	item, _ := ReadItem(values[name])
	if !isItem || item.After == "" {
		return DescribePart(name, values[name])
	}
	if s := deriveChain(id, values).find(id); s.timed {
		item.SetMinutes(s.minutes, true)
	}
	return item.words()
}

// deriveChain returns a schedule with only one of the items among some values, and the items that it follows.
func deriveChain(id string, values map[string]string) *Schedule {
	needed := map[string]string{}
	for _, name := range []string{facts.Start, facts.TimeZone, facts.Delay} {
		needed[name] = values[name]
	}
	for name := facts.ItemPrefix + id; values[name] != "" && needed[name] == ""; {
		needed[name] = values[name]
		item, _ := ReadItem(values[name])
		name = facts.ItemPrefix + item.After
	}
	return Derive(facts.Set{}.With(needed), nil)
}

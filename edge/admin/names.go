package admin

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// People know integrations by their names, and programs by their ids: pages show the one and take both.

// titles returns what to call integrations, by id. Of several that are called the same it has the ids, too.
func (v *visit) titles() map[string]string {
	names, times := map[string]string{}, map[string]int{}
	members := v.members()
	for i := range members {
		times[strings.ToLower(members[i].title())]++
	}
	for i := range members {
		m := &members[i]
		if names[m.ID] = m.title(); times[strings.ToLower(m.title())] > 1 {
			names[m.ID] += " (" + m.ID + ")"
		}
	}
	return names
}

// members are the integrations that the visitor may see.
func (v *visit) members() []member {
	if !v.may(access.IntegrationsRead) {
		return nil
	}
	f, err := v.fleet()
	if err != nil {
		return nil
	}
	return f.members
}

// mappingTitles returns what to call mappings, by id.
func (v *visit) mappingTitles() map[string]string {
	names := map[string]string{}
	if v.may(access.MappingsRead) {
		all, _ := v.Mappings(v.Context(), "", everything) // without them, ids have to do
		for i := range all {
			names[all[i].ID] = all[i].Title
		}
	}
	return names
}

// titled is what to call an integration or a mapping: its name, or its id where it is gone.
func titled(names map[string]string, id string) string {
	if name := names[id]; name != "" {
		return name
	}
	return id
}

// suggested is how many integrations a field suggests.
const suggested = 500

// suggestions are the names in their order, as many as a field suggests.
func suggestions(names map[string]string) []string {
	all := slices.Compact(slices.Sorted(maps.Values(names)))
	return all[:min(len(all), suggested)]
}

// partly is how much of a name must be written to mean it.
const partly = 3

// idOf returns which integration somebody means: by its id, its name, or a part of the name that no other one has.
func (v *visit) idOf(text string) (string, error) { return idIn(v.titles(), "integrations", text) }

// idIn is idOf among things with these names.
func idIn(names map[string]string, things, text string) (string, error) {
	text = strings.TrimSpace(text)
	if text == "" || names[text] != "" {
		return text, nil
	}
	var part []string
	for id, name := range names {
		if strings.EqualFold(name, text) {
			return id, nil
		}
		if len(text) >= partly && hasAll(name, wordsOf(text)) {
			part = append(part, id)
		}
	}
	switch len(part) {
	case 0:
		return text, nil // it may be gone, and known by what it left behind
	case 1:
		return part[0], nil
	}
	return "", problem.New(problem.FieldInvalid, "%d %s match %.80q; enter more of the name", len(part), things, text)
}

// couples returns how couples are called, by wedding. Where that is not known, the wedding's id has to do.
func (v *visit) couples() map[string]string {
	if !v.may(access.ChannelsRead) {
		return nil
	}
	names, _ := v.admin.called.of(v, 10*time.Second, func(v *visit) (map[string]string, error) { return v.RecentCouples(v.Context()) })
	return names
}

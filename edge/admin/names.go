package admin

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

// Pages show integrations by name, and accept either a name or an ID as input.

// titles returns the display names of integrations by ID. If two share a name, their IDs are appended.
func (v *visit) titles() map[string]string {
	names, times := map[string]string{}, map[string]int{}
	for _, m := range v.members() {
		names[m.ID] = m.Title()
		times[strings.ToLower(names[m.ID])]++
	}
	for id, name := range names {
		if times[strings.ToLower(name)] > 1 {
			names[id] += " (" + id + ")"
		}
	}
	return names
}

// members returns the integrations that the visitor may see.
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

// mappingTitles returns the titles of mappings by ID.
func (v *visit) mappingTitles() map[string]string {
	names := map[string]string{}
	if v.may(access.MappingsRead) {
		all, _ := v.Mappings(v.Context(), "", everything) // on error, pages fall back to IDs
		for i := range all {
			names[all[i].ID] = all[i].Title
		}
	}
	return names
}

// nameOrID returns the name of an integration or mapping, or its ID if it no longer exists.
func nameOrID(names map[string]string, id string) string { return cmp.Or(names[id], id) }

// suggested is the maximum number of suggestions in a field.
const suggested = 500

// suggestions returns the sorted names to suggest in a field.
func suggestions(names map[string]string) []string {
	all := slices.Compact(slices.Sorted(maps.Values(names)))
	return all[:min(len(all), suggested)]
}

// categories returns the categories to suggest in a field: the built-in ones, then the custom ones that are in use.
func (v *visit) categories() []string {
	all := lists.Map(event.Categories(), func(c event.Category) string { return string(c) })
	custom, members := map[string]string{}, v.members()
	for i := range members {
		if c := members[i].Category; c.Custom() {
			custom[string(c)] = string(c)
		}
	}
	return append(all, suggestions(custom)...)
}

// minPartialName is the minimum length of input that is matched against parts of names.
const minPartialName = 3

// idOf resolves an integration's ID, name or unique part of a name to its ID.
func (v *visit) idOf(text string) (string, error) { return idIn(v.titles(), "integrations", text) }

// idIn is like idOf, for any set of names. things is the plural noun for the error message.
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
		if len(text) >= minPartialName && hasAll(name, wordsOf(text)) {
			part = append(part, id)
		}
	}
	switch len(part) {
	case 0:
		return text, nil // it may be the ID of a deleted object that still has records
	case 1:
		return part[0], nil
	}
	return "", problem.New(problem.FieldInvalid, "%d %s match %.80q; enter more of the name", len(part), things, text)
}

// coupleRef names a wedding on another page.
type coupleRef struct {
	name string // empty if there is no wedding
	url  string // empty if the visitor cannot open the wedding's page
}

// couple returns the name of a wedding's couple, or the wedding's ID if the visitor can see no name. integration is that
// of a delivery about the wedding, or "".
func (v *visit) couple(weddingID, integration string) coupleRef {
	return coupleRef{cmp.Or(v.CoupleName(weddingID, integration), weddingID), v.weddingLink(weddingID)}
}

// coupleFunc is [visit.couple], for the parts of a page that have no visit.
type coupleFunc func(weddingID, integration string) coupleRef

// typeWords returns an event type in words, such as "Timeline updated".
func typeWords(eventType string) string { return eventtypes.TitleOf(cmp.Or(eventType, "event")) }

// subject returns the heading of a delivery, such as "Anna & Jonas: Timeline updated".
func (c coupleRef) subject(eventType string) string {
	return joinWords(": ", c.name, typeWords(eventType))
}

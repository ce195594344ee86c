package admin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	mappingsPath = "/admin/mappings"
	newMapping   = mappingsPath + "/new" // the page of one that is not there yet
	previewLast  = 100                   // so many of the newest events are looked at
	unsaved      = "map_preview"         // what a mapping without an id is called in its preview
)

// mappingURL is where a mapping is changed, and what is below it.
func mappingURL(id, below string) string { return "/admin/mapping/" + url.PathEscape(id) + below }

func (a *Admin) routeMappings(s *site) {
	s.page(page{path: mappingsPath, name: "Mappings", icon: "mapping", scope: access.MappingsRead, show: a.mappings})
	s.page(page{path: newMapping, under: mappingsPath, scope: access.MappingsWrite, show: a.newMapping})
	s.page(page{path: "/admin/mapping/{id}", under: mappingsPath, scope: access.MappingsRead, show: a.mapping})
	s.part(mappingsPath+"/target", func(v *visit) (templ.Component, error) { return targetFields(event.Target{}, nil, true), nil })
	s.part(mappingsPath+"/field", func(v *visit) (templ.Component, error) { return fieldFields("", "", true), nil })
	s.act(mappingsPath+"/preview", a.compareMapping)
	s.act(mappingsPath+"/save", a.saveMapping)
	s.act("/admin/mapping/{id}/delete", a.deleteMapping)
}

// mappingList is what the page shows.
type mappingList struct {
	search   string
	all      int
	mappings []api.Mapping
	names    map[string]string // of integrations
	page     int               // from 1
	pages    int
}

func (a *Admin) mappings(v *visit) (screen, error) {
	all, err := v.Mappings(v.Context(), "", everything)
	if err != nil {
		return screen{}, err
	}
	x := mappingList{search: v.trimmed("q"), all: len(all), names: v.titles()}
	words := wordsOf(x.search)
	found := slices.DeleteFunc(all, func(m api.Mapping) bool {
		return !hasAll(m.ID+" "+m.Title+" "+m.Pattern+" "+strings.Join(m.Types, " ")+" "+targetsText(m.Targets, x.names)+" "+targetsText(m.Targets, nil)+" "+categoriesOf(m.Targets), words)
	})
	x.pages = max(1, (len(found)+shownAtOnce-1)/shownAtOnce)
	x.page, _ = strconv.Atoi(v.query("page"))
	x.page = min(max(x.page, 1), x.pages)
	from := (x.page - 1) * shownAtOnce
	x.mappings = found[from:min(from+shownAtOnce, len(found))]
	return screen{title: "Mappings", body: mappingsBody(v, &x), live: []part{{"mappings", mappingsTable(&x)}}}, nil
}

// url is another page of the list.
func (x *mappingList) url(page int) string {
	return address(mappingsPath, map[string]string{"q": x.search, "page": strconv.Itoa(page)})
}

// targetName is whom a target means.
func targetName(t event.Target, names map[string]string) string {
	if t.Category != "" {
		return api.CategoryWords(t.Category)
	}
	return titled(names, t.Integration)
}

func targetsText(targets []event.Target, names map[string]string) string {
	all := make([]string, len(targets))
	for i, t := range targets {
		all[i] = targetName(t, names)
	}
	return strings.Join(all, ", ")
}

// categoriesOf are the categories of targets as files and the API have them.
func categoriesOf(targets []event.Target) string {
	var all strings.Builder
	for _, t := range targets {
		all.WriteString(string(t.Category) + " ")
	}
	return all.String()
}

// mappingView is a mapping as it is changed.
type mappingView struct {
	api.Mapping
	names map[string]string // of the integrations that can be named
	told  []string          // what was changed just now; nil: nothing was
}

func (a *Admin) mapping(v *visit) (screen, error) {
	m, err := v.Mapping(v.Context(), v.PathValue("id"))
	if err != nil {
		return screen{}, err
	}
	return v.mappingScreen(m)
}

func (a *Admin) newMapping(v *visit) (screen, error) {
	if token := v.query("form"); token != "" {
		_, made := v.Made(v.Context(), token)
		if _, err := v.Mapping(v.Context(), made); err == nil {
			return screen{body: goTo(mappingURL(made, ""))}, nil // somebody goes back to the form that made it
		}
	}
	m := api.Mapping{Targets: []event.Target{{}}}
	if in, err := v.Integration(v.Context(), v.query("to")); err == nil { // somebody comes from its page
		m.Targets[0].Integration, m.Pattern = in.ID, ownPattern(in.Owner)
	}
	return v.mappingScreen(m)
}

func (v *visit) mappingScreen(m api.Mapping) (screen, error) {
	return screen{title: cmp.Or(m.Title, "New mapping"), body: mappingBody(v, &mappingView{Mapping: m, names: v.titles()})}, nil
}

// editedMapping reads a form. Targets and fields are rows of it: the first of each name belongs to the first row.
func editedMapping(v *visit) (m api.Mapping, err error) {
	form := v.PostForm
	get := func(name string) string { return strings.TrimSpace(form.Get(name)) }
	m = api.Mapping{ID: get("id"), Name: get("name"), Pattern: get("pattern"), Types: listOf(get("types")), When: get("when"), Targets: []event.Target{}}
	if text := get("revision"); text != "" {
		if m.Revision, err = strconv.ParseUint(text, 10, 64); err != nil {
			return m, problem.New(problem.FieldInvalid, "the form has no valid revision; reload the page")
		}
	}
	for i := range form["to"] {
		t, err := targetOf(func(name string) string {
			if all := form[name]; i < len(all) {
				return strings.TrimSpace(all[i])
			}
			return ""
		})
		if err == nil {
			t.Integration, err = v.idOf(t.Integration)
		}
		if err != nil {
			return m, err
		}
		m.Targets = append(m.Targets, t)
	}
	for i, name := range form["field"] {
		if name = strings.TrimSpace(name); name == "" || i >= len(form["expression"]) {
			continue
		}
		if m.Fields == nil {
			m.Fields = map[string]string{}
		}
		m.Fields[name] = strings.TrimSpace(form["expression"][i])
	}
	return m, nil
}

// needsPattern returns an error for a mapping of no channels.
func needsPattern(m api.Mapping) error {
	if m.Pattern == "" {
		return wrongField(problem.MappingInvalid, "pattern", "enter a channel, or a pattern such as supplier:dashboard:{supplierId}")
	}
	return nil
}

// wrongField is a problem with one field of a form, which is told beside it.
func wrongField(code, field, reason string) error {
	p := problem.New(code, "%s", reason)
	p.Errors = []problem.Field{{Field: field, Reason: reason}}
	return p
}

// targetOf reads one row of the targets.
func targetOf(get func(string) string) (t event.Target, err error) {
	if t.Integration = get("to"); get("kind") == "category" {
		t.Integration, t.Category = "", event.Category(get("to"))
	}
	t.Types, t.Recipients, t.Critical = listOf(get("targetTypes")), listOf(get("recipients")), listOf(get("critical"))
	if q := (event.QuietHours{From: get("quietFrom"), To: get("quietTo"), TimeZone: get("quietZone")}); q != (event.QuietHours{}) {
		t.QuietHours = &q
	}
	if text := get("digest"); text != "" {
		window, err := time.ParseDuration(text)
		if err != nil {
			return t, problem.New(problem.FieldInvalid, "digest window %.40q is not a duration such as 15m", text)
		}
		t.Digest = &event.Digest{Window: event.Duration(window)}
	}
	return t, nil
}

// listOf takes apart what commas or spaces separate.
func listOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' || r == '\r' || r == '\t' })
}

// compareMapping tells what the mapping in the form would do otherwise, or what is wrong with it.
func (a *Admin) compareMapping(v *visit) (templ.Component, error) {
	m, err := editedMapping(v)
	var c actors.Comparison
	if m.ID = cmp.Or(m.ID, unsaved); err == nil {
		c, err = v.CompareMapping(v.Context(), m, previewLast)
	}
	if err != nil {
		switch p := problem.Of(err); p.Code {
		case problem.MappingInvalid, problem.FieldInvalid:
			return mappingWrong(p), nil
		}
		return nil, err
	}
	return comparison(&c, v.titles(), v.mappingTitles()), nil
}

// saveMapping stores the mapping in the form, unless somebody else changed it meanwhile, and tells what changed.
func (a *Admin) saveMapping(v *visit) (templ.Component, error) {
	m, err := editedMapping(v)
	if err == nil {
		err = needsPattern(m)
	}
	if err != nil {
		return nil, err
	}
	var was api.Mapping
	if m.ID != "" {
		was, err = v.Mapping(v.Context(), m.ID)
		switch {
		case err == nil && m.Revision == 0:
			return nil, problem.New(problem.FieldInvalid, "mapping %s already exists; edit it, or choose another ID", m.ID)
		case err != nil && (m.Revision > 0 || problem.Of(err).Code != problem.MappingUnknown):
			return nil, err
		}
	}
	put := v.PutMapping
	if m.ID == "" {
		put = func(ctx context.Context, m api.Mapping) (api.Mapping, error) {
			return v.CreateMappingOnce(ctx, v.PostFormValue("form"), m)
		}
	}
	stored, err := put(v.Context(), m)
	if problem.Of(err).Code == problem.PreconditionFailed {
		return aside{overtaken(was.Revision, changesOf(&m, &was, v.titles()))}, nil
	}
	if err != nil {
		return nil, err
	}
	if m.Revision == 0 {
		return goTo(mappingURL(stored.ID, "")), nil
	}
	names := v.titles()
	return mappingEditor(v, &mappingView{Mapping: stored, names: names, told: changesOf(&was, &stored, names)}), nil
}

func (a *Admin) deleteMapping(v *visit) (templ.Component, error) {
	m, err := v.Mapping(v.Context(), v.PathValue("id"))
	if err == nil {
		err = v.DeleteMapping(v.Context(), m.ID)
	}
	if err != nil {
		return nil, err
	}
	return mappingDeleted(m.Title), nil
}

// changesOf says what differs between two mappings, a line each.
func changesOf(was, is *api.Mapping, names map[string]string) []string {
	told := []string{}
	compare := func(what, was, is string) {
		if was != is {
			told = append(told, fmt.Sprintf("%s: %s (was %s)", what, cmp.Or(is, "none"), cmp.Or(was, "none")))
		}
	}
	compare("Name", was.Name, is.Name)
	compare("Channels", was.Pattern, is.Pattern)
	compare("Event types", strings.Join(was.Types, ", "), strings.Join(is.Types, ", "))
	compare("Targets", targetsText(was.Targets, names), targetsText(is.Targets, names))
	for i := range is.Targets {
		if i < len(was.Targets) && targetName(was.Targets[i], names) == targetName(is.Targets[i], names) {
			compare("Rules for "+targetName(is.Targets[i], names), strings.Join(rulesOf(&was.Targets[i]), "; "), strings.Join(rulesOf(&is.Targets[i]), "; "))
		}
	}
	compare("Condition", was.When, is.When)
	fields := slices.Sorted(maps.Keys(was.Fields))
	for name := range is.Fields {
		if _, known := was.Fields[name]; !known {
			fields = append(fields, name)
		}
	}
	slices.Sort(fields)
	for _, name := range fields {
		compare("Field "+name, was.Fields[name], is.Fields[name])
	}
	return told
}

// rulesOf are a target's rules in words.
func rulesOf(t *event.Target) []string {
	var all []string
	add := func(what, text string) {
		if text != "" {
			all = append(all, what+" "+text)
		}
	}
	add("only", strings.Join(t.Types, ", "))
	add("to", strings.Join(t.Recipients, ", "))
	if q := t.QuietHours; q != nil {
		add("quiet hours", q.From+"–"+q.To+" "+q.TimeZone)
	}
	if t.Digest != nil {
		add("digest every", lasted(time.Duration(t.Digest.Window)))
	}
	add("always immediate:", strings.Join(t.Critical, ", "))
	return all
}

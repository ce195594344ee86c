package upgrade_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// TestReleasedNamesRemain checks that the current program offers every command, flag, configuration key, route, field
// and metric of the latest release, except the retired ones.
func TestReleasedNamesRemain(t *testing.T) {
	t.Parallel()
	for name, list := range map[string]func(t *testing.T, program, source string) map[string]bool{
		"commands and flags": commandsAndFlags, "configuration keys": configurationKeys, "API and metrics": servedNames,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			now := list(t, current, root)
			before := list(t, released, releasedSource)
			if len(before) < 50 {
				t.Fatalf("found only %d names in the release", len(before))
			}
			for _, name := range slices.Sorted(maps.Keys(before)) {
				isRetired := slices.ContainsFunc(retired, func(r *regexp.Regexp) bool { return r.MatchString(name) })
				if !now[name] && !isRetired {
					t.Errorf("the release has %s, and the current program does not", name)
				}
			}
		})
	}
}

// retired matches the names for which the changelog gives an upgrade step from the latest release.
var retired []*regexp.Regexp

// TestReleasedConfigurationIsValid checks a file with every key that the latest release knows.
func TestReleasedConfigurationIsValid(t *testing.T) {
	t.Parallel()
	file := filepath.Join(releasedSource, "cmd", "wedsync", "wedsync.example.yaml")
	if _, err := command("", nil, current, "config", "check", "--config", file); err != nil {
		t.Error(err)
	}
}

var (
	helpCommand = regexp.MustCompile(`(?m)^  ([a-z][a-z -]*[a-z])(?:  |$)`)
	helpFlag    = regexp.MustCompile(`(?m)^  (?:-\w, |    )(--[a-z-]+)`)
)

func commandsAndFlags(t *testing.T, program, _ string) map[string]bool {
	t.Helper()
	all := map[string]bool{}
	var walk func(path ...string)
	walk = func(path ...string) {
		text, err := command("", nil, program, append(path, "--help")...)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.Join(append([]string{"wedsync"}, path...), " ")
		all[name] = true
		_, lists, _ := strings.Cut(string(text), "\nFlags:\n") // the text before it has examples
		for _, flag := range helpFlag.FindAllStringSubmatch(lists, -1) {
			all[name+" "+flag[1]] = true
		}
		for _, sub := range helpCommand.FindAllStringSubmatch(lists, -1) {
			walk(strings.Fields(sub[1])...)
		}
	}
	walk()
	return all
}

func configurationKeys(t *testing.T, _, source string) map[string]bool {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(source, "cmd", "wedsync", "wedsync.example.yaml")) // another test ensures that it has every key
	var doc map[string]any
	if err == nil {
		err = yaml.Unmarshal(text, &doc)
	}
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]bool{}
	var walk func(prefix string, section map[string]any)
	walk = func(prefix string, section map[string]any) {
		for key, value := range section {
			all[prefix+key] = true
			if below, ok := value.(map[string]any); ok {
				walk(prefix+key+".", below)
			}
		}
	}
	walk("", doc)
	return all
}

// servedNames lists the metrics of a new node, and the operations, parameters and fields of its OpenAPI document,
// including their types and whether they are optional.
func servedNames(t *testing.T, program, _ string) map[string]bool {
	t.Helper()
	p := newPlace(t, "--clickhouse", "off")
	ctx := within(t, 2*time.Minute)
	p.start(ctx, program)
	metrics, err := p.API.Send(ctx, http.MethodGet, "/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (wedsync_\w+)`).FindAllSubmatch(metrics, -1) {
		all["the metric "+string(m[1])] = true
	}
	var doc openAPI
	if err := p.API.Call(ctx, http.MethodGet, "/api/openapi.json", nil, &doc); err != nil {
		t.Fatal(err)
	}
	for path, operations := range doc.Paths {
		for method, o := range operations {
			name := strings.ToUpper(method) + " " + regexp.MustCompile(`{\w+}`).ReplaceAllString(path, "{}")
			all[name] = true
			for _, parameter := range o.Parameters {
				if of := name + ", the " + parameter.In + " parameter " + parameter.Name; parameter.In != "path" {
					all[of] = true
					if !parameter.Required {
						all[of+" (optional)"] = true
					}
				}
			}
			for _, content := range o.Request.Content {
				doc.fields(all, name+requestField, content.Schema, nil)
			}
			for status, answer := range o.Responses {
				for _, content := range answer.Content {
					if strings.HasPrefix(status, "2") {
						doc.fields(all, name+", response field ", content.Schema, nil)
					}
				}
			}
		}
	}
	return all
}

// requestField separates an operation from the name of a field in its request.
const requestField = ", request field "

type openAPI struct {
	Paths map[string]map[string]struct {
		Parameters []struct {
			Name, In string
			Required bool
		}
		Request   openAPIBody `json:"requestBody"`
		Responses map[string]openAPIBody
	}
	Components struct{ Schemas map[string]openAPISchema }
}

type openAPIBody struct {
	Content map[string]struct{ Schema openAPISchema }
}

type openAPISchema struct {
	Ref        string `json:"$ref"`
	Type       json.RawMessage
	Required   []string
	Properties map[string]openAPISchema
	Items      *openAPISchema
	AllOf      []openAPISchema
	AnyOf      []openAPISchema
	OneOf      []openAPISchema
	Each       json.RawMessage `json:"additionalProperties"`
}

// types returns a field's types one by one for a request, which may come to accept more, and as a whole for a response.
func (s openAPISchema) types(inRequest bool) (all []json.RawMessage) {
	if len(s.Type) == 0 { // it refers to a named schema, or has alternatives
		for _, alternative := range s.AnyOf {
			all = append(all, alternative.types(inRequest)...)
		}
		return all
	}
	if string(s.Type) == `["array","null"]` { // releases say that of every list, but send no null, and any optional field accepts one
		return []json.RawMessage{json.RawMessage(`"array"`)}
	}
	if inRequest && json.Unmarshal(s.Type, &all) == nil {
		return all
	}
	return []json.RawMessage{s.Type}
}

// fields adds the path of each field of a body to all. within lists the enclosing schemas, which stops recursion.
func (d *openAPI) fields(all map[string]bool, path string, s openAPISchema, within []string) {
	if s.Ref != "" {
		if name := s.Ref[strings.LastIndexByte(s.Ref, '/')+1:]; !slices.Contains(within, name) {
			d.fields(all, path, d.Components.Schemas[name], append(within[:len(within):len(within)], name))
		}
		return
	}
	for name, below := range s.Properties {
		if name != "$schema" {
			all[path+name] = true
			for _, kind := range below.types(strings.Contains(path, requestField)) {
				all[path+name+", of the type "+string(kind)] = true
			}
			switch required := slices.Contains(s.Required, name); {
			case strings.Contains(path, requestField) && !required:
				all[path+name+" (optional)"] = true
			case !strings.Contains(path, requestField) && required:
				all[path+name+" (required)"] = true
			}
			d.fields(all, path+name+".", below, within)
		}
	}
	for _, below := range slices.Concat(s.AllOf, s.AnyOf, s.OneOf) {
		d.fields(all, path, below, within)
	}
	if s.Items != nil {
		d.fields(all, path, *s.Items, within)
	}
	var each openAPISchema
	if json.Unmarshal(s.Each, &each) == nil { // otherwise it is a boolean or absent
		d.fields(all, path+"*.", each, within)
	}
}

package upgrade_test

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// gone are things that the release has and today's program does not, each with the reason: it was wrong, or it is a Go
// name that docs/embedding.md never had.
var gone = map[string]string{
	"actors.PreviewMail":                    "it is in actors/routing",
	"actors.PreviewRequest":                 "it is in actors/routing",
	"actors/delivery.Lanes.Hold":            "it is Pause",
	"actors/registry.ExpressionError.Where": "it is the field Field",
	"actors/registry.WeddingID":             "no program needs it",
	"cluster/journal.Journal.Peers":         "it is CoreNodes",
	"cluster/journal.Leases.Hold":           "it is Lead",
	"cluster/journal.Peer":                  "it is CoreNode",
	"cluster/journal.RecordEntry":           "it is in actors/event",
}

// TestNothingIsMissing: what the release offers to those who use it, this program offers too. docs/compatibility.md
// promises it.
func TestNothingIsMissing(t *testing.T) {
	t.Parallel()
	for name, of := range map[string]func(t *testing.T, program, source string) map[string]bool{
		"commands and flags": commandsAndFlags, "configuration keys": configurationKeys, "API and metrics": servedNames, "Go names": exportedNames,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before, now := of(t, programs.released, programs.source), of(t, programs.today, filepath.Join("..", ".."))
			if len(before) < 50 {
				t.Fatalf("only %d were found in the release", len(before))
			}
			for _, offered := range slices.Sorted(maps.Keys(before)) {
				if !now[offered] && gone[offered] == "" {
					t.Errorf("%s is gone: keep it working, or name it in the list at the top, with the reason", offered)
				}
			}
		})
	}
}

// TestReleasedConfiguration: a file with every key that the release knows is valid.
func TestReleasedConfiguration(t *testing.T) {
	t.Parallel()
	file := filepath.Join(programs.source, "cmd", "wedsync", "wedsync.example.yaml")
	if _, err := command("", nil, programs.today, "config", "check", "--config", file); err != nil {
		t.Error(err)
	}
}

// TestUpgradeNamesWhatIsGone: who used it must read in docs/upgrade.md what to do.
func TestUpgradeNamesWhatIsGone(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(filepath.Join("..", "..", "docs", "upgrade.md"))
	if err != nil {
		t.Fatal(err)
	}
	for name, reason := range gone {
		if _, name, _ := strings.Cut(path.Base(name), "."); !strings.Contains(string(text), name+"`") {
			t.Errorf("docs/upgrade.md does not name %s: %s", name, reason)
		}
	}
}

var (
	helpCommand = regexp.MustCompile(`(?m)^  ([a-z][a-z -]*[a-z])(?:  |$)`)
	helpFlag    = regexp.MustCompile(`(?m)^ +(?:-\w, +)?(--[a-z-]+)`)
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
		flags, commands, _ := strings.Cut(string(text), "\nCommands:\n")
		_, flags, _ = strings.Cut(flags, "\nFlags:\n") // what stands before is an example
		for _, flag := range helpFlag.FindAllStringSubmatch(flags, -1) {
			all[name+" "+flag[1]] = true
		}
		for _, sub := range helpCommand.FindAllStringSubmatch(commands, -1) {
			walk(strings.Fields(sub[1])...)
		}
	}
	walk()
	return all
}

func configurationKeys(t *testing.T, _, source string) map[string]bool {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(source, "cmd", "wedsync", "wedsync.example.yaml")) // a test has every key in it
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

// servedNames are the API's operations, parameters and fields, with what they promise, by its OpenAPI document, and the
// metrics of a new node.
func servedNames(t *testing.T, program, _ string) map[string]bool {
	t.Helper()
	p := newPlace(t, "--clickhouse", "off")
	ctx := within(t, 2*time.Minute)
	p.begin(program)
	p.ready(ctx)
	metrics, err := p.api.Send(ctx, http.MethodGet, "/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (wedsync_\w+)`).FindAllSubmatch(metrics, -1) {
		all["the metric "+string(m[1])] = true
	}
	var doc openAPI
	if err := p.api.Call(ctx, http.MethodGet, "/api/openapi.json", nil, &doc); err != nil {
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
						all[of+", which may be left out"] = true
					}
				}
			}
			for _, content := range o.Request.Content {
				doc.fields(all, name+toNode, content.Schema, nil)
			}
			for status, answer := range o.Responses {
				for _, content := range answer.Content {
					if strings.HasPrefix(status, "2") {
						doc.fields(all, name+", from it: ", content.Schema, nil)
					}
				}
			}
		}
	}
	return all
}

// toNode stands between an operation and the fields of what is sent to it.
const toNode = ", to it: "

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

// fields notes each field of a body under its path. within are the schemas that it stands in: one may hold itself.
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
			if len(below.Type) > 0 { // else it refers to one that has a name
				all[path+name+", of the type "+string(below.Type)] = true
			}
			switch required := slices.Contains(s.Required, name); {
			case strings.Contains(path, toNode) && !required:
				all[path+name+", which may be left out"] = true
			case !strings.Contains(path, toNode) && required:
				all[path+name+", which is always there"] = true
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
	if json.Unmarshal(s.Each, &each) == nil { // else true or false, or none
		d.fields(all, path+"*.", each, within)
	}
}

// embedded are the packages whose functions docs/embedding.md names.
var embedded = []string{"actors", "actors/adapter", "actors/delivery", "actors/event", "actors/registry", "cluster/journal", "edge/ingest", "edge/webhook"}

// exportedNames are the functions, types, methods, constants and variables of these packages. A type that is another
// name for one of another package has the methods of that.
func exportedNames(t *testing.T, _, source string) map[string]bool {
	t.Helper()
	all, aliases := namesIn(t, source, embedded)
	for name, of := range aliases {
		methods, _ := namesIn(t, source, []string{of[:strings.LastIndexByte(of, '.')]})
		for m := range methods {
			if rest, ok := strings.CutPrefix(m, of+"."); ok {
				all[name+"."+rest] = true
			}
		}
	}
	return all
}

// namesIn are the exported names of packages. aliases are those of types that are defined elsewhere in the module.
func namesIn(t *testing.T, source string, folders []string) (all map[string]bool, aliases map[string]string) {
	t.Helper()
	all, aliases = map[string]bool{}, map[string]string{}
	for _, folder := range folders {
		files, err := filepath.Glob(filepath.Join(source, filepath.FromSlash(folder), "*.go"))
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %v, %v", folder, err, fs.ErrNotExist)
		}
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			ast.FileExports(file)
			for _, d := range file.Decls {
				for _, name := range declared(d) {
					all[folder+"."+name] = true
				}
				for name, of := range aliasesOf(file, d) {
					aliases[folder+"."+name] = of
				}
			}
		}
	}
	return all, aliases
}

// aliasesOf are the types that a declaration gives another name, as folder.Name, if they are of this module.
func aliasesOf(file *ast.File, d ast.Decl) map[string]string {
	found := map[string]string{}
	group, _ := d.(*ast.GenDecl)
	for i := 0; group != nil && i < len(group.Specs); i++ {
		s, _ := group.Specs[i].(*ast.TypeSpec)
		if s == nil || !s.Assign.IsValid() {
			continue
		}
		of, _ := s.Type.(*ast.SelectorExpr)
		for _, imported := range file.Imports {
			folder, ours := strings.CutPrefix(strings.Trim(imported.Path.Value, `"`), "github.com/wedsync/wedsync/")
			if of != nil && ours && path.Base(folder) == fmt.Sprint(of.X) {
				found[s.Name.Name] = folder + "." + of.Sel.Name
			}
		}
	}
	return found
}

func declared(d ast.Decl) (names []string) {
	if f, ok := d.(*ast.FuncDecl); ok {
		if f.Recv == nil {
			return []string{f.Name.Name}
		}
		of := f.Recv.List[0].Type
		if star, ok := of.(*ast.StarExpr); ok {
			of = star.X
		}
		if name, ok := of.(*ast.Ident); ok && name.IsExported() {
			return []string{name.Name + "." + f.Name.Name}
		}
		return nil
	}
	for _, spec := range d.(*ast.GenDecl).Specs {
		switch s := spec.(type) {
		case *ast.ValueSpec:
			for _, name := range s.Names {
				names = append(names, name.Name)
			}
		case *ast.TypeSpec:
			names = append(names, s.Name.Name)
		}
	}
	return names
}

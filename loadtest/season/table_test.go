package season_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestEveryKindObeysEveryRule plays one scene for each kind of message and each rule. The scenes of a kind share a node.
func TestEveryKindObeysEveryRule(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	for _, k := range messageKinds {
		t.Run(k.name, func(t *testing.T) {
			t.Parallel()
			w := &world{features: k.features}
			err := must.Catch(func() {
				defer w.close()
				w.open(t.Context(), 1, w.features)
				w.connect(w.mail.Integration(mailAccount))
				for _, r := range messageRules {
					t.Run(r.name, func(t *testing.T) {
						if err := must.Catch(func() { w.newScene(k).play(r) }); err != nil {
							t.Error(err)
						}
					})
				}
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// TestTableIsComplete reads the product's lists from its source, so that a new entry cannot be left out of them.
func TestTableIsComplete(t *testing.T) {
	t.Parallel()
	kinds := []string{"Nothing"}
	for _, k := range messageKinds {
		kinds = append(kinds, k.outcome)
	}
	compareLists(t, "messageKinds", kinds, outcomes())

	var steps []string
	for _, r := range messageRules {
		steps = append(steps, r.step)
	}
	compareLists(t, "messageRules", steps, composerSteps())
}

func compareLists(t *testing.T, table string, known, declared []string) {
	t.Helper()
	for _, name := range declared {
		if !slices.Contains(known, name) {
			t.Errorf("the product has %s; add it to %s", name, table)
		}
	}
	for _, name := range known {
		if name != "" && !slices.Contains(declared, name) {
			t.Errorf("%s has %s, which the product does not declare", table, name)
		}
	}
}

// outcomes returns the constants of outreach.Kind.
func outcomes() (names []string) {
	for _, spec := range nodesIn[*ast.ValueSpec](source("wedding/outreach")...) {
		if id, ok := spec.Type.(*ast.Ident); ok && id.Name == "Kind" && len(spec.Values) > 0 {
			names = append(names, spec.Names[0].Name)
		}
	}
	return names
}

// composerSteps returns the functions that the composer's method rules lists.
func composerSteps() (names []string) {
	for _, decl := range nodesIn[*ast.FuncDecl](source("planning/compose")...) {
		if decl.Name.Name != "rules" {
			continue
		}
		for _, step := range nodesIn[*ast.CompositeLit](decl)[0].Elts {
			names = append(names, strings.TrimPrefix(types.ExprString(step), "c."))
		}
	}
	return names
}

// source parses a package of actors.
func source(pkg string) (files []ast.Node) {
	for _, path := range must.Get(filepath.Glob(filepath.Join("..", "..", "actors", pkg, "*.go"))) {
		if !strings.HasSuffix(path, "_test.go") {
			files = append(files, must.Get(parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)))
		}
	}
	return files
}

func nodesIn[T ast.Node](roots ...ast.Node) (found []T) {
	for _, root := range roots {
		for node := range ast.Preorder(root) {
			if match, ok := node.(T); ok {
				found = append(found, match)
			}
		}
	}
	return found
}

package main

import (
	"context"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"strings"
)

const generatedClient = "edge/client/operations_gen.go"

// exportedNames returns the names that other programs can use from the module in a directory. A name has the form
// "actors/event.Event", or "actors/event.Event.ID" for a field or a method.
func exportedNames(dir string) (map[string]bool, error) {
	const format = `{{if and .GoFiles (ne .Name "main")}}{{.Module.Path}} {{.ImportPath}} {{.Export}}{{end}}`
	cmd := exec.CommandContext(context.Background(), "go", "list", "-C", dir, "-export", "-f", format, "./...")
	cmd.Stderr = os.Stderr
	packages, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("listing the packages in %s: %w", dir, err)
	}
	names := map[string]bool{}
	for line := range strings.Lines(string(packages)) {
		columns := strings.SplitN(strings.TrimSpace(line), " ", 3)
		module, path, exportFile := columns[0], columns[1], columns[2]
		if strings.Contains(path+"/", "/internal/") {
			continue
		}
		files := token.NewFileSet()
		open := func(string) (io.ReadCloser, error) { return os.Open(exportFile) }
		pkg, err := importer.ForCompiler(files, "gc", open).Import(path)
		if err != nil {
			return nil, err
		}
		for name, object := range declarations(pkg) {
			ours := object.Pkg() != nil && strings.HasPrefix(object.Pkg().Path(), module)
			generated := strings.HasSuffix(files.Position(object.Pos()).Filename, generatedClient)
			if object.Exported() && ours && !generated {
				names[strings.TrimPrefix(path, module+"/")+"."+name] = true
			}
		}
	}
	return names, nil
}

// declarations returns a package's exported declarations, and the fields and methods of its exported types.
// These include the members of an internal type for which the package has an alias.
func declarations(pkg *types.Package) map[string]types.Object {
	all := map[string]types.Object{}
	for _, name := range pkg.Scope().Names() {
		object := pkg.Scope().Lookup(name)
		if !object.Exported() {
			continue
		}
		all[name] = object
		if _, isType := object.(*types.TypeName); isType {
			for _, member := range members(object.Type()) {
				all[name+"."+member.Name()] = member
			}
		}
	}
	return all
}

// members returns a type's own fields, and all of its methods.
func members(t types.Type) (all []types.Object) {
	if s, ok := t.Underlying().(*types.Struct); ok {
		for field := range s.Fields() {
			all = append(all, field)
		}
	}
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for method := range types.NewMethodSet(t).Methods() {
		all = append(all, method.Obj())
	}
	return all
}

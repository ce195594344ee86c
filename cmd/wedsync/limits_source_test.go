package main

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/webhook"
	"github.com/wedsync/wedsync/edge/ws"
)

// A declaredNumber is an integer constant, or the default of a configuration's field.
type declaredNumber struct {
	value    int64
	duration bool
	comment  string
}

// productSource has the declarations of all production packages, by names such as "ws.maxCalls" and "ws.Config.MaxRecover".
type productSource struct {
	values   map[string]ast.Expr
	comments map[string]string
}

func readProductSource(t *testing.T) productSource {
	t.Helper()
	s := productSource{map[string]ast.Expr{}, map[string]string{}}
	for _, top := range []string{"actors", "analytics", "cluster", "cmd", "edge"} {
		err := filepath.WalkDir(filepath.Join("..", "..", top), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
			if err == nil {
				s.add(file)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func (s productSource) add(file *ast.File) {
	pkg := file.Name.Name + "."
	var above *ast.CommentGroup // of a declaration without parentheses
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.GenDecl:
			above = n.Doc
			if n.Lparen.IsValid() {
				above = nil
			}
		case *ast.ValueSpec:
			if len(n.Names) != len(n.Values) {
				continue
			}
			for i, name := range n.Names {
				s.values[pkg+name.Name] = n.Values[i]
				s.comments[pkg+name.Name] = above.Text() + n.Doc.Text() + n.Comment.Text()
			}
		case *ast.TypeSpec:
			if structure, ok := n.Type.(*ast.StructType); ok {
				for _, f := range structure.Fields.List {
					for _, name := range f.Names {
						s.comments[pkg+n.Name.Name+"."+name.Name] = f.Doc.Text() + f.Comment.Text()
					}
				}
			}
		}
	}
}

// numbers returns the integer constants and the configurations' defaults. Durations are in nanoseconds.
func (s productSource) numbers() map[string]declaredNumber {
	numbers := map[string]declaredNumber{}
	for _, config := range []any{
		ws.Config{}.WithDefaults(), webhook.Config{}.WithDefaults(), edge.Config{}.WithDefaults(),
		actors.Config{}.WithDefaults(), ingest.Limits{}.WithDefaults(), event.OwnerLimits{}.WithDefaults(),
	} {
		v := reflect.ValueOf(config)
		for f := range v.Type().Fields() {
			if value := v.FieldByIndex(f.Index); value.CanInt() {
				name := v.Type().String() + "." + f.Name
				numbers[name] = declaredNumber{value.Int(), f.Type == reflect.TypeFor[time.Duration](), s.comments[name]}
			}
		}
	}
	for name, e := range s.values {
		pkg, _, _ := strings.Cut(name, ".")
		if v := constant.ToInt(valueOf(s.values, pkg, e)); v.Kind() == constant.Int {
			value, _ := constant.Int64Val(v)
			numbers[name] = declaredNumber{value, mentionsTime(e), s.comments[name]}
		}
	}
	return numbers
}

func mentionsTime(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if name, ok := n.(*ast.Ident); ok && name.Name == "time" {
			return true
		}
	}
	return false
}

// valueOf evaluates a constant expression. It returns an unknown value for any other expression.
func valueOf(consts map[string]ast.Expr, pkg string, e ast.Expr) constant.Value {
	switch e := e.(type) {
	case *ast.BasicLit:
		return constant.MakeFromLiteral(e.Value, e.Kind, 0)
	case *ast.ParenExpr:
		return valueOf(consts, pkg, e.X)
	case *ast.CallExpr: // a conversion
		if len(e.Args) == 1 {
			return valueOf(consts, pkg, e.Args[0])
		}
	case *ast.Ident:
		if value, ok := consts[pkg+"."+e.Name]; ok {
			return valueOf(consts, pkg, value)
		}
	case *ast.SelectorExpr:
		of, _ := e.X.(*ast.Ident)
		if of == nil {
			break
		}
		if unit, ok := map[string]time.Duration{"Nanosecond": 1, "Millisecond": time.Millisecond, "Second": time.Second, "Minute": time.Minute, "Hour": time.Hour}[e.Sel.Name]; ok && of.Name == "time" {
			return constant.MakeInt64(int64(unit))
		}
		if value, ok := consts[of.Name+"."+e.Sel.Name]; ok {
			return valueOf(consts, of.Name, value)
		}
	case *ast.BinaryExpr:
		x, y := valueOf(consts, pkg, e.X), valueOf(consts, pkg, e.Y)
		if x.Kind() != constant.Int || y.Kind() != constant.Int {
			break
		}
		switch e.Op {
		case token.SHL:
			n, _ := constant.Uint64Val(y)
			return constant.Shift(x, token.SHL, uint(n))
		case token.MUL, token.ADD, token.SUB:
			return constant.BinaryOp(x, e.Op, y)
		case token.QUO:
			return constant.BinaryOp(x, token.QUO_ASSIGN, y)
		}
	}
	return constant.MakeUnknown()
}

// settingDefault returns the default value of a configuration key, and whether the key exists.
func settingDefault(key string) (int64, bool) {
	v := reflect.ValueOf(node.Config{}.WithDefaults())
	for part := range strings.SplitSeq(key, ".") {
		i := slices.IndexFunc(reflect.VisibleFields(v.Type()), func(f reflect.StructField) bool { return f.Tag.Get("koanf") == part })
		if i < 0 {
			return 0, false
		}
		v = v.Field(i)
	}
	if !v.CanInt() {
		return 0, true
	}
	return v.Int(), true
}

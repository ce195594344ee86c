package expression

import (
	"slices"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"
)

// Reads returns the fields of a variable that an expression's source names, as in payload.venue. whole reports whether it also
// uses the variable in another way, and may therefore read any field. An expression that declares the name itself reads nothing.
func Reads(source, variable string) (fields []string, whole bool) {
	tree, err := parser.Parse(source)
	if err != nil {
		return nil, false // Compile reports it
	}
	finder := &fieldFinder{variable: variable}
	ast.Walk(&tree.Node, finder)
	if finder.declared {
		return nil, false
	}
	return finder.fields, finder.uses > len(finder.fields)
}

// ReadsMissing reports whether the expression names a field of the payload that the event in values does not have.
func (e *Expression) ReadsMissing(values Values) bool {
	payload, _ := values["payload"].(map[string]any)
	fields, _ := Reads(e.source, "payload")
	return slices.ContainsFunc(fields, func(name string) bool { return payload[name] == nil })
}

// fieldFinder counts the uses of a variable, and collects those that name a field.
type fieldFinder struct {
	variable string
	declared bool
	uses     int
	fields   []string
}

// Visit implements ast.Visitor.
func (f *fieldFinder) Visit(node *ast.Node) {
	if let, ok := (*node).(*ast.VariableDeclaratorNode); ok && let.Name == f.variable {
		f.declared = true
	}
	if f.isVariable(*node) {
		f.uses++
	}
	if member, ok := (*node).(*ast.MemberNode); ok && f.isVariable(member.Node) {
		if name, ok := member.Property.(*ast.StringNode); ok {
			f.fields = append(f.fields, name.Value)
		}
	}
}

func (f *fieldFinder) isVariable(node ast.Node) bool {
	identifier, ok := node.(*ast.IdentifierNode)
	return ok && identifier.Value == f.variable
}

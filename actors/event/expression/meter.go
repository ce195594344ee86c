package expression

import (
	"errors"
	"fmt"
	"reflect"
	"regexp/syntax"
	"strings"
	"time"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/builtin"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/file"
)

// Limits on evaluating all expressions of one mapping for one event. They do not depend on elapsed time, so an
// event gives the same result on every machine and in every attempt.
const (
	// workBudget limits the work of a mapping's expressions per event, in bytes examined (up to about 80 ms); if exceeded: expression_failed.
	workBudget = 4 << 20
	// memoryBudget limits the elements and bytes of text that one expression creates; if exceeded: expression_failed. It leaves room for 100,000
	// elements beside two strings of maxText.
	memoryBudget = 625_000
	// maxText limits the size of a string that an expression builds; if exceeded: expression_failed.
	maxText = 256 << 10
)

// Costs in units of the work budget: per loop iteration, per node in a loop body, and per value in addition to its
// bytes. callCost multiplies the size of the arguments of a time method or a function defined in this package.
const (
	loopCost  = 24
	nodeCost  = 8
	valueCost = 8
	callCost  = 4
)

// Reserved names that the meter inserts. Expressions cannot use them.
const (
	workName  = "$work"
	spendName = "$spend"
)

var (
	errWork = errors.New("the expression exceeds its work limit; read less of the payload or use fewer loops")
	errText = fmt.Errorf("the expression builds a string of more than %d bytes", maxText)
)

// budget is the remaining budget of an evaluation. It is negative once it has run out.
type budget struct{ left int }

// chargeSize charges the size of v, multiplied by each. It stops when the budget runs out, so that measuring a value
// that references one part many times cannot take unbounded time.
func (w *budget) chargeSize(v any, each int) {
	if w.left < 0 {
		return
	}
	w.left -= each * valueCost
	switch v := v.(type) {
	case string:
		w.left -= each * len(v)
	case []any:
		for _, item := range v {
			w.chargeSize(item, each)
		}
	case map[string]any:
		for name, item := range v {
			w.left -= each * (valueCost + len(name))
			w.chargeSize(item, each)
		}
	case []string:
		for _, item := range v {
			w.left -= each * (valueCost + len(item))
		}
	case []int:
		w.left -= each * valueCost * len(v)
	}
}

// spendFunction is the call that the meter wraps around a node. $spend($work, value, each, flat) charges flat plus
// each times the size of value, and returns value.
var spendFunction = &builtin.Function{
	Name: spendName,
	Func: func(args ...any) (any, error) {
		w, _ := args[0].(*budget)
		each, _ := args[2].(int)
		flat, _ := args[3].(int)
		if w.left -= flat; each > 0 {
			w.chargeSize(args[1], each)
		}
		if w.left < 0 {
			return nil, errWork
		}
		return args[1], nil
	},
	Validate: func(args []reflect.Type) (reflect.Type, error) { return args[1], nil },
}

// builtinCosts lists the expr built-ins that expressions may use, each with its approximate cost per byte of input.
// The others are not deterministic (now, keys, values), cost more than linear time (uniq), have bounded
// replacements in this package (repeat, replace, join, toJSON), or are not useful.
var builtinCosts = map[string]int{
	"all": 0, "none": 0, "any": 0, "one": 0, "filter": 0, "map": 0, "find": 0, "findIndex": 0, "findLast": 0,
	"findLastIndex": 0, "count": 0, "sum": 1, "sortBy": 20, "reduce": 0, "groupBy": 0,
	"first": 0, "last": 0, "get": 0, "take": 0, "len": 1, "reverse": 1, "concat": 1, "flatten": 2, "sort": 20,
	"abs": 0, "ceil": 0, "floor": 0, "round": 0, "max": 1, "min": 1, "mean": 1, "median": 20,
	"int": 1, "float": 1, "string": 4,
	"trim": 2, "trimPrefix": 1, "trimSuffix": 1, "upper": 2, "lower": 2, "split": 16,
	"indexOf": 1, "lastIndexOf": 1, "hasPrefix": 1, "hasSuffix": 1,
	"date": 10, "duration": 2, "timezone": 0,
}

// configureLanguage configures the available functions.
func configureLanguage(c *conf.Config) {
	for name := range c.Builtins {
		if _, ok := builtinCosts[name]; !ok {
			c.Disabled[name] = true
		}
	}
	c.Functions[spendName] = spendFunction
	expr.Optimize(false)(c) // the optimizer could move or remove the meter's calls
	expr.Function("toJSON", toJSON, new(func(any) string))(c)
	expr.Function("repeat", repeat, strings.Repeat)(c)
	expr.Function("replace", replace, strings.ReplaceAll, strings.Replace)(c)
	expr.Function("join", join, new(func([]any) string), new(func([]any, string) string), new(func([]string) string), new(func([]string, string) string))(c)
}

// meter rewrites an expression before it is compiled. It rejects constructs whose cost cannot be bounded, and adds
// a charge to every operation whose cost grows with the payload.
type meter struct{ rejection *file.Error }

func (m *meter) reject(n ast.Node, format string, args ...any) {
	if m.rejection == nil {
		m.rejection = &file.Error{Location: n.Location(), Message: fmt.Sprintf(format, args...)}
	}
}

// Visit implements ast.Visitor. It is called for a node's children before the node.
func (m *meter) Visit(node *ast.Node) {
	switch n := (*node).(type) {
	case *ast.IdentifierNode:
		if strings.HasPrefix(n.Value, "$") {
			m.reject(n, "unknown name %s", n.Value)
		}
	case *ast.PredicateNode:
		m.charge(&n.Node, 0, loopCost+nodeCost*count(n.Node))
	case *ast.BinaryNode:
		m.binary(n)
	case *ast.BuiltinNode:
		m.builtin(node, n)
	case *ast.CallNode:
		m.call(n)
	}
}

// binary charges for operators that read all of their operands. A comparison with a literal is free, because its
// cost is bounded by the length of the literal.
func (m *meter) binary(n *ast.BinaryNode) {
	switch n.Operator {
	case "matches":
		pattern, ok := n.Right.(*ast.StringNode)
		if !ok {
			m.reject(n.Right, "the pattern after matches must be a string literal, so that it can be validated")
			return
		}
		size, err := regexpSize(pattern.Value)
		if err != nil {
			m.reject(n.Right, "%v", err)
			return
		}
		m.charge(&n.Left, size, 0)
	case "==", "!=", "<", "<=", ">", ">=":
		if !isLiteral(n.Left) && !isLiteral(n.Right) {
			m.charge(&n.Left, 1, 0)
			m.charge(&n.Right, 1, 0)
		}
	case "+", "in", "not in", "contains", "startsWith", "endsWith":
		m.charge(&n.Left, 1, 0)
		m.charge(&n.Right, 1, 0)
	}
}

func (m *meter) builtin(node *ast.Node, n *ast.BuiltinNode) {
	each := builtinCosts[n.Name]
	switch n.Name {
	case "timezone":
		name, ok := n.Arguments[0].(*ast.StringNode)
		if !ok {
			m.reject(n, `the time zone must be a string literal, as in timezone("Europe/Paris")`)
			return
		}
		place, err := time.LoadLocation(name.Value)
		if err != nil || name.Value == "Local" {
			m.reject(name, "unknown time zone %q; use an IANA name such as Europe/Paris", name.Value)
			return
		}
		constant := &ast.ConstantNode{Value: place}
		constant.SetType(reflect.TypeOf(place))
		ast.Patch(node, constant)
		return
	case "date":
		if _, zoned := n.Arguments[0].(*ast.ConstantNode); !zoned && len(n.Arguments) > 2 {
			m.reject(n, `pass the time zone first, as in date(timezone("Europe/Paris"), text, layout)`)
			return
		}
	case "trim":
		if len(n.Arguments) > 1 {
			characters, ok := n.Arguments[1].(*ast.StringNode)
			if !ok {
				m.reject(n.Arguments[1], "the characters to trim must be a string literal")
				return
			}
			each += len(characters.Value) // each input byte is compared with each of these characters
		}
	}
	for i := range n.Arguments {
		m.charge(&n.Arguments[i], each, 0)
	}
}

func (m *meter) call(n *ast.CallNode) {
	if method, ok := n.Callee.(*ast.MemberNode); ok {
		if name, ok := method.Property.(*ast.StringNode); ok && name.Value == "Local" {
			m.reject(name, `local time differs between nodes; use In(timezone("Europe/Paris")) instead`)
		}
	}
	for i := range n.Arguments {
		m.charge(&n.Arguments[i], callCost, 0)
	}
}

// charge wraps a node in a call to spendFunction.
func (m *meter) charge(node *ast.Node, each, flat int) {
	switch (*node).(type) {
	case *ast.PredicateNode, *ast.ConstantNode: // a loop body is already charged per iteration
		return
	}
	if each+flat == 0 {
		return
	}
	at := (*node).Location()
	part := func(n ast.Node) ast.Node {
		n.SetLocation(at)
		return n
	}
	ast.Patch(node, &ast.CallNode{Callee: part(&ast.IdentifierNode{Value: spendName}), Arguments: []ast.Node{
		part(&ast.IdentifierNode{Value: workName}), *node, part(&ast.IntegerNode{Value: each}), part(&ast.IntegerNode{Value: flat}),
	}})
}

func isLiteral(n ast.Node) bool {
	switch n.(type) {
	case *ast.StringNode, *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.NilNode:
		return true
	}
	return false
}

// counter counts nodes.
type counter int

func (c *counter) Visit(*ast.Node) { *c++ }

func count(n ast.Node) int {
	var c counter
	ast.Walk(&n, &c)
	return int(c)
}

// maxRegexp limits the instructions of a regular expression; if exceeded: mapping_invalid. Matching may run each one for each byte.
const maxRegexp = 1000

func regexpSize(pattern string) (int, error) {
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return 0, err
	}
	program, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return 0, err
	}
	if len(program.Inst) > maxRegexp {
		return 0, fmt.Errorf("the pattern compiles to %d instructions; the maximum is %d, so use less repetition", len(program.Inst), maxRegexp)
	}
	return len(program.Inst), nil
}

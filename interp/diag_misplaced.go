package interp

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// This file diagnoses DSL calls that have the wrong kind of argument, and suggests what to write instead.

// The around method returns the syntax nodes that enclose pos, outermost first.
func (c *checker) around(pos token.Pos) (out []ast.Node) {
	for _, f := range c.parsed {
		if pos < f.FileStart || pos > f.FileEnd {
			continue
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if n == nil || pos < n.Pos() || pos >= n.End() {
				return false
			}
			out = append(out, n)
			return true
		})
	}
	return out
}

// text returns the source code of n, collapsed into a single line.
func (c *checker) text(n ast.Node) string {
	from, to := c.inFile(n.Pos()), c.inFile(n.End())
	for _, f := range c.files {
		if f.Name == from.Filename && to.Offset <= len(f.Text) {
			return oneLine(string(f.Text[from.Offset:to.Offset]))
		}
	}
	return types.ExprString(n.(ast.Expr))
}

// argument is one argument of a call.
type argument struct {
	expr ast.Expr
	call *ast.CallExpr
	i    int
	want types.Type // the parameter's type
}

// argumentAt returns the call argument that starts at pos.
func (c *checker) argumentAt(pos token.Pos) (argument, bool) {
	for _, n := range c.around(pos) {
		call, ok := n.(*ast.CallExpr)
		if !ok || c.info.TypeOf(call.Fun) == nil {
			continue
		}
		sig, ok := c.info.TypeOf(call.Fun).Underlying().(*types.Signature)
		i := slices.IndexFunc(call.Args, func(a ast.Expr) bool { return a.Pos() == pos })
		if !ok || i < 0 || sig.Params().Len() == 0 {
			continue
		}
		last := sig.Params().Len() - 1
		want := sig.Params().At(min(i, last)).Type()
		if s, ok := want.(*types.Slice); ok && sig.Variadic() && i >= last {
			want = s.Elem()
		}
		return argument{call.Args[i], call, i, want}, true
	}
	return argument{}, false
}

// isDSL reports whether t is the named DSL type or a pointer to it. An empty name matches every DSL
// type.
func isDSL(t types.Type, name string) bool {
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	n, ok := t.(*types.Named)
	return ok && n.Obj().Pkg() != nil && n.Obj().Pkg().Path() == DSL && (name == "" || n.Obj().Name() == name)
}

// variableName matches the name of a dataflow variable.
var variableName = regexp.MustCompile(`^(\*|%|\$\$)[\pL_]\S*$`)

// isVariable reports whether e is a string constant that names a dataflow variable.
func (c *checker) isVariable(e ast.Expr) bool {
	v := c.info.Types[e].Value
	if lit, ok := ast.Unparen(e).(*ast.BasicLit); ok && lit.Kind == token.STRING {
		v = constant.MakeFromLiteral(lit.Value, lit.Kind, 0)
	}
	return v != nil && v.Kind() == constant.String && variableName.MatchString(constant.StringVal(v))
}

// misplaced returns a message if e is caused by the wrong kind of argument in a DSL call, such as a string instead of a
// schema. Otherwise, it returns "".
func (c *checker) misplaced(e types.Error) string {
	a, ok := c.argumentAt(e.Pos)
	if !ok || !isMisfit(e.Msg) {
		return ""
	}
	text, callee := c.text(a.expr), c.text(a.call.Fun)
	switch {
	case c.dslName(a.call) == "Source" && !c.isMicrobatchSource(a.call) && c.retryMode(a.call) != "":
		return fmt.Sprintf("Source takes no retry mode; write SourceWith(SourceOptions{Depot: %s, Retry: %s}, ...)",
			c.text(a.call.Args[0]), c.retryMode(a.call))
	case a.i == 1 && c.isMicrobatchSource(a.call):
		return c.explainMicrobatchBinding(a, text)
	case isDSL(a.want, "Stmt") && a.i > 1 && c.isVariable(a.expr) && c.isVariable(a.call.Args[1]) &&
		strings.Contains(callee, ".Source") && !c.isMicrobatchSource(a.call):
		var names []string
		for _, e := range a.call.Args[1:] {
			if c.isVariable(e) {
				names = append(names, c.text(e))
			}
		}
		return fmt.Sprintf("%s binds each record to one variable; to bind the record's fields, write Keys(%s)", callee,
			strings.Join(names, ", "))
	case isDSL(a.want, "Stmt"):
		return c.explainNonStatement(a.expr, text, callee)
	case isDSL(a.want, "Nav"):
		return c.explainNonNavigator(a, text, callee)
	case isDSL(a.want, "Schema"):
		if s := c.schemaFor(a.expr); s != "" {
			return fmt.Sprintf("%s is not a schema; write %s", text, s)
		}
		if t := c.info.TypeOf(a.expr); t != nil && isFunction(t) {
			return fmt.Sprintf("%s is a function that builds a schema; call it: %s(...)", text, text)
		}
	case isDSL(a.want, "Option") && c.quotedDSLName(a.expr) != "":
		return fmt.Sprintf("%s is a string; write %s without quotes", text, c.quotedDSLName(a.expr))
	case isDSL(a.want, "DepotPartitioner") && c.info.Types[a.expr].Value != nil:
		if name := c.quotedDSLName(a.expr); name != "" {
			return fmt.Sprintf("%s is a string; write %s without quotes", text, name)
		}
		return fmt.Sprintf("%s is a value, but %s expects a depot partitioner here; use HashBy(%s) to partition by that "+
			"key", text,
			callee, text)
	case isDSL(a.want, "Clause") && c.info.TypeOf(a.expr) != nil && isDSL(c.info.TypeOf(a.expr), "Expr"):
		return fmt.Sprintf("%s is a statement, but %s expects branches; move the statement inside a branch, as that "+
			"branch's last argument", text, callee)
	case isDSL(a.want, "Binding") && c.isVariable(a.expr):
		return fmt.Sprintf("%s is a single variable, but %s expects a destructuring pattern here; write "+
			"Keys().As(%[1]s) to bind the whole record, or Keys(%[1]s) to bind its field of that name", text, callee)
	case isDSL(a.want, "Launch"):
		if t := c.info.TypeOf(a.expr); t != nil && isNumber(types.Default(t).String()) {
			return fmt.Sprintf("%s is a number, but %s expects a Launch here; write Launch{Tasks: %s}",
				text, callee, text)
		}
	case isSliceOf(a.want, "Nav") && c.info.TypeOf(a.expr) != nil && isDSL(c.info.TypeOf(a.expr), "Nav"):
		return fmt.Sprintf("%s expects whole paths; write Path(%s)", callee, c.pathAround(a))
	case isDSL(a.want, "RangeOptions") && isNumber(fmt.Sprint(types.Default(c.info.TypeOf(a.expr)))):
		return fmt.Sprintf("%s expects options here; to limit the number of elements, write RangeOptions{Max: %s}", callee,
			text)
	case isSliceOf(a.want, "") && c.isVariable(a.expr):
		return fmt.Sprintf("%s expects a list of variables here; write In(%s)", callee, text)
	}
	return ""
}

// retryMode returns the source text of a call's argument that is a retry mode, or "".
func (c *checker) retryMode(call *ast.CallExpr) string {
	for _, e := range call.Args {
		if isDSL(c.info.TypeOf(e), "Retry") {
			return c.text(e)
		}
	}
	return ""
}

// pathAround returns the navigators among a call's arguments that form one path with a, up to a terminal. If no
// terminal follows, it returns a alone.
func (c *checker) pathAround(a argument) string {
	var navs []string
	for i, e := range a.call.Args {
		navs = append(navs, c.text(e))
		name, _, _ := strings.Cut(c.text(e), "(")
		if terminal := path.IsTerminal(name); terminal && i >= a.i {
			return strings.Join(navs, ", ")
		} else if terminal || !isDSL(c.info.TypeOf(e), "Nav") {
			if navs = nil; i > a.i {
				break
			}
		}
	}
	return c.text(a.expr)
}

// isMicrobatchSource reports whether a call declares a source of a microbatch topology.
func (c *checker) isMicrobatchSource(call *ast.CallExpr) bool {
	f, ok := c.calledObject(call.Fun).(*types.Func)
	if !ok || f.Name() != "Source" && f.Name() != "SourceWith" {
		return false
	}
	recv := f.Type().(*types.Signature).Recv()
	return recv != nil && isDSL(recv.Type(), "MicrobatchTopology")
}

// explainMicrobatchBinding returns the error message for a microbatch Source that lacks a variable for the whole batch,
// such as "%records". Usually the user has bound a single record instead, as in a stream topology.
func (c *checker) explainMicrobatchBinding(a argument, text string) string {
	name, record := "%records", `"*record"`
	// Find the depot's name, which may be nested in SourceOptions. For the depot "*orders", suggest the variable
	// "%orders".
	ast.Inspect(a.call.Args[0], func(n ast.Node) bool {
		if e, ok := n.(ast.Expr); ok && c.isVariable(e) && c.info.Types[e].Value != nil {
			if depot := constant.StringVal(c.info.Types[e].Value); depot[0] == '*' {
				name = "%" + depot[1:]
			}
		}
		return true
	})
	message := "a microbatch source runs once for the whole microbatch, so this argument must be a single variable " +
		"for the entire batch of records"
	if t := c.info.TypeOf(a.expr); t != nil && isDSL(t, "Binding") {
		record = text
	} else if t != nil && (isDSL(t, "Expr") || isDSL(t, "Stmt")) {
		return fmt.Sprintf("%s; add %q before the first statement", message, name)
	}
	return fmt.Sprintf("%s; write %q instead. Then, to emit each record, add Invoke(%[2]q).Out(%s) as the first "+
		"statement", message, name, record)
}

// turned() detects a DSL call whose first two arguments are swapped. It returns an error message and the position of
// the first argument. For any other error, the message is "".
func (c *checker) turned(e types.Error) (msg string, at token.Pos) {
	a, ok := c.argumentAt(e.Pos)
	if !ok {
		return "", 0
	}
	sig, ok := c.info.TypeOf(a.call.Fun).Underlying().(*types.Signature)
	if !ok || len(a.call.Args) < 2 || a.i > 1 || sig.Params().Len() < 2 || !c.isDSLFunc(a.call.Fun) {
		return "", 0
	}
	fits := func(arg, param int) bool {
		want := sig.Params().At(param).Type()
		if s, ok := want.(*types.Slice); ok && sig.Variadic() && param == sig.Params().Len()-1 {
			want = s.Elem()
		}
		t := c.info.TypeOf(a.call.Args[arg])
		return t != nil && types.AssignableTo(types.Default(t), want)
	}
	first, second := a.call.Args[0], a.call.Args[1]
	if fits(0, 0) || !fits(1, 0) || !fits(0, 1) && !isDSL(sig.Params().At(1).Type(), "DepotPartitioner") {
		return "", 0
	}
	rest := ""
	if len(a.call.Args) > 2 {
		rest = ", ..."
	}
	return fmt.Sprintf("the arguments are in the wrong order; write %s(%s, %s%s)", c.text(a.call.Fun), c.text(second),
		c.text(first), rest), first.Pos()
}

// quotedDSLName detects a DSL name that was put in quotes, such as "Long" for Long. It returns the name, or "" if e is
// anything else.
func (c *checker) quotedDSLName(e ast.Expr) string {
	v := c.info.Types[e].Value
	if v == nil || v.Kind() != constant.String || !exports(DSL, constant.StringVal(v)) {
		return ""
	}
	return constant.StringVal(v)
}

func isFunction(t types.Type) bool {
	_, ok := t.Underlying().(*types.Signature)
	return ok
}

// isMisfit reports whether msg is a type mismatch error.
func isMisfit(msg string) bool {
	return strings.HasPrefix(msg, "cannot use ") || strings.HasPrefix(msg, "multiple-value ") ||
		strings.HasSuffix(msg, "(no value) used as value") || strings.HasSuffix(msg, "(type) is not an expression")
}

// isSliceOf reports whether t is a slice of the DSL type named elem, such as []Nav for "Nav". If elem is "", t must be
// a slice of a non-DSL interface type, such as []any.
func isSliceOf(t types.Type, elem string) bool {
	s, ok := t.(*types.Slice)
	if !ok {
		return false
	}
	if elem == "" {
		return types.IsInterface(s.Elem()) && !isDSL(s.Elem(), "")
	}
	return isDSL(s.Elem(), elem)
}

// called() suggests the dataflow syntax Call(f, x) for the direct Go call f(x). It returns false if e is not a direct
// call of a Go function.
func (c *checker) called(e ast.Expr) (suggestion string, ok bool) {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok || c.isDSLFunc(call.Fun) && isDSL(c.info.TypeOf(call), "") ||
		c.info.Types[call.Fun].IsType() || c.info.Types[call.Fun].IsBuiltin() {
		return "", false
	}
	fn := c.text(call.Fun)
	var args []string
	for _, a := range call.Args {
		args = append(args, c.text(a))
	}
	if s, ok := call.Fun.(*ast.SelectorExpr); ok {
		if id, ok := s.X.(*ast.Ident); ok {
			p, _ := c.info.Uses[id].(*types.PkgName)
			switch {
			case p != nil && strings.HasPrefix(p.Imported().Path(), DSL):
				return "", false
			case p != nil && p.Imported().Path() == "fmt" && strings.HasPrefix(s.Sel.Name, "Print"):
				if s.Sel.Name == "Printf" {
					args = args[min(1, len(args)):]
				}
				return "ops.Println(" + strings.Join(args, ", ") + ")", true
			}
		}
	}
	return "Call(" + strings.Join(append([]string{fn}, args...), ", ") + ")", true
}

// explainNonStatement returns an error message for an expression that was passed where a dataflow statement is
// expected. It returns "" if it has no explanation.
func (c *checker) explainNonStatement(e ast.Expr, text, callee string) string {
	t := c.info.TypeOf(e)
	if t == nil {
		return ""
	}
	if instead, ok := c.called(e); ok && !isDSL(t, "") {
		return fmt.Sprintf("Go calls %s only once, when the dataflow is defined; to call the function each time the "+
			"dataflow runs, write %s",
			text[:max(strings.IndexByte(text, '('), 0)], instead)
	}
	isFunc := isFunction(t)
	switch {
	case isDSL(t, "Nav"):
		return fmt.Sprintf("%s is a navigator, but %s expects a statement here; check for a parenthesis that closes too "+
			"early", text,
			callee)
	case isDSL(t, "Binding"):
		return fmt.Sprintf("%s is a binding, but %s expects a statement here; put the binding inside In or Out, or make it "+
			"the second argument of Source or On", text, callee)
	case isDSL(t, "DepotPartitioner"):
		return fmt.Sprintf("%s is a depot partitioner for DeclareDepot, but %s expects a statement here; to move to the "+
			`task for a value, use HashPartition("*v")`, text, callee)
	case isDSL(t, "Clause"):
		return fmt.Sprintf("%s is a branch, but %s expects a statement here; a branch belongs in Cond, Switch or SubSource",
			text, callee)
	case isDSL(t, "Fn"), isDSL(t, "OpDef"):
		return fmt.Sprintf("%s is a function, but %s expects a statement here; call it with %s.Call(...)",
			text, callee, text)
	case isFunc && c.isDSLFunc(e):
		return fmt.Sprintf("%s is a function, but %s expects a statement here; call it: %s",
			text, callee, formatCall(text, t))
	case isFunc:
		return fmt.Sprintf("%s is a function, but %s expects a statement here; call it with Call(%s, ...)",
			text, callee, text)
	}
	return fmt.Sprintf("%s is a value, but %s expects a statement here", text, callee)
}

// formatCall formats a call of fn for a message. It returns "fn()" if the function's type t has no parameters, and
// "fn(...)" otherwise.
func formatCall(fn string, t types.Type) string {
	if s, ok := t.Underlying().(*types.Signature); ok && s.Params().Len() == 0 {
		return fn + "()"
	}
	return fn + "(...)"
}

// explainNonNavigator returns an error message for an argument that should be a navigator but is not.
func (c *checker) explainNonNavigator(a argument, text, callee string) string {
	t := c.info.TypeOf(a.expr)
	if t == nil {
		return ""
	}
	if msg := c.explainAggregatorInPath(a, text, callee); msg != "" {
		return msg
	}
	// The last navigator of a transform specifies the value to write.
	endsTransform := (strings.Contains(callee, "Transform") || callee == "Path") && a.i > 0 && a.i == len(a.call.Args)-1
	previous, _, _ := strings.Cut(c.text(a.call.Args[max(0, a.i-1)]), "(")
	afterTerminal := a.i > 0 && path.IsTerminal(previous)
	isFunc := isFunction(t)
	switch {
	case c.dslName(a.expr) == "Filter" && !afterTerminal:
		return "Filter is a statement, so it cannot be part of a path; to filter the values in a path, pass a function " +
			"to Pred"
	case c.isVariable(a.expr) && a.i > 1 && a.i == len(a.call.Args)-1 && isDSL(c.info.TypeOf(a.call), "Expr") &&
		strings.HasSuffix(callee, "Select"):
		return fmt.Sprintf("%s is a variable, but %s expects a navigator here; use %[2]s(...).Out(%[1]s) to bind the "+
			"result, or Key(%[1]s) to navigate to that key", text, callee)
	case isDSL(t, "Expr") && endsTransform && !afterTerminal:
		fn, _, _ := strings.Cut(text, "(")
		return fmt.Sprintf("%s is not a navigator; use TermVal(%s) to store the result of the call, or Term(%s) to apply "+
			"the function to the current value", text, text, fn)
	case isDSL(t, "Expr") && comparisonCall.MatchString(text):
		return fmt.Sprintf("%s is not a navigator; to filter the current value, write Pred%s", text, text[len("ops."):])
	case isDSL(t, "Expr"), isDSL(t, "Stmt"), isDSL(t, "IfStmt"), isDSL(t, "LoopStmt"):
		return fmt.Sprintf("%s is a statement, but %s expects a navigator here; check for a missing closing parenthesis "+
			"before the statement. To call a function in a path, pass the function to Term, View or Pred", text, callee)
	case isSliceOf(t, "Nav"):
		return fmt.Sprintf("%s is a whole path, but %s expects individual navigators; list the navigators one by one. If "+
			"the path is the only navigator argument, you can instead expand it with three dots: %s...",
			text, callee, text)
	case isFunc || isDSL(t, "Fn"):
		nav := "View"
		if endsTransform {
			nav = "Term"
		} else if predicateName.MatchString(text) || isPredicate(t) {
			nav = "Pred"
		}
		return fmt.Sprintf("%s is a function, but %s expects a navigator here; write %s(%s)", text, callee, nav, text)
	case endsTransform && !afterTerminal:
		return fmt.Sprintf("%s is a value, but %s expects a navigator here; use TermVal(%s) to store the value, or Key(%s) "+
			"to navigate to that key",
			text, callee, text, text)
	}
	return fmt.Sprintf("%s is a value, but %s expects a navigator here; use Key(%s) to navigate to that "+
		"key", text, callee, text)
}

// isPredicate reports whether t is a function type that returns a single bool.
func isPredicate(t types.Type) bool {
	s, ok := t.Underlying().(*types.Signature)
	return ok && s.Results().Len() == 1 && types.Identical(s.Results().At(0).Type(), types.Typ[types.Bool])
}

// comparisonCall matches a comparison with one argument, for which a navigator such as PredGt exists.
var comparisonCall = regexp.MustCompile(`^ops\.(Eq|Lt|Le|Gt|Ge)\([^,()]+\)$`)

// predicateName matches the names of the operations that are predicates.
var predicateName = regexp.MustCompile(`^ops\.(Is|Not|(Eq|Lt|Le|Gt|Ge|Contains|StartsWith|EndsWith)$)`)

// explainNavigatorArguments explains a call such as AfterElem("z"), whose navigator is not a function.
func (c *checker) explainNavigatorArguments(call *ast.CallExpr) string {
	nav, arg := c.text(call.Fun), c.text(call.Args[0])
	// The type checker skips the arguments of an invalid call. If this fails too, the argument has no type.
	_ = types.CheckExpr(c.fset, c.pkg, call.Pos(), call.Args[0], c.info)
	c.forgetInvalid()
	switch name := c.dslName(call); {
	case len(call.Args) > 1:
	case name == "None":
		return nav + " takes no arguments; navigate to the value that you want to remove, and end the path with " + nav
	case isDSL(c.info.TypeOf(call.Args[0]), "Nav"):
		return fmt.Sprintf("%s takes no arguments; write %[1]s, %s", nav, arg)
	case strings.HasSuffix(name, "Elem"):
		return fmt.Sprintf("%s takes no arguments; write %[1]s, TermVal(%s)", nav, arg)
	}
	return nav + " takes no arguments; list the navigators of a path one after another, separated by commas"
}

// calledTooEarly explains an error caused by extra parentheses, such as Term(ops.Inc()) instead of Term(ops.Inc), or
// MapVals() instead of MapVals. It returns "" for other errors.
func (c *checker) calledTooEarly(e types.Error) string {
	nodes := c.around(e.Pos)
	slices.Reverse(nodes)
	for i, n := range nodes {
		call, ok := n.(*ast.CallExpr)
		if ok && len(call.Args) > 0 && call.Pos() == e.Pos {
			if o := c.calledObject(call.Fun); o != nil && isDSL(o.Type(), "Nav") {
				return c.explainNavigatorArguments(call)
			} else if o != nil && isDSL(o.Type(), "Schema") {
				return c.explainCalledClass(call, o.Name())
			}
		}
		if !ok || len(call.Args) > 0 {
			continue
		}
		fn := c.text(call.Fun)
		if o := c.calledObject(call.Fun); o != nil && isDSL(o.Type(), "Nav") {
			return fmt.Sprintf("%s is not a function; remove the parentheses", fn)
		}
		if i+1 == len(nodes) || !c.isDSLFunc(call.Fun) {
			return ""
		}
		if outer, ok := nodes[i+1].(*ast.CallExpr); ok && strings.HasPrefix(e.Msg, "not enough arguments") &&
			slices.Contains([]string{"Term", "View", "Pred", "Transformed", "Filtered"}, c.text(outer.Fun)) {
			return fmt.Sprintf("%s calls your function with the current value, so pass the function without parentheses: "+
				"%[1]s(%s)",
				c.text(outer.Fun), fn)
		}
	}
	return ""
}

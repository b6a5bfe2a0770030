package traceview

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Limits on the Code and the Source of a step.
const maxCode, maxSource = 90, 4000

// WithCode sets the Code and the Source of each statement from the text of the files, and returns t.
func (t Trace) WithCode(files map[string][]byte) Trace {
	parsed := map[string]*ast.File{}
	for i, s := range t {
		file, line, column := dataflow.Pos(s.At).Split()
		text := string(files[file])
		lines := strings.SplitAfterN(text, "\n", line+1)
		if s.Depth == 0 || text == "" || line < 1 || line > len(lines) || column > len(lines[line-1]) {
			continue
		}
		if parsed[file] == nil {
			parsed[file], _ = parse(text) // a statement that cannot be parsed is shown as its line
		}
		first := lines[line-1]
		indent := first[:len(first)-len(strings.TrimLeft(first, " \t"))]
		start := max(len(indent), column-1)
		if strings.HasPrefix(first[start:], `"`) { // the position of a declaration is that of its name
			start = len(indent)
		}
		code := strings.TrimRight(first[start:], " \t\r\n,{")
		t[i].Code = value.Cut(strings.Join(strings.Fields(strings.ToValidUTF8(code, "")), " "), maxCode)
		source := statementAt(parsed[file], text, len(strings.Join(lines[:line-1], ""))+start)
		if source == "" || column == 0 && !strings.HasPrefix(source, strings.TrimRight(code, " }")) {
			// Any statement on the line may be meant.
			source = code
		}
		source = strings.NewReplacer("\n"+indent, "\n", "\t", "    ", "\r", "").Replace(source)
		t[i].Source = value.Cut(strings.ToValidUTF8(source, ""), maxSource)
	}
	return t
}

func parse(text string) (*ast.File, error) {
	return parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
}

// headArguments has the number of arguments that precede the body, for each dataflow statement that has one.
var headArguments = map[string]int{
	"Atomic": 0, "Batch": 0, "Cond": 0, "Default": 0, "Do": 0, "Run": 0,
	"Branch": 1, "Case": 1, "GroupBy": 1, "Handle": 1, "If": 1, "Loop": 1, "SubBatch": 1, "SubSource": 1, "Switch": 1,
	"LocalFn": 2, "LocalOp": 2, "On": 2, "RamaFn": 2, "RamaOp": 2, "Source": 2, "SourceWith": 2, "Query": 3,
}

// statementAt returns the call or the simple Go statement that starts at an offset, without its body. It returns "" if
// there is none.
func statementAt(file *ast.File, text string, offset int) (source string) {
	start := file.FileStart + token.Pos(offset)
	upTo := func(end token.Pos) string { return text[offset:min(len(text), int(end-file.FileStart))] }
	ast.Inspect(file, func(n ast.Node) bool {
		if n == nil || source != "" || n.Pos() != start {
			return n != nil && source == "" && n.Pos() < start && start < n.End()
		}
		switch n := n.(type) {
		case *ast.IfStmt:
			source = upTo(n.Cond.End())
		case *ast.CallExpr, *ast.AssignStmt, *ast.ReturnStmt:
			source = upTo(n.End())
		}
		if call := mainCall(n); call != nil {
			if head, hasBody := headArguments[nameOf(call)]; hasBody && head == 0 {
				source = upTo(call.Lparen) + "(…)"
			} else if hasBody && head < len(call.Args) {
				source = upTo(call.Args[head-1].End()) + ", …)"
			}
		}
		return true
	})
	return source
}

// mainCall returns the call that a statement consists of, without a following Out or Else. It returns nil for other
// statements.
func mainCall(n ast.Node) *ast.CallExpr {
	var values []ast.Expr
	switch n := n.(type) {
	case *ast.ExprStmt:
		return mainCall(n.X)
	case *ast.AssignStmt:
		values = n.Rhs
	case *ast.ReturnStmt:
		values = n.Results
	case *ast.CallExpr:
		if method, ok := n.Fun.(*ast.SelectorExpr); ok && (nameOf(n) == "Out" || nameOf(n) == "Else") {
			return mainCall(method.X)
		}
		return n
	}
	if len(values) != 1 {
		return nil
	}
	return mainCall(values[0])
}

// nameOf returns the unqualified name in an expression such as All or rama.Key("a"), or "".
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.CallExpr:
		return nameOf(e.Fun)
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.Ident:
		return e.Name
	}
	return ""
}

// pathTakers are the functions and methods whose last arguments are a path, with one navigator in each argument.
var pathTakers = []string{
	"LocalSelect", "LocalTransform", "Path", "Select", "SelectIn", "SelectOne", "Transform", "TransformIn",
}

// span is a range of bytes.
type span struct{ from, to int }

// deadEndIn locates the navigator of a dead end in a statement. It returns the zero span unless the statement spells
// out the path.
func deadEndIn(source string, d DeadEnd) span {
	const head = "package p; func _() {"
	file, err := parse(head + source + "\n}")
	if err != nil || d.Index < 0 || d.Index >= d.Length {
		return span{}
	}
	body := file.Decls[0].(*ast.FuncDecl).Body.List
	if len(body) != 1 {
		return span{}
	}
	call := mainCall(body[0])
	if call == nil || call.Ellipsis.IsValid() || !slices.Contains(pathTakers, nameOf(call)) {
		return span{}
	}
	others := len(call.Args) - d.Length // a PState, a value or a context
	if others != 0 && others != 1 {
		return span{}
	}
	arg := call.Args[others+d.Index]
	if name, _, _ := strings.Cut(d.Navigator, "("); name != nameOf(arg) {
		return span{}
	}
	return span{int(arg.Pos()-file.FileStart) - len(head), int(arg.End()-file.FileStart) - len(head)}
}

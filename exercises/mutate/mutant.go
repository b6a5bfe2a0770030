package mutate

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
	"strconv"
	"strings"
)

const ramaPath = "github.com/ramaworkshop/ramaworkshop/rama"

// Mutant is a solution with one change.
type Mutant struct {
	// Key identifies the mutant within its exercise. It has the form "OPERATOR in SCOPE: CHANGE". Duplicate keys get
	// the suffix " #2", " #3" and so on.
	Key string
	// Line is the line of the change in the solution.
	Line int
	// Diff shows the change on one line, as "git diff --word-diff" does: [-old-]{+new+}.
	Diff string
	// Text is the mutated file.
	Text []byte
}

// Mutants returns copies of a solution with one small change each, ordered by the position of the change.
//
// It changes only the lines that the learner has to write: those that differ from the start file. If that yields no
// mutants, it tries the Go statements that enclose those lines. It never changes the function Main.
func Mutants(start, solution []byte) ([]Mutant, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "solution.go", solution, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	s := &source{
		text: solution, file: file, lines: fset.File(file.Pos()), learnerLines: changedLines(start, solution),
		packages: map[string]string{}, seen: map[string]int{},
	}
	s.readImports()
	if s.walk(s.mutate); len(s.mutants) == 0 {
		s.walk(s.markWholeStatement)
		clear(s.seen)
		s.walk(s.mutate)
	}
	slices.SortStableFunc(s.mutants, func(a, b Mutant) int { return cmp.Compare(a.Line, b.Line) })
	return s.mutants, nil
}

// walk calls visit for each node of the solution's syntax tree, but skips the function Main.
func (s *source) walk(visit func(n ast.Node)) {
	ast.PreorderStack(s.file, nil, func(n ast.Node, stack []ast.Node) bool {
		if f, ok := n.(*ast.FuncDecl); ok && f.Recv == nil && (f.Name.Name == "Main" || f.Name.Name == "main") {
			return false
		}
		s.stack = append(stack, n)
		visit(n)
		return true
	})
}

// markWholeStatement allows mutations on all lines of a multi-line call, if they are allowed on its first line.
func (s *source) markWholeStatement(n ast.Node) {
	if _, ok := n.(*ast.ExprStmt); ok && s.learnerLines[s.line(n.Pos())] {
		for line := s.line(n.Pos()); line <= s.line(n.End()); line++ {
			s.learnerLines[line] = true
		}
	}
}

// source holds a parsed solution and the state for generating its mutants.
type source struct {
	text  []byte
	file  *ast.File
	lines *token.File
	// learnerLines[n] is true if line n of the solution differs from the exercise's start file.
	learnerLines []bool
	// A file may import a DSL package under any name. packages maps that name to the package's usual prefix: "ops.",
	// "aggs.", or "" for package rama. For example, if ops is imported as o, packages["o"] is "ops.".
	packages   map[string]string
	ramaPrefix string // how the file qualifies rama's names: "rama.", or "" for a dot import
	// trailer is code that is appended to every mutant to prevent "imported and not used" errors. It contains a dummy
	// use of each DSL import.
	trailer string
	stack   []ast.Node // the path from the root of the syntax tree to the current node
	seen    map[string]int
	mutants []Mutant
}

func (s *source) readImports() {
	for _, im := range s.file.Imports {
		path, _ := strconv.Unquote(im.Path.Value) // cannot fail, because the parser has validated the literal
		pkg, ok := map[string]struct{ name, prefix, member string }{
			ramaPath: {"rama", "", "Key"}, ramaPath + "/ops": {"ops", "ops.", "Inc"},
			ramaPath + "/aggs": {"aggs", "aggs.", "Sum"},
		}[path]
		if im.Name != nil {
			pkg.name = im.Name.Name
		}
		if !ok || pkg.name == "_" {
			continue
		}
		s.packages[pkg.name] = pkg.prefix
		qualifier := strings.TrimPrefix(pkg.name+".", "..")
		if path == ramaPath {
			s.ramaPrefix = qualifier
		}
		s.trailer += "\nvar _ = " + qualifier + pkg.member + "\n"
	}
}

// canonicalName returns the name that e refers to, such as "Key" or "ops.Lt", regardless of import aliases. The name of
// a method or field starts with a dot, as in ".Out". For other expressions, the result is "".
func (s *source) canonicalName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		if id, ok := e.X.(*ast.Ident); ok {
			if prefix, ok := s.packages[id.Name]; ok {
				return prefix + e.Sel.Name
			}
		}
		return "." + e.Sel.Name
	}
	return ""
}

// callee returns the name of the function that a node calls, or "" if the node is not a call.
func (s *source) callee(n ast.Node) string {
	if call, ok := n.(*ast.CallExpr); ok {
		return s.canonicalName(call.Fun)
	}
	return ""
}

func (s *source) between(from, to token.Pos) string {
	return string(s.text[s.lines.Offset(from):s.lines.Offset(to)])
}

// code returns a node's source on one line.
func (s *source) code(n ast.Node) string { return oneLine(s.between(n.Pos(), n.End())) }

// abbreviate shortens a statement to its function and first argument, as in LocalSelect("$$lists", ...).
func (s *source) abbreviate(n ast.Node) string {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return s.code(n)
	}
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && s.callee(method.X) != "" {
		return s.abbreviate(method.X)
	}
	if len(call.Args) < 2 {
		return s.code(n)
	}
	return s.code(call.Fun) + "(" + s.code(call.Args[0]) + ", ...)"
}

// oneLine removes the comments and line breaks from Go source.
func oneLine(code string) string {
	var sc scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(code))
	sc.Init(file, []byte(code), nil, scanner.ScanComments)
	var kept strings.Builder
	at := 0
	for pos, tok, lit := sc.Scan(); tok != token.EOF; pos, tok, lit = sc.Scan() {
		if tok == token.COMMENT {
			kept.WriteString(code[at:file.Offset(pos)])
			at = file.Offset(pos) + len(lit)
		}
	}
	line := strings.Join(strings.Fields(kept.String()+code[at:]), " ")
	return strings.NewReplacer("( ", "(", ", )", ")", "{ ", "{", ", }", "}").Replace(line)
}

// scopeName names the innermost handler, topology source, query or declaration that contains the current node.
func (s *source) scopeName() string {
	for _, n := range slices.Backward(s.stack) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Name.Name
		case *ast.ValueSpec:
			if _, topLevel := s.stack[1].(*ast.GenDecl); topLevel && n == s.stack[2] {
				return n.Names[0].Name
			}
		case *ast.CallExpr:
			if len(n.Args) == 0 {
				continue
			}
			switch s.callee(n) {
			case "On":
				return strings.TrimSuffix(s.code(n.Args[0]), "{}")
			case ".Source", ".SourceWith", ".Query":
				if _, rest, ok := strings.Cut(s.code(n.Args[0]), `"`); ok {
					name, _, _ := strings.Cut(rest, `"`)
					return name
				}
			}
		}
	}
	return "the file"
}

// edit replaces the source between two positions.
type edit struct {
	from, to    token.Pos
	replacement string
	// imports is an import declaration that the new code needs.
	imports string
	// relatedPos is the position of a second statement that the edit affects, if any. See addMutant.
	relatedPos token.Pos
}

// addMutant creates a mutant by applying the edit e. It skips an edit that affects none of the lines that the learner
// has to write.
func (s *source) addMutant(operator, change string, e edit) {
	key := fmt.Sprintf("%s in %s: %s", operator, s.scopeName(), change)
	if s.seen[key]++; s.seen[key] > 1 {
		key += fmt.Sprintf(" #%d", s.seen[key])
	}
	line := s.line(e.from)
	if !s.learnerLines[line] && !s.learnerLines[s.line(e.relatedPos)] {
		return
	}
	header, from, to := s.lines.Offset(s.file.Name.End()), s.lines.Offset(e.from), s.lines.Offset(e.to)
	text := string(s.text[:header]) + e.imports + string(s.text[header:from]) + e.replacement +
		string(s.text[to:]) + s.trailer

	before := s.text[bytes.LastIndexByte(s.text[:from], '\n')+1 : from]
	after, _, _ := bytes.Cut(s.text[to:], []byte("\n"))
	diff := string(before)
	if from < to {
		diff += "[-" + oneLine(string(s.text[from:to])) + "-]"
	}
	if e.replacement != "" {
		diff += "{+" + oneLine(e.replacement) + "+}"
	}
	s.mutants = append(s.mutants, Mutant{key, line, strings.TrimSpace(diff + string(after)), []byte(text)})
}

// line returns the line of a position, or 0 for token.NoPos.
func (s *source) line(p token.Pos) int { return s.lines.PositionFor(p, false).Line }

// replace adds a mutant that replaces the source text in the range [from, to). The mutant's key quotes the whole
// enclosing node, so replacing "<" with "<=" gives a key such as "a < b -> a <= b".
func (s *source) replace(operator string, enclosing ast.Node, from, to token.Pos, with string) {
	changed := oneLine(s.between(enclosing.Pos(), from) + with + s.between(to, enclosing.End()))
	s.addMutant(operator, s.code(enclosing)+" -> "+changed, edit{from: from, to: to, replacement: with})
}

// changedLines finds the lines that the learner has to write, by diffing the solution against the start file. Element n
// of the result is true if line n of the solution is new or changed. The diff uses the longest common subsequence
// (LCS), and ignores indentation.
func changedLines(start, solution []byte) []bool {
	split := func(text []byte) []string {
		lines := strings.Split(string(text), "\n")
		for i, line := range lines {
			lines[i] = strings.Join(strings.Fields(line), " ")
		}
		return lines
	}
	startLines, lines := split(start), split(solution)
	// common[i][j] is the length of the longest common subsequence of startLines[i:] and lines[j:].
	common := make([][]int, len(startLines)+1)
	common[len(startLines)] = make([]int, len(lines)+1)
	for i := range slices.Backward(startLines) {
		common[i] = make([]int, len(lines)+1)
		for j := range slices.Backward(lines) {
			if common[i][j] = max(common[i+1][j], common[i][j+1]); startLines[i] == lines[j] {
				common[i][j] = common[i+1][j+1] + 1
			}
		}
	}
	changed := make([]bool, len(lines)+1)
	for i, j := 0, 0; j < len(lines); {
		switch {
		case i < len(startLines) && startLines[i] == lines[j]:
			i, j = i+1, j+1
		case i < len(startLines) && common[i+1][j] > common[i][j+1]:
			i++
		default:
			j++
			changed[j] = true
		}
	}
	return changed
}

package interp

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// def is one declaration or statement of a REPL session, with the information needed to compile it.
type def struct {
	piece
	filename string // the file name used in positions
	seq      int    // a serial number, by which the session sorts and looks up its defs
	id       string // unique within the session
	kind     defKind
	// names lists the names that this def declares. A name that is later redeclared is replaced by "_".
	names      []declaredName
	rhsOffset  int               // the byte offset of the right side of :=
	results    int               // for an expression, the number of values that it yields
	imports    map[string]string // the explicit imports: package name → path
	qualifyDSL bool              // whether DSL names need the prefix "rama."
	fromFile   bool              // whether the piece comes from a file rather than the prompt
	ran        bool
	// dataflow is set if the input is a comma-separated list of dataflow statements. The generated code passes the list
	// to rama.Run.
	dataflow bool

	// types maps each variable's name to its type, as source text. Once "x := f()" has run, the session recompiles it
	// as "var x T", which stays valid even if f is changed or removed.
	types map[string]string
	// typeImports holds the imports that the types above need (package name → path).
	typeImports map[string]string
}

type defKind int

const (
	kindDecl       defKind = iota // a declaration, used verbatim
	kindPendingVar                // a variable declaration, such as x := 1, that has not run yet
	// kindVar is a variable declaration, such as x := 1, that has already run.
	kindVar
	kindStmt // a statement
	kindExpr // an expression
)

// generatedPrefix is the prefix of the identifiers that the session generates.
const generatedPrefix = "whatWasTyped"

// source returns d's Go source and imports (package name → path). The names in declared hide packages: if the user has
// a variable "time", package time is not imported.
func (d *def) source(declared map[string]bool) (text string, imports map[string]string) {
	if d.types != nil {
		return d.typedSource(), d.typeImports
	}
	text, col := d.text, d.col
	before, after := "", ""
	switch d.kind {
	case kindDecl:
		text = d.blankRedeclared()
	case kindPendingVar, kindVar:
		var names []string
		for _, n := range d.names {
			if d.kind == kindPendingVar && n.name != "_" {
				n.name = generatedPrefix + n.name
			}
			names = append(names, n.name)
		}
		before = "var " + strings.Join(names, ", ") + " = "
		text, col = text[d.rhsOffset:], col+d.rhsOffset
	case kindStmt:
		before, after = "func "+generatedPrefix+"() {", "\n}"
	case kindExpr:
		var names []string
		for i := range d.results {
			names = append(names, fmt.Sprint(generatedPrefix, i))
		}
		before = "var " + strings.Join(names, ", ") + " = "
	}
	call := ""
	if d.dataflow {
		if call, after = "Run(", ")"; d.qualifyDSL {
			call = "rama.Run("
		}
		before += fmt.Sprintf("/*line %s:%d:%d*/%s", d.filename, d.line, col, call)
	}
	return fmt.Sprintf("%s/*line %s:%d:%d*/%s%s\n", before, d.filename, d.line, col, text, after),
		d.usedImports(call+text, declared)
}

// blankRedeclared returns the source text of d, with "_" in place of each name that has since been declared again. For
// example, "var a, b int" becomes "var _, b int" once the user declares a new a.
func (d *def) blankRedeclared() string {
	text := d.text
	for i, n := range d.piece.declarations() {
		if i < len(d.names) && d.names[i].name == "_" && d.first != token.FUNC {
			name := n.name
			text = text[:n.at] + "_" + strings.Repeat(" ", len(name)-1) + text[n.at+len(name):]
		}
	}
	return text
}

// typedSource returns d's source without initializers. For example, "x := f()" becomes "var x int", which still
// compiles if f changes later.
func (d *def) typedSource() string {
	var b strings.Builder
	for _, n := range d.names {
		if n.name != "_" {
			fmt.Fprintf(&b, "var %s %s;", n.name, d.types[n.name])
		}
	}
	b.WriteByte('\n')
	return b.String()
}

// usedImports returns the packages that text refers to, as a map from package name to import path.
func (d *def) usedImports(text string, declared map[string]bool) map[string]string {
	out := map[string]string{}
	ws, _ := tokenize(text)
	for i, w := range ws {
		if w.tok != token.IDENT || i+2 >= len(ws) || ws[i+1].tok != token.PERIOD || ws[i+2].tok != token.IDENT ||
			i > 0 && ws[i-1].tok == token.PERIOD || declared[w.lit] {
			continue
		}
		path := d.imports[w.lit]
		if path == "" {
			path = packageNamed(w.lit, ws[i+2].lit)
		}
		if path != "" && out[w.lit] == "" {
			out[w.lit] = path
		}
	}
	return out
}

func (d *def) declares(name string) bool {
	return slices.ContainsFunc(d.names, func(n declaredName) bool { return n.name == name })
}

// recordTypes records that d has run, and saves the types of the variables that it declares.
func (d *def) recordTypes(pkg *types.Package) {
	d.ran = true
	if d.kind == kindDecl && d.first != token.VAR {
		return
	}
	s := &typeFormatter{pkg: pkg, qualifyDSL: d.qualifyDSL, paths: map[string]string{}, ok: true}
	spelled := map[string]string{}
	for _, n := range d.names {
		name := n.name
		if d.kind == kindPendingVar && name != "_" {
			name = generatedPrefix + name
		}
		if v := pkg.Scope().Lookup(name); v != nil {
			s.checkNameable(v.Type(), map[types.Type]bool{})
			spelled[n.name] = types.TypeString(v.Type(), s.qualified)
		}
	}
	if s.ok {
		d.types, d.typeImports = spelled, s.paths
	}
}

// typeFormatter formats types as source text that is valid in a session's files.
type typeFormatter struct {
	pkg        *types.Package
	qualifyDSL bool
	paths      map[string]string
	// ok is false if generated code cannot refer to one of the types, such as another package's unexported type.
	ok bool
}

func (s *typeFormatter) qualified(p *types.Package) string {
	if p == s.pkg || p.Path() == DSL && !s.qualifyDSL {
		return ""
	}
	name := "of_" + strings.NewReplacer("/", "_", ".", "_", "-", "_").Replace(p.Path())
	s.paths[name] = p.Path()
	return name
}

// checkNameable checks that generated Go source can refer to the type t, and sets s.ok to false if it cannot. For
// example, the check fails if t contains a function-local type, or another package's unexported type.
func (s *typeFormatter) checkNameable(t types.Type, seen map[types.Type]bool) {
	if seen[t] {
		return
	}
	seen[t] = true
	named := func(o *types.TypeName, args *types.TypeList) {
		if p := o.Pkg(); p != nil {
			s.ok = s.ok && o.Parent() == p.Scope() && (p == s.pkg || o.Exported() && isImportable(p.Path()))
		}
		for a := range args.Types() {
			s.checkNameable(a, seen)
		}
	}
	switch t := t.(type) {
	case *types.Alias:
		named(t.Obj(), t.TypeArgs())
	case *types.Named:
		named(t.Obj(), t.TypeArgs())
	case *types.Pointer:
		s.checkNameable(t.Elem(), seen)
	case *types.Slice:
		s.checkNameable(t.Elem(), seen)
	case *types.Array:
		s.checkNameable(t.Elem(), seen)
	case *types.Chan:
		s.checkNameable(t.Elem(), seen)
	case *types.Map:
		s.checkNameable(t.Key(), seen)
		s.checkNameable(t.Elem(), seen)
	case *types.Struct:
		for f := range t.Fields() {
			s.checkNameable(f.Type(), seen)
		}
	case *types.Interface:
		for m := range t.Methods() {
			s.checkNameable(m.Signature(), seen)
		}
	case *types.Signature:
		for _, vars := range []*types.Tuple{t.Params(), t.Results()} {
			for v := range vars.Variables() {
				s.checkNameable(v.Type(), seen)
			}
		}
	}
}

func isImportable(path string) bool { return slices.Contains(Packages(), path) }

// fixResultCount corrects d.results, which starts at 1, from the type of d's expression. If the expression has no
// results, d becomes a statement instead. It reports whether d changed.
func (d *def) fixResultCount(c *checker) bool {
	last := c.parsed[len(c.parsed)-1]
	spec := last.Decls[len(last.Decls)-1].(*ast.GenDecl).Specs[0].(*ast.ValueSpec)
	tv, known := c.info.Types[spec.Values[0]]
	if !known || d.results != 1 {
		return false
	}
	if tuple, ok := tv.Type.(*types.Tuple); ok && tuple.Len() > 1 {
		d.results = tuple.Len()
		return true
	}
	if tv.IsVoid() {
		d.kind = kindStmt
		return true
	}
	return false
}

// reportBarePackages reports "fmt is a package" instead of "undefined: fmt" when a package name is used as a value. It
// returns the other errors in errs.
func (c *checker) reportBarePackages(errs []types.Error) []types.Error {
	return slices.DeleteFunc(errs, func(e types.Error) bool {
		name, ok := strings.CutPrefix(e.Msg, "undefined: ")
		if ok = ok && len(packagesNamed(name)) > 0; ok {
			c.add(e.Pos, Type, name+" is a package; select one of its members, as in "+name+"."+exampleMember(name))
		}
		return ok
	})
}

// exampleMember returns one of the identifiers that the named package exports, as an example for a message.
func exampleMember(name string) string {
	p, err := symbols.Types.Import(packagesNamed(name)[0])
	if err != nil {
		return "Name"
	}
	for _, n := range p.Scope().Names() {
		if _, ok := p.Scope().Lookup(n).(*types.Func); ok && token.IsExported(n) {
			return n
		}
	}
	return "Name"
}

// recordImports parses d as an import declaration and fills in d.imports. It returns a Problem for each package that
// cannot be imported.
func (d *def) recordImports() (out []Problem) {
	f, err := parser.ParseFile(token.NewFileSet(), "", fileHead+d.text, parser.ImportsOnly)
	if err != nil {
		return nil
	}
	for _, im := range f.Imports {
		path := strings.Trim(im.Path.Value, "\"`")
		switch {
		case !isImportable(path):
			out = append(out, Problem{
				File: d.filename, Line: d.line, Col: d.col, Kind: Import, Message: importSentence(path, false),
			})
		case im.Name == nil:
			if p, err := symbols.Types.Import(path); err == nil {
				d.imports[p.Name()] = path
			}
		case im.Name.Name != "." && im.Name.Name != "_":
			d.imports[im.Name.Name] = path
		}
	}
	return out
}

// checkSyntax returns the syntax errors of one declaration or statement.
func (p piece) checkSyntax(filename string) []Problem {
	head, end := fileHead, "\n"
	switch {
	case p.first == token.PACKAGE:
		return nil
	case p.first != token.IMPORT && !p.isDeclaration():
		head, end = bodyHead, "\n}"
	}
	f := File{Name: filename, Text: []byte(head + "\n" + strings.Repeat(" ", p.col-1) + p.text + end)}
	c := &checker{fset: token.NewFileSet()}
	_, list := c.parseFile(f)
	if len(list) == 0 {
		return nil
	}
	c.syntax(f, list)
	// A statement is parsed inside a generated function. The user did not type that function's closing brace, so
	// messages must not mention the brace.
	for i := range c.problems {
		c.problems[i].Message = strings.Replace(c.problems[i].Message, "before '}'", "at the end", 1)
	}
	lines := strings.Split(strings.Repeat(" ", p.col-1)+p.text, "\n")
	for i := range c.problems {
		at := &c.problems[i]
		// If the error lies in the generated code after the input, report it at the end of the input instead.
		if at.Line > len(lines)+1 {
			at.Line, at.Col = len(lines)+1, len(lines[len(lines)-1])+1
		}
		at.Line = max(at.Line, 2) + p.line - 2
	}
	return c.sorted()
}

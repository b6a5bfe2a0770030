package interp

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/std"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// DSL is the import path of the package that programs are written with.
const DSL = "github.com/ramaworkshop/ramaworkshop/rama"

// File is one file of a program.
type File struct {
	Name string // as it appears in positions
	Text []byte
}

// CheckOptions say what a program may use. The zero value is for a learner's program.
type CheckOptions struct {
	// Extra lists, by file name, packages that the file may import besides those of Packages.
	Extra map[string][]string
	// Required names the files that use what the program must define, graders above all. What
	// they miss is reported as something to write in the program's own file, not as a mistake
	// in them.
	Required []string
	// Deployed says that the program is a module for a cluster: it has no Main, and runs without end.
	Deployed bool
	// FuncSources makes Program.SourceOf and Checked.NameOf work.
	FuncSources bool
}

// Checked is a program that can be loaded.
type Checked struct {
	unit  *lower.Unit
	fset  *token.FileSet
	pkg   *types.Package
	own   string // the file in which what is missing should be written
	idle  []Problem
	files []File
	// funcs is nil without CheckOptions.FuncSources.
	funcs *funcSources
}

// Warnings are what looks like a slip, and need not be one.
func (c *Checked) Warnings() []Problem { return c.idle }

// Check parses the files of one package, checks their types, and translates them for the
// interpreter. It evaluates nothing. The problems are in the order of the text; a program with
// any of them cannot be loaded, and Checked is nil.
func Check(files []File, o CheckOptions) (*Checked, []Problem) {
	c := &checker{opts: o, fset: token.NewFileSet(), files: slices.Clone(files)}
	for i, f := range files {
		c.files[i].Text = textfile.FromUTF16(f.Text)
	}
	parsed := c.parse()
	if len(c.problems) > 0 {
		return nil, c.sorted()
	}
	c.imports(parsed)
	p := c.types(c.inBuildOrder(parsed))
	if c.report(); len(c.problems) == 0 {
		c.once(parsed)
	} else {
		c.problems = append(c.problems, c.hiddenLines()...)
	}
	if len(c.problems) > 0 {
		return nil, c.sorted()
	}
	if o.FuncSources {
		c.funcs = &funcSources{fset: c.fset, info: c.info, pkg: c.pkg, files: c.files, parsed: parsed}
	}
	unit := c.lower(p)
	if len(c.problems) > 0 {
		return nil, c.sorted()
	}
	warnings := slices.Concat(c.hiddenLines(), c.idle(parsed))
	for i, f := range parsed {
		if !slices.Contains(o.Required, files[i].Name) {
			warnings = slices.Concat(warnings, c.quotedParameters(f), c.untypedArguments(f))
		}
	}
	return &Checked{
		unit: unit, fset: c.fset, pkg: p.Types, own: c.ownFile(), idle: warnings, files: c.files, funcs: c.funcs,
	}, nil
}

// inBuildOrder sorts the files by name, which is the order in which the go command initializes them. Graders come last.
func (c *checker) inBuildOrder(parsed []*ast.File) []*ast.File {
	name := func(f *ast.File) string { return c.fset.File(f.FileStart).Name() }
	var own, graders []*ast.File
	for _, f := range parsed {
		if slices.Contains(c.opts.Required, name(f)) {
			graders = append(graders, f)
		} else {
			own = append(own, f)
		}
	}
	slices.SortStableFunc(own, func(a, b *ast.File) int { return strings.Compare(name(a), name(b)) })
	return append(own, graders...)
}

// Lowered is the text that the interpreter runs, for those who look after this package.
func (c *Checked) Lowered() string { return c.unit.Source }

// Places are the positions of the program's statements, as file:line:col. The statement with the
// mark n is the one at n-1; the mark 0 means none.
func (c *Checked) Places() []string {
	out := make([]string, len(c.unit.Marks))
	for i, pos := range c.unit.Marks {
		p := c.fset.Position(pos)
		out[i] = fmt.Sprintf("%s:%d:%d", p.Filename, p.Line, p.Column)
	}
	return out
}

type checker struct {
	opts     CheckOptions
	fset     *token.FileSet
	files    []File
	parsed   []*ast.File
	info     *types.Info
	funcs    *funcSources
	pkg      *types.Package
	raw      []types.Error
	problems []Problem
	lacks    map[string]bool // the imports that a file lacks, as they were told
	session  *Session        // nil for a program of its own
	ran      func(token.Pos) bool
}

func (c *checker) config() lower.Config {
	l := lower.Config{
		DSL:      DSL,
		Overlay:  std.Package,
		Compiled: compiled,
	}
	if c.session != nil {
		l.Ran, l.Stops = c.ran, true
		// Typed input discards errors on purpose, to keep it short.
		l.Warns = func(pos token.Pos) bool {
			d := c.session.defAt(pos)
			return d != nil && d.fromFile
		}
	} else if !c.opts.Deployed {
		l.Warns = func(pos token.Pos) bool { return !slices.Contains(c.opts.Required, c.inFile(pos).Filename) }
	}
	if c.funcs != nil {
		l.Func = c.funcs.number
	}
	return l
}

// compiled reports whether a package has a value or type of that name that programs may use.
func compiled(path, name string) bool {
	p := symbols.Lookup(path)
	return p != nil && p.Value(name).IsValid()
}

func (c *checker) parse() []*ast.File {
	for _, f := range c.files {
		a, list := c.parseFile(f)
		if !c.rejectGenericMethods(a, f.Text) && len(list) > 0 {
			c.syntax(f, list)
		}
		c.parsed = append(c.parsed, a)
	}
	if len(c.files) == 0 {
		c.addAt(token.Position{}, Missing, "no Go files to run")
	}
	return c.parsed
}

// lower translates the program. A panic in there is a mistake of this package, which should not
// end the one that asks.
func (c *checker) lower(p *lower.Package) *lower.Unit {
	defer func() {
		if r := recover(); r != nil {
			c.failed(fmt.Sprint(r))
		}
	}()
	unit, refusals := lower.Lower(p, c.config())
	for _, r := range refusals {
		at := c.fset.Position(r.Pos)
		if !r.Pos.IsValid() {
			at = token.Position{Filename: c.ownFile(), Line: 1, Column: 1}
		}
		c.addAt(at, NotRun, r.Message)
	}
	return unit
}

func (c *checker) failed(why string) {
	c.addAt(token.Position{Filename: c.ownFile(), Line: 1, Column: 1}, Failed, failedSentence(why))
}

func failedSentence(why string) string {
	return "internal interpreter error (not a problem in your program); please report it and include the file: " + why
}

// types checks the files as one package. Errors are kept, to be told together.
func (c *checker) types(files []*ast.File) *lower.Package {
	p := &lower.Package{Fset: c.fset, Files: files, Info: std.NewInfo()}
	conf := types.Config{
		Importer:  symbols.Types,
		GoVersion: goversion.Language,
		Error: func(err error) {
			var e types.Error
			if errors.As(err, &e) && (c.session == nil || !strings.HasSuffix(e.Msg, "imported and not used")) {
				e.Msg = strings.ReplaceAll(e.Msg, "interface{}", "any") // Go versions differ in which one they print
				c.raw = append(c.raw, e)
			}
		},
	}
	p.Types, _ = conf.Check(files[0].Name.Name, c.fset, files, p.Info) // the errors go to conf.Error
	c.info, c.pkg = p.Info, p.Types
	c.forgetInvalid()
	for _, f := range files {
		c.rejectNewerExpressions(f)
	}
	return p
}

// report makes problems of the type checker's errors. An error that begins with a tab goes on
// with the one before.
func (c *checker) report() {
	if c.reportDotImportClashes() {
		return
	}
	var last *Problem
	for _, e := range c.raw {
		if strings.HasPrefix(e.Msg, "\t") {
			if last != nil {
				last.Message = continued(last.Message, e.Msg, last.File, c.fset.Position(e.Pos))
			}
			continue
		}
		if c.aboutImport(e) {
			last = nil
			continue
		}
		n := len(c.problems)
		c.typeError(e)
		if last = nil; len(c.problems) > n {
			last = &c.problems[n]
		}
	}
	for i := range c.problems {
		if c.problems[i].Kind == Type {
			c.problems[i].Message = typeSentence(c.problems[i].Message)
		}
	}
	// An import that nothing uses is often wanted by what is written wrongly.
	if slices.ContainsFunc(c.problems, func(p Problem) bool { return !strings.Contains(p.Message, " and not used; ") }) {
		c.problems = slices.DeleteFunc(c.problems, func(p Problem) bool {
			return strings.HasSuffix(p.Message, " is imported and not used; remove the import")
		})
	}
}

func (c *checker) typeError(e types.Error) {
	file := c.fset.Position(e.Pos).Filename
	if slices.Contains(c.opts.Required, file) {
		c.required(e)
		return
	}
	if e.Msg == fmt.Sprintf("%q imported and not used", DSL) && slices.ContainsFunc(c.raw, c.lacksDSL) {
		c.add(e.Pos, Type, fmt.Sprintf("DSL names are used without a package prefix, which requires a dot import; write "+
			"import . %q", DSL))
		return
	}
	if msg := c.explainPStateMethod(e.Pos); msg != "" {
		c.add(e.Pos, Type, msg)
		return
	}
	if name, ok := strings.CutPrefix(e.Msg, "undefined: "); ok {
		if msg := c.undefined(name, e.Pos); msg != "" {
			c.add(e.Pos, Type, msg)
			c.problems[len(c.problems)-1].Unknown = msg == name+unknownName
		}
		return
	}
	if strings.HasPrefix(e.Msg, "not enough arguments") || strings.Contains(e.Msg, ": cannot call ") {
		if msg := c.calledTooEarly(e); msg != "" {
			c.add(e.Pos, Type, msg)
			return
		}
	}
	if msg := cmp.Or(c.pair(e), c.explainCall(e), c.explainStructOfVariables(e)); msg != "" {
		c.add(e.Pos, Type, msg)
		return
	}
	if isMisfit(e.Msg) {
		if msg, at := c.turned(e); msg != "" {
			c.add(at, Type, msg)
			return
		}
		if msg := c.misplaced(e); msg != "" {
			c.add(e.Pos, Type, msg)
			return
		}
	}
	if strings.HasPrefix(e.Msg, "invalid operation: ") || strings.HasPrefix(e.Msg, "non-boolean condition") {
		if msg := c.calculated(e); msg != "" {
			c.add(e.Pos, Type, msg)
			return
		}
	}
	if msg := c.member(e); msg != "" {
		c.add(e.Pos, Type, msg)
		return
	}
	if msg := c.held(e); msg != "" {
		c.add(e.Pos, Type, msg)
		return
	}
	c.add(e.Pos, Type, e.Msg)
}

// lacksDSL reports whether an error is that a name of the DSL is not declared.
func (c *checker) lacksDSL(e types.Error) bool {
	name, ok := strings.CutPrefix(e.Msg, "undefined: ")
	return ok && exports(DSL, name)
}

// inFile is a place as the text of its file has it, whatever a line directive says.
func (c *checker) inFile(pos token.Pos) token.Position { return c.fset.PositionFor(pos, false) }

func (c *checker) add(pos token.Pos, kind Kind, msg string) {
	c.addAt(c.fset.Position(pos), kind, msg)
}

func (c *checker) addAt(p token.Position, kind Kind, msg string) {
	c.problems = append(c.problems,
		Problem{File: p.Filename, Line: p.Line, Col: p.Column, Kind: kind, Message: msg})
}

func (c *checker) sorted() []Problem {
	slices.SortStableFunc(c.problems, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Col, b.Col))
	})
	// Several arguments of one call can have the same remedy.
	return slices.CompactFunc(c.problems, func(a, b Problem) bool {
		return a.File == b.File && a.Line == b.Line && a.Message == b.Message
	})
}

// ownFile is the first file that is not required: the one that is being written.
func (c *checker) ownFile() string {
	for _, f := range c.files {
		if !slices.Contains(c.opts.Required, f.Name) {
			return f.Name
		}
	}
	return c.files[0].Name
}

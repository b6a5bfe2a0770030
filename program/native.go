package program

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/nativebuild"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// nativeHarness is the file that is added to a program. Its arguments are the package's name, a prefix that the program
// does not use, the name of the function that starts the program, and the statements that run it.
const nativeHarness = `package %[1]s

import %[2]s "` + nativebuild.HarnessPackage + `"

func %[3]s() { %[2]s.Main(func(ctx %[2]s.Context) error { %[4]s }) }

func %[2]sRegister(pointer interface{}) bool { return %[2]s.RegisterType(pointer) }

var %[2]sVariable = %[2]s.RegisterVariable
`

// RunNative runs a Go file like Run, with the Go compiler instead of the interpreter, and records
// nothing. It needs the go command and the source of this module.
func RunNative(ctx context.Context, file string, o RunOptions) (*Outcome, error) {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if o.Timeout == 0 {
		o.Timeout = time.Minute
	}
	name := filepath.Base(file)
	pkg, mistakes := withHarness(name, text, o.Beside)
	if len(mistakes) > 0 {
		return &Outcome{Mistakes: mistakes}, nil
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	bin, err := pkg.compile(ctx, filepath.Dir(file), dir, o.FrontEnd)
	var ce *exercises.CompileError
	if errors.As(err, &ce) {
		return &Outcome{Mistakes: pkg.own(ce.Mistakes)}, nil
	}
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	cmd := sandbox.Apart(exec.CommandContext(limited, bin))
	cmd.Stdout, cmd.Stderr = o.Stdout, o.Stderr
	deadline, _ := limited.Deadline()
	words := filepath.Join(dir, "words.json")
	cmd.Env = append(os.Environ(), runenv.KeepLastWords(words, deadline),
		runenv.KeepSource(nil, report.AcceptedScopes(pkg.files, report.DiffersFromRama)))
	if o.Cluster != "" {
		cmd.Env = append(cmd.Env, clusterVariable+"="+o.Cluster)
	}
	report := filepath.Join(dir, "cost.json")
	if o.Cost {
		cmd.Env = append(cmd.Env, runenv.KeepCost(report))
	}
	err = cmd.Run()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	out := lastWordsOf(words)
	out.Cost, out.Note = costOf(report), pkg.note
	// The warnings about the source come from the interpreter's check, which refuses some programs that Go compiles.
	own := append([]exercises.File{{Name: name, Text: text}}, o.Beside...)
	if checked, _ := interp.Check(checkable(own), interp.CheckOptions{}); checked != nil {
		out.Warnings = append(checked.Source().Warnings, out.Warnings...)
	}
	var status *exec.ExitError
	switch {
	case limited.Err() != nil:
		text := fmt.Sprintf("the program did not finish within %v", o.Timeout)
		if len(out.Hindered) > 0 {
			text += topologyFails
		}
		out.Mistakes = []dataflow.Mistake{{Text: text}}
	case errors.As(err, &status):
		out.Mistakes = []dataflow.Mistake{{Text: fmt.Sprintf("the program failed: %v", status)}}
	case err != nil:
		return nil, err
	}
	return out, nil
}

// lastWordsOf reads what a compiled program has told in a file; one that was ended by force may have told nothing.
func lastWordsOf(file string) *Outcome {
	b, err := os.ReadFile(file)
	if err != nil {
		return &Outcome{}
	}
	w, _ := decode[runenv.LastWords](b)
	return &Outcome{Warnings: shortMistakes(w.Warnings), Hindered: shortMistakes(w.Hindered)}
}

// costOf reads the cost report of a compiled program. It returns nil if the program has not written one.
func costOf(file string) *cost.Report {
	b, _ := os.ReadFile(file)
	r, err := decode[*cost.Report](b)
	if err != nil {
		return nil
	}
	return r
}

// nativePackage is a file and those beside it with the code that runs them when they are compiled.
type nativePackage struct {
	name  string // of the learner's file
	files map[string][]byte
	// harness is the file that calls what the learner has written, and main what that main is named instead; "" without.
	harness, main string
	// prefix starts the names that the harness declares, and start is nativebuild.Program.Start.
	prefix, start string
	// note says why compile has omitted the front end.
	note string
}

// compile builds the package in place of the one in sourceDir, and returns the path of the binary. The program does not
// need its front end, so one that does not compile is omitted.
func (p *nativePackage) compile(
	ctx context.Context, sourceDir, tempDir string, frontEnd []exercises.File,
) (string, error) {
	files := maps.Clone(p.files)
	for _, f := range frontEnd {
		files[f.Name] = withoutMain(f.Text)
	}
	// The file that the user names runs even if its build constraint or its name would exclude it from a package.
	files[p.name] = buildConstraint.ReplaceAll(files[p.name], []byte("$1//"))
	if !isBuilt(p.name) {
		files[p.prefix+ownFile] = fmt.Appendf(nil, "//line %s:1:1\n%s", p.name, files[p.name])
		delete(files, p.name)
	}
	binary, err := nativebuild.Program{Dir: sourceDir, Files: files, Start: p.start}.Build(ctx, tempDir)
	if err != nil && len(frontEnd) > 0 {
		p.note = fmt.Sprintf("Omitting the front end, because the package does not compile with it:\n%v", err)
		return p.compile(ctx, sourceDir, tempDir, nil)
	}
	if failed, ok := errors.AsType[*nativebuild.BuildError](err); ok {
		return "", exercises.ParseBuildOutput(failed.Output, p.files)
	}
	return binary, err
}

// withoutMain renames a front end's func main to _, so that the program starts at Main, as it does in the interpreter.
func withoutMain(text []byte) []byte {
	f, _ := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution) // the compiler reports errors
	text = slices.Clone(text)
	for _, fn := range declared(f, "main") {
		copy(text[fn.Name.Pos()-f.FileStart:], "_   ")
	}
	return text
}

// buildConstraint matches the start of a file up to "//go:build".
var buildConstraint = regexp.MustCompile(`\A((?:\s|//.*\n)*)//go:build`)

// isBuilt reports whether the go command compiles a file of this name on this machine.
func isBuilt(name string) bool {
	rules := build.Default
	rules.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("package p")), nil }
	matches, _ := rules.MatchFile("", name)
	isPlain := unicode.IsLetter(rune(name[0])) || unicode.IsDigit(rune(name[0]))
	return matches && isPlain && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
}

// nothingToRun is what is wrong with a file that has no Main, or one that is something else.
func nothingToRun(name string) dataflow.Mistake {
	return dataflow.Mistake{Text: "nothing to run: add func Main(ctx context.Context) error", At: name + ":1:1"}
}

// withHarness prepares a file and those beside it for the compiler. They keep their names, which determine the order
// of initialization, and the name of their package, which is part of the names of records.
func withHarness(name string, text []byte, beside []exercises.File) (*nativePackage, []dataflow.Mistake) {
	if strangers := exercises.Strangers(name, text, beside); len(strangers) > 0 {
		return nil, strangers
	}
	all := append([]exercises.File{{Name: name, Text: text}}, beside...)
	p := &nativePackage{name: name, files: map[string][]byte{}, main: otherMain(all)}
	isMain, hasMain, packageName := false, false, ""
	types := map[string][]string{} // by file
	for _, file := range all {
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, file.Name, file.Text, parser.SkipObjectResolution)
		if err != nil {
			if cause := textfile.Diagnose(file.Name, file.Text); cause != nil {
				err = cause
			}
			return nil, []dataflow.Mistake{{Text: err.Error()}}
		}
		text := slices.Clone(file.Text)
		for _, fn := range declared(f, "main") {
			if f.Name.Name != "main" {
				break
			}
			if fn.Type.Params.NumFields()+fn.Type.Results.NumFields() > 0 {
				p.main = "" // the compiler says what is wrong with it
			}
			copy(text[fset.Position(fn.Name.Pos()).Offset:], p.main)
			isMain = true
		}
		hasMain = hasMain || len(declared(f, "Main")) > 0
		packageName, p.files[file.Name] = f.Name.Name, text
		types[file.Name] = declaredTypes(f)
	}
	call := "return Main(ctx)"
	switch {
	case isMain && p.main == "":
		return p, nil
	case isMain:
		call = p.main + "(); return nil"
	case !hasMain:
		return nil, []dataflow.Mistake{nothingToRun(name)}
	}
	for p.harness = "ramaworkshop_harness.go"; p.files[p.harness] != nil; {
		p.harness = "its_" + p.harness
	}
	runs := "runs" // whatever the program calls its own things
	for slices.ContainsFunc(all, func(f exercises.File) bool { return bytes.Contains(f.Text, []byte(runs)) }) {
		runs += "_"
	}
	p.prefix = runs
	if packageName != "main" {
		p.start = "Start_" + runs
	}
	p.files[p.harness] = fmt.Appendf(nil, nativeHarness, packageName, runs, cmp.Or(p.start, "main"), call)
	for file, names := range types { // in the file itself, which a build constraint may exclude
		for _, name := range names {
			p.files[file] = fmt.Appendf(p.files[file], "\nvar _ = %sRegister((*%s)(nil))", runs, name)
		}
	}
	return p, nil
}

// declaredTypes returns the names of a file's package-level struct, slice, array and map types, except generic ones.
func declaredTypes(f *ast.File) []string {
	var out []string
	for _, d := range f.Decls {
		g, ok := d.(*ast.GenDecl)
		if !ok || g.Tok != token.TYPE {
			continue
		}
		for _, s := range g.Specs {
			t := s.(*ast.TypeSpec)
			switch t.Type.(type) {
			case *ast.StructType, *ast.ArrayType, *ast.MapType:
				if t.TypeParams == nil && t.Name.Name != "_" {
					out = append(out, t.Name.Name)
				}
			}
		}
	}
	return out
}

// otherMain is a name for the main of some files that none of them has. It is as long, so that no place changes.
func otherMain(files []exercises.File) string {
	name := []byte("main")
	for bits := 1; bits < 1<<len(name); bits++ {
		for i := range name {
			name[i] = "main"[i] - byte(bits>>i&1)*('a'-'A')
		}
		if !slices.ContainsFunc(files, func(f exercises.File) bool { return bytes.Contains(f.Text, name) }) {
			break
		}
	}
	return string(name)
}

// own tells what the compiler says of the package in the words of the learner's files.
func (p *nativePackage) own(said []dataflow.Mistake) []dataflow.Mistake {
	var out []dataflow.Mistake
	for _, m := range said {
		if strings.HasPrefix(m.At, p.harness+":") && p.harness != "" {
			m = nothingToRun(p.name)
		} else if p.main != "" {
			m.Text = strings.ReplaceAll(m.Text, p.main, "main")
		}
		if !slices.Contains(out, m) {
			out = append(out, m)
		}
	}
	return out
}

// declared returns the functions of a name that a file declares: one, but for a mistake.
func declared(f *ast.File, name string) []*ast.FuncDecl {
	var out []*ast.FuncDecl
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == name {
			out = append(out, fn)
		}
	}
	return out
}

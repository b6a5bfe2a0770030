package program

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// nativeMain calls what the learner's file has to be run: its Main, or its main by another name.
const nativeMain = `package main

import (
	"context"

	%[1]s "github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

func main() { %[1]s.Compiled(func(ctx context.Context) error { %[2]s }) }

func %[1]sRegister(pointers ...interface{}) int { %[1]s.RegisterTypes(pointers...); return 0 }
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
	pkg, mistakes := asMain(name, text, o.Beside)
	if len(mistakes) > 0 {
		return &Outcome{Mistakes: mistakes}, nil
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	bin, err := exercises.Compile(ctx, dir, pkg.files)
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
	out := lastWordsOf(words, name)
	out.Cost = costOf(report, name)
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
func lastWordsOf(file, name string) *Outcome {
	b, err := os.ReadFile(file)
	if err != nil {
		return &Outcome{}
	}
	w, _ := decode[runenv.LastWords](b)
	for _, ms := range [][]dataflow.Mistake{w.Warnings, w.Hindered} {
		for i, m := range shortMistakes(ms) {
			ms[i].At = ownPlace(m.At, name)
		}
	}
	return &Outcome{Warnings: w.Warnings, Hindered: w.Hindered}
}

// costOf reads the cost report of a compiled program. It returns nil if the program has not written one.
func costOf(file, name string) *cost.Report {
	b, _ := os.ReadFile(file)
	r, err := decode[*cost.Report](b)
	if err != nil {
		return nil
	}
	for _, r := range r.Clusters() {
		for i := range r.Notes {
			r.Notes[i].At = ownPlace(r.Notes[i].At, name)
		}
		r.BusiestAt = ownPlace(r.BusiestAt, name)
		for _, op := range r.Operations {
			for i := range op.Lines {
				op.Lines[i].At = ownPlace(op.Lines[i].At, name)
			}
		}
	}
	return r
}

// ownPlace is a place in the learner's file by the name that it has there.
func ownPlace(at, name string) string {
	if rest, ok := strings.CutPrefix(at, ownFile+":"); ok {
		return name + ":" + rest
	}
	return at
}

// mainPackage is a file and those beside it as a main package that can be compiled.
type mainPackage struct {
	name  string // of the learner's file
	files map[string][]byte
	// harness is the file that calls what the learner has written, and main what that main is named instead; "" without.
	harness, main string
	// prefix starts the names that the harness declares, and call is its statement that runs the program.
	prefix, call string
}

// nothingToRun is what is wrong with a file that has no Main, or one that is something else.
func nothingToRun(name string) dataflow.Mistake {
	return dataflow.Mistake{Text: "nothing to run: add func Main(ctx context.Context) error", At: name + ":1:1"}
}

// asMain makes a main package of a file and those beside it.
func asMain(name string, text []byte, beside []exercises.File) (*mainPackage, []dataflow.Mistake) {
	if strangers := exercises.Strangers(name, text, beside); len(strangers) > 0 {
		return nil, strangers
	}
	all := append([]exercises.File{{Name: name, Text: text}}, beside...)
	p := &mainPackage{name: name, files: map[string][]byte{}, main: otherMain(all)}
	isMain, hasMain := false, false
	types := map[string][]string{} // by file
	for _, file := range all {
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, file.Name, file.Text, parser.SkipObjectResolution)
		if err != nil {
			return nil, []dataflow.Mistake{{Text: err.Error()}}
		}
		text := slices.Clone(file.Text)
		for _, fn := range declared(f, "main") {
			if f.Name.Name == "main" && fn.Type.Params.NumFields()+fn.Type.Results.NumFields() > 0 {
				p.main = "" // the compiler says what is wrong with it
			}
			copy(text[fset.Position(fn.Name.Pos()).Offset:], p.main)
			isMain = isMain || f.Name.Name == "main"
		}
		hasMain = hasMain || len(declared(f, "Main")) > 0
		from, to := fset.Position(f.Name.Pos()).Offset, fset.Position(f.Name.End()).Offset
		if file.Name == name {
			file.Name = ownFile // the go command leaves some names out
		}
		p.files[file.Name] = slices.Concat(text[:from], []byte("main"), text[to:])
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
	for p.harness = "harness.go"; p.files[p.harness] != nil; {
		p.harness = "its_" + p.harness
	}
	runs := "runs" // whatever the program calls its own things
	for slices.ContainsFunc(all, func(f exercises.File) bool { return bytes.Contains(f.Text, []byte(runs)) }) {
		runs += "_"
	}
	p.prefix, p.call = runs, call
	p.files[p.harness] = fmt.Appendf(nil, nativeMain, runs, call)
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
func (p *mainPackage) own(said []dataflow.Mistake) []dataflow.Mistake {
	var out []dataflow.Mistake
	for _, m := range said {
		if strings.HasPrefix(m.At, p.harness+":") && p.harness != "" {
			m = nothingToRun(p.name)
		} else if m.At = ownPlace(m.At, p.name); p.main != "" {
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

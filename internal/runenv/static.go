package runenv

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
)

// This file supplies the static warnings, which need no run. Every command calls WarnAbout before it loads a program,
// and displays Warnings afterwards. The static warnings have three origins:
//
//   - The Go source, whose warnings are in Source.
//   - The dataflow compiler, which calls dataflow.Warnf.
//   - Package differs, which reads the definitions that were passed to Built.

// Source describes the program that the warnings are about. Each field is optional.
type Source struct {
	// Warnings were found in the Go source.
	Warnings []dataflow.Mistake
	// IsLiteral reports whether a Go function is a function literal.
	IsLiteral func(fn any) bool
	// Accepted lists the files and lines, such as "main.go:12", in which a comment accepts differences from Rama.
	Accepted []string
	// Reviewed omits all differences from Rama, because the command shows them as findings of a review.
	Reviewed bool
	// Own reports whether a position is in the learner's files. By default, the learner has only main.go.
	Own func(at string) bool
	// Used reports whether a grader can reach the declaration at a position. By default, it can reach all.
	Used func(at string) bool
}

// maxVariants limits the definitions that are kept for one name and position. A program can build a definition in a
// loop, or once for each seed, and the variants rarely have different warnings.
const maxVariants = 8

var static struct {
	sync.Mutex
	source      *Source // nil if the process shows no warnings, as in a worker
	definitions []any
	variants    map[[2]string]int
}

// WarnAbout makes Warnings include the static warnings of a program.
func WarnAbout(s Source) {
	for _, w := range s.Warnings {
		warn(w)
	}
	static.Lock()
	defer static.Unlock()
	static.source = &s
}

func currentSource() Source {
	static.Lock()
	defer static.Unlock()
	if static.source == nil {
		return Source{}
	}
	return *static.source
}

// Built notes an *engine.Module, a *dataflow.Def or a differs.ClientRead that the program has compiled or launched,
// unless err is an error. It returns err. The definition is not examined until somebody asks for the warnings.
func Built(definition any, err error) error {
	static.Lock()
	defer static.Unlock()
	if err != nil || static.source == nil {
		return err
	}
	var key [2]string
	switch d := definition.(type) {
	case *engine.Module:
		key = [2]string{d.Name, string(d.At)}
	case *dataflow.Def:
		key = [2]string{d.Name, string(d.At)}
		if d.At == "" && len(d.Body) > 0 { // the statements of a call of Run
			key[1] = string(dataflow.PosOf(d.Body[0]))
		}
	case differs.ClientRead:
		key[1] = string(d.At)
	}
	if static.variants == nil {
		static.variants = map[[2]string]int{}
	}
	if static.variants[key] < maxVariants {
		static.variants[key]++
		static.definitions = append(static.definitions, definition)
	}
	return nil
}

// noteProxy adds a proxy that the program has opened to the definitions.
func noteProxy(v task.Visit) {
	schema := v.Program.PStates[v.PState].Schema
	_ = Built(differs.ClientRead{At: dataflow.Pos(Where()), Schema: schema, Path: v.Path, Proxy: true}, nil)
}

func forgetDefinitions() {
	static.Lock()
	defer static.Unlock()
	static.definitions, static.variants = nil, nil
}

func checkDefinitions() []differs.Warning {
	static.Lock()
	definitions := slices.Clip(static.definitions)
	static.Unlock()
	return differs.Check(differs.Options{IsLiteral: currentSource().IsLiteral}, definitions...)
}

// Differences returns the code that Rama rejects or runs differently, unless a comment accepts it.
func Differences() (out []dataflow.Mistake) {
	s := currentSource()
	if s.Reviewed {
		return nil
	}
	for _, w := range checkDefinitions() {
		covers := func(scope string) bool { return strings.HasPrefix(w.At+":", scope+":") }
		if !slices.ContainsFunc(s.Accepted, covers) {
			out = append(out, dataflow.Mistake{At: w.At, Text: w.Message()})
		}
	}
	return out
}

// AnnotateCost adds a note to a cost report for each definition that would cost more on Rama. It returns the report.
func AnnotateCost(r *cost.Report) *cost.Report {
	for _, w := range checkDefinitions() {
		if w.Rule == differs.PlainParent {
			r.Notes = append(r.Notes, cost.Note{Code: differs.Code, At: w.At, Text: w.Message()})
		}
	}
	return r
}

// IsOwn reports whether a position is in the learner's files.
func IsOwn(at string) bool {
	if own := currentSource().Own; own != nil {
		return own(at)
	}
	return fileOf(at) == "main.go"
}

func fileOf(at string) string {
	file, _, _ := dataflow.Pos(at).Split()
	return filepath.Base(file)
}

// IsUsed reports whether a grader can reach the declaration at a position.
func IsUsed(at string) bool {
	used := currentSource().Used
	return used == nil || used(at)
}

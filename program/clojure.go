package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
	"github.com/ramaworkshop/ramaworkshop/program/internal/clojure"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// ClojureLine is a line of Clojure, with the position of the Go statement that it was translated from.
type ClojureLine = clojure.Line

// Translation is a program in the syntax of Rama's Clojure API.
type Translation struct {
	// Lines holds the Clojure code. If Lines is empty, either Mistakes lists the program's errors, or Note explains
	// that there is nothing to translate.
	Lines    []ClojureLine
	Mistakes []dataflow.Mistake
	Note     string
	// Project takes the place of Lines in the result of ExportClojure.
	Project *ClojureProject
}

// String returns the lines as text.
func (t *Translation) String() string { return clojure.Text(t.Lines) }

// Translating a program runs some of its code: the variable initializers and the module functions. translateTimeout
// limits how long that may take.
const translateTimeout = time.Minute

// Clojure translates the modules, RamaFns and RamaOps of a Go package to Clojure. If the package has none of these, its
// package-level paths and schemas are translated instead. The package's Main is not run.
func Clojure(ctx context.Context, files []exercises.File) (*Translation, error) {
	return translate(ctx, clojureRequest{Own: files}, translateTimeout)
}

// ClojureWithRealData is like Clojure, with the permission of RunOptions.RealData.
func ClojureWithRealData(ctx context.Context, files []exercises.File) (*Translation, error) {
	return translate(ctx, clojureRequest{Own: files, RealData: true}, translateTimeout)
}

type clojureRequest struct {
	Own      ownFiles
	Export   bool
	RealData bool
}

func translate(ctx context.Context, r clojureRequest, timeout time.Duration) (*Translation, error) {
	files := r.Own
	if strangers := exercises.Strangers(files[0].Name, files[0].Text, files[1:]); len(strangers) > 0 {
		return &Translation{Mistakes: strangers}, nil
	}
	req, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	box := &sandbox.Sandbox{MemoryMB: memoryMB}
	defer box.Close()
	run, err := box.Start(ctx, sandbox.Work{Job: "clojure", Data: req, Deadline: timeout})
	if err != nil {
		return nil, err
	}
	var out *Translation
	for f := range run.Frames() {
		if f.Kind == frameResult {
			out, err = decode[*Translation](f.Data)
		}
	}
	switch end := run.Wait(); {
	case out != nil || err != nil:
		return out, err
	case end.Kind == sandbox.Cancelled:
		return nil, context.Cause(ctx)
	case end.Kind == sandbox.Broken || end.Kind == sandbox.Done:
		return nil, fmt.Errorf("the program could not be loaded: %s %s", end.Message, end.Stderr)
	default:
		return &Translation{Mistakes: []dataflow.Mistake{{At: end.Pos, Text: end.Message}}}, nil
	}
}

// clojureJob is the part of the [Clojure] function that runs in the child process. Its result is a Translation.
func clojureJob(ctx context.Context, req []byte, l *sandbox.Link) error {
	r, err := decode[clojureRequest](req)
	if err != nil {
		return err
	}
	checked, problems := interp.Check(checkable(r.Own), interp.CheckOptions{FuncSources: true})
	if len(problems) > 0 {
		return sendResult(l, Translation{Mistakes: mistakes(problems)})
	}
	if r.RealData {
		runenv.GuardRealData(runenv.AllowRealData)
	}
	var result runResult
	examples := observeFunctions()
	if r.Export {
		runenv.Set(runenv.Settings{Record: func(engine.Config) (*engine.Cluster, engine.Client, error) {
			return nil, nil, errors.New("an export records only the clusters that Main creates: call NewCluster in Main")
		}})
	}
	p, definitions := define(l, checked, r.Own, &result)
	if len(result.Mistakes) > 0 {
		return sendResult(l, Translation{Mistakes: result.Mistakes})
	}
	var recording *clojure.Recording
	var incomplete string
	if r.Export {
		if recording, incomplete, err = recordMain(ctx, p, where(l, checked), examples); err != nil {
			return err
		}
		for _, c := range slices.Concat(recording.Clusters...) {
			if c.Definition != nil {
				definitions = append(definitions, definition{value: c.Definition})
			}
		}
	}
	definitions = addBuiltModules(p, definitions)
	remarks := map[string][]string{"": omittedModules(p, definitions)}
	for _, w := range differences(checked, definitions) {
		switch w.Rule {
		case differs.AppendBeforeCommit, differs.CountAsLong, differs.ListKeyRange, differs.ListWithoutSize:
			// The translator handles these.
		default:
			remarks[w.At] = append(remarks[w.At], w.Message())
		}
	}
	var values []any
	for _, d := range definitions {
		values = append(values, d.value)
	}
	if len(values) == 0 {
		if values, err = pathsAndSchemas(p); err != nil {
			return sendResult(l, Translation{Mistakes: mistakesOf(err)})
		}
	}
	if len(values) == 0 {
		return sendResult(l, Translation{Note: strings.Join(append([]string{nothingToExplain}, remarks[""]...), "\n")})
	}
	if !r.Export {
		return sendResult(l, Translation{Lines: clojure.Translate(values, p.SourceOf, remarks)})
	}
	project := clojure.Export(values, recording, p.SourceOf, remarks)
	project.ToWrite = append(project.ToWrite, remarks[""]...)
	project.ToCheck = append(project.ToCheck, proxyDifferences(recording)...)
	if incomplete != "" {
		project.LeftOut = append(project.LeftOut, incomplete)
	}
	return sendResult(l, Translation{Project: project})
}

// addBuiltModules calls each parameterless function that returns a module, and adds the modules that are new.
func addBuiltModules(p *interp.Program, definitions []definition) []definition {
	var builders []func() (any, error)
	runenv.Set(runenv.Settings{Stdout: io.Discard, Defined: func(build func() (any, error)) {
		builders = append(builders, build)
	}})
	for _, name := range p.Declared() {
		if v, ok := p.Lookup(name); ok && v.Type() == reflect.TypeFor[func() *rama.ModuleDef]() && !v.IsNil() {
			// The function may depend on something that Main prepares. If it fails, omittedModules lists its module.
			_ = guard(p, func() error { v.Call(nil); return nil })
		}
	}
	for _, build := range builders {
		d, err := compileDefinition(build)
		m, ok := d.value.(*engine.Module)
		same := func(o *engine.Module) bool { return o.At == m.At && o.Name == m.Name }
		if err == nil && ok && !hasModule(definitions, same) {
			definitions = append(definitions, d)
		}
	}
	return definitions
}

func hasModule(definitions []definition, matches func(*engine.Module) bool) bool {
	return slices.ContainsFunc(definitions, func(d definition) bool {
		m, ok := d.value.(*engine.Module)
		return ok && matches(m)
	})
}

// omittedModules returns a message for each call of rama.Module that produced none of the definitions.
func omittedModules(p *interp.Program, definitions []definition) (messages []string) {
	for _, call := range p.CallsOf(reflect.TypeFor[rama.ModuleDef]().PkgPath() + ".Module") {
		if !hasModule(definitions, func(m *engine.Module) bool { return call.Contains(string(m.At)) }) {
			messages = append(messages, fmt.Sprintf("The module at %s is not shown, because a function builds it. "+
				"To see it, assign it to a package-level variable.", call.From))
		}
	}
	return messages
}

// pathsAndSchemas returns the paths and schemas in a program's package-level variables. It also calls each
// parameterless function that returns a path, and includes the result.
func pathsAndSchemas(p *interp.Program) (out []any, err error) {
	err = guard(p, func() error {
		for _, name := range p.Declared() {
			v, ok := p.Lookup(name)
			if !ok {
				continue
			}
			if v.Type() == reflect.TypeFor[func() []rama.Nav]() && !v.IsNil() {
				v = v.Call(nil)[0]
			}
			if d := ramabridge.Description(v.Interface()); d != nil {
				out = append(out, clojure.Named{Name: name, Value: d})
			}
		}
		return nil
	})
	return out, err
}

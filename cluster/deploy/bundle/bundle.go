package bundle

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Source is the deployable source code of a module: the Go files of its package.
type Source struct {
	Files []File `json:"files"`
	// Renamed maps generated type names to the originals, such as model_User to model.User. It is set only for a
	// compiled module, whose types are merged into one generated package.
	Renamed map[string]string `json:"renamed,omitempty"`
	// Excluded are the names of the files that build constraints exclude.
	Excluded []string `json:"-"`
	// Notes explain why other files of the directory are omitted.
	Notes []string `json:"-"`
	// FrontEnd are the files that OmitFrontEnd has removed.
	FrontEnd []File `json:"-"`
	// ImportNotes explain why files that the interpreter cannot load are omitted or kept.
	ImportNotes []string `json:"-"`
	// Configure, if set, supplies the module's deployment configuration, such as its settings. Load calls it before
	// running the function that defines the module.
	Configure func(module string) (ramabridge.Deployment, error) `json:"-"`
	// Warn makes Load pass the source to runenv.WarnAbout.
	Warn bool `json:"-"`
}

// File is a Go file of a Source.
type File struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// Pack encodes the source for deployment. The encoding is deterministic.
func (s *Source) Pack() []byte {
	b, _ := json.Marshal(s) // cannot fail
	return b
}

// Unpack decodes the result of Pack.
func Unpack(b []byte) (*Source, error) {
	s := &Source{}
	if err := json.Unmarshal(b, s); err != nil {
		return nil, fmt.Errorf("the module source is packed in a format that this release of ramaworkshop cannot read: "+
			"%w", err)
	}
	return s, nil
}

// Problems is an error that lists the problems in a source, one per line.
type Problems []interp.Problem

func (p Problems) Error() string {
	var lines []string
	for _, one := range p {
		lines = append(lines, one.Error())
	}
	return strings.Join(lines, "\n")
}

// Load runs the source in the interpreter, in this process, and returns one of its modules. name is the package-level
// variable that holds the module, such as "Words" or "main.Words". It may be "" if there is only one module. The
// program's output goes to stdout.
func (s *Source) Load(name string, stdout io.Writer) (*engine.Module, error) {
	type loaded struct {
		m   *engine.Module
		err error
	}
	done, crashed, returned := make(chan loaded, 1), make(chan error), make(chan struct{})
	defer close(returned)
	timer := time.NewTimer(loadTimeout)
	defer timer.Stop()
	configure := func(module string) (d ramabridge.Deployment, err error) {
		if s.Configure != nil {
			// Stop the load timer while Configure runs, because Configure may have to wait for the cluster.
			timer.Stop()
			d, err = s.Configure(module)
			timer.Reset(loadTimeout)
		}
		return d, err
	}
	go func() {
		m, err := s.load(name, stdout, configure, func(panicErr error) {
			select {
			case crashed <- panicErr:
				select {} // this callback must not return; the process exits soon
			case <-returned:
				fmt.Fprintln(stdout, panicErr)
				os.Exit(2)
			}
		})
		done <- loaded{m, err}
	}()
	select {
	case l := <-done:
		return l.m, l.err
	case panicErr := <-crashed:
		return nil, panicErr
	// The loading goroutine leaks on a timeout. That is acceptable, because the process exits soon afterwards.
	case <-timer.C:
		return nil, fmt.Errorf("loading the module timed out after %v: check for an infinite loop in an init function, in "+
			"a package variable's initializer, or in the function that defines the module", loadTimeout)
	}
}

// loadTimeout limits how long Load lets the interpreted program run to define its module.
var loadTimeout = 20 * time.Second

func (s *Source) checkable() (files []interp.File) {
	for _, f := range s.Files {
		files = append(files, interp.File{Name: f.Name, Text: []byte(f.Text)})
	}
	return files
}

// check type-checks the source. A non-nil error has the type Problems.
func (s *Source) check() (*interp.Checked, error) {
	checked, problems := interp.Check(s.checkable(), interp.CheckOptions{Deployed: true, FuncSources: s.Warn})
	if len(problems) > 0 {
		return nil, Problems(problems)
	}
	return checked, nil
}

// load implements Load, without the timeout. If a goroutine of the interpreted program panics, load calls onPanic,
// which must never return.
func (s *Source) load(
	name string, stdout io.Writer, configure func(module string) (ramabridge.Deployment, error),
	onPanic func(err error),
) (*engine.Module, error) {
	checked, err := s.check()
	if err != nil {
		return nil, err
	}
	if s.Warn {
		runenv.WarnAbout(checked.Source())
	}
	p, err := checked.Load(interp.LoadOptions{Stdout: stdout, Stderr: stdout, Crash: func(p *interp.Panic) {
		onPanic(fmt.Errorf("%w%s: a panic in a goroutine terminates the whole program",
			p, dataflow.InFunctions(p.Stack)))
	}})
	if err != nil {
		return nil, err
	}
	dataflow.ExplainPanic = func(recovered any) (string, dataflow.Pos) {
		e := p.Explain(recovered)
		return e.Message + dataflow.InFunctions(e.Stack), dataflow.Pos(e.At())
	}
	modules := map[string]*rama.ModuleDef{}
	for _, n := range p.Variables() {
		if v, ok := p.Lookup(n); ok && v.Type() == reflect.TypeFor[*rama.ModuleDef]() {
			modules[n] = v.Interface().(*rama.ModuleDef)
		}
	}
	def, err := inspect.Select(modules, name)
	if err != nil {
		return nil, err
	}
	var d ramabridge.Deployment
	if def != nil {
		if d, err = configure(def.Name); err != nil {
			return nil, err
		}
	}
	return ramabridge.Deployed(def, d)
}

// LoadPacked unpacks a source and loads its module. Workers use LoadPacked as their process.Loader.
func LoadPacked(packed []byte, name string, d ramabridge.Deployment, stdout io.Writer) (*engine.Module, error) {
	s, err := Unpack(packed)
	if err != nil {
		return nil, err
	}
	s.Configure = func(string) (ramabridge.Deployment, error) { return d, nil }
	return s.Load(name, stdout)
}

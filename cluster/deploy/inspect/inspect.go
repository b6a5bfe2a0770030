// Package inspect checks a module against a cluster before the module is deployed.
//
// The CLI checks an interpreted module in its own process, with [Check.Run]. A compiled module may be built for another
// platform, so a node checks it instead. The node runs the binary with [Argument] on the command line. The binary reads
// an [Input] and writes a [Response].
//
// The JSON encodings of these types are versioned by protocol.Number. [ResponsePrefix], [Response.Protocol] and
// [Response.Release] must never change, so that the version of any binary can be determined.
package inspect

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

const (
	// Argument is the command-line argument that makes a binary answer a Request instead of running a worker.
	Argument = "describe"
	// ResponsePrefix precedes the Response, which is one line of JSON on standard output.
	ResponsePrefix = "ramaworkshop-response "
)

// Input is the JSON message that a node writes to the standard input of a compiled module.
type Input struct {
	// Node is the address of the node that runs the binary. TLSDir is that node's TLS directory.
	Node    string          `json:"node"`
	TLSDir  string          `json:"tls_dir,omitempty"`
	Request json.RawMessage `json:"request"`
}

// Request asks a module's binary to describe the module. If Check is set, the binary runs that pre-deployment check
// instead.
type Request struct {
	// Variable names the package variable that holds the module. It may be "" if the package has only one module.
	Variable string `json:"variable,omitempty"`
	// Reserved lists names that must not be used in the generated code (Response.Declarations).
	Reserved []string `json:"reserved,omitempty"`
	Check    *Check   `json:"check,omitempty"`
}

// Response answers a Request.
type Response struct {
	Protocol string `json:"protocol"`
	Release  string `json:"release"`
	Error    string `json:"error,omitempty"`
	Module   string `json:"module,omitempty"`
	// A successful response has a Result if the Request included a Check, and Declarations otherwise.
	Declarations *Declarations `json:"declarations,omitempty"`
	Result       *Result       `json:"result,omitempty"`
}

// Check describes a planned launch, update or restore. Its Run method checks a module against that plan.
type Check struct {
	Settings map[string]string `json:"settings,omitempty"`
	Tasks    int               `json:"tasks"`
	Threads  int               `json:"threads"`
	Workers  int               `json:"workers"`
	// After is the existing metadata that the new module must be compatible with. It comes from the backup if Restore
	// is set, and otherwise from the running version. NewCode or NewSettings is set if a restore is also an update.
	//
	// Delete lists the depots and PStates to delete.
	After       []byte   `json:"after,omitempty"`
	Delete      []string `json:"delete,omitempty"`
	Restore     bool     `json:"restore,omitempty"`
	NewCode     bool     `json:"new_code,omitempty"`
	NewSettings bool     `json:"new_settings,omitempty"`
	// DryRun makes a refused update return a Result, whose Readings list the reasons. It also tries the
	// migrations on a sample of the data.
	DryRun bool `json:"dry_run,omitempty"`
	// Pending holds the catalogs of mirrored modules that will be restored or updated later. Catalog requests such a
	// catalog, as Result.Catalog, instead of the checks.
	Pending map[string][]byte `json:"pending,omitempty"`
	Catalog bool              `json:"catalog,omitempty"`
}

// Result describes a module that has passed a Check.
type Result struct {
	Catalog []byte `json:"catalog,omitempty"`
	// Needs lists the other modules that this module depends on through its mirrors.
	Needs []string `json:"needs,omitempty"`
	// Settings lists the keys of the settings that the module reads.
	Settings []string         `json:"settings,omitempty"`
	Readings *engine.Readings `json:"readings,omitempty"`
	// Secrets lists the secrets that the module reads.
	Secrets []string `json:"secrets,omitempty"`
}

// Run checks that a module can be deployed as c describes. The module must have been loaded with c.Settings.
func (c *Check) Run(cluster *client.Opened, m *engine.Module) (r *Result, err error) {
	for name, encoded := range c.Pending {
		catalog, err := task.DecodeCatalog(encoded)
		if err != nil {
			return nil, fmt.Errorf("the catalog of module %s: %w", name, err)
		}
		cluster.Workers().Assume(name, catalog)
	}
	l := engine.Launch{Tasks: c.Tasks, Threads: c.Threads, Workers: c.Workers, After: c.After, Delete: c.Delete}
	l.TryMigrations, l.FromBackup = c.DryRun, c.Restore
	r = &Result{Settings: m.Settings, Secrets: m.Secrets}
	if c.Catalog {
		r.Catalog, err = engine.RestoredCatalog(m, l)
		return r, err
	}
	if c.Restore || len(c.Pending) > 0 {
		err = c.checkMirrorSources(cluster, m, l)
	}
	if err == nil && (!c.Restore || c.NewCode || c.NewSettings) {
		r.Readings, err = cluster.Router.Check(m, l)
	}
	// The caller decides about the refusals of a compatible version, which a wait or the user's consent may resolve.
	if err != nil && (r.Readings == nil || !c.DryRun && !r.Readings.Compatible) {
		return nil, err
	}
	for _, mirror := range m.Mirrors {
		if !slices.Contains(r.Needs, mirror.Module) {
			r.Needs = append(r.Needs, mirror.Module)
		}
	}
	return r, nil
}

// checkMirrorSources refuses a source on another module's depot that would not start at the right offset.
//
// Suppose a backup says that m had read a depot of module B up to offset 100. If B has since been launched from
// scratch, that offset is meaningless. If B is pending, a new source cannot learn where its depot ends.
func (c *Check) checkMirrorSources(cluster *client.Opened, m *engine.Module, l engine.Launch) error {
	sources, err := cluster.NewMirrorSources(m, l)
	for _, s := range sources {
		added := fmt.Sprintf("topology %s has a new source on %s of module %s", s.Topology, s.Depot, s.Module)
		switch {
		case c.Restore && s.Replaces:
			return fmt.Errorf("the saved offsets do not apply to depot %s of module %s. If that module has been launched "+
				"again since the backup, restore it from its backup first. Otherwise, keep the mirror as it was",
				s.Depot, s.Module)
		case c.Pending[s.Module] != nil:
			return fmt.Errorf("%s, which is not running: add that source in a later update, when both modules run", added)
		case c.Restore && !c.NewCode:
			return fmt.Errorf("with these settings, %s: restore it with the backup's settings, and then update it", added)
		}
	}
	return err
}

var errNoModule = errors.New("the source does not define a module: declare one in a package variable, such as var " +
	`Words = Module("Words", func(setup *Setup, topologies *Topologies) { ... })`)

// Select picks one of a package's modules by the name of the Go variable that holds it, such as "Words" or "app.Words".
// If the package has only one module, the name may be "".
func Select[M any](modules map[string]M, variable string) (m M, err error) {
	name := variable[strings.LastIndex(variable, ".")+1:]
	names := slices.Sorted(maps.Keys(modules))
	switch {
	case len(names) == 0:
		return m, errNoModule
	case name == "" && len(names) == 1:
		name = names[0]
	case name == "":
		return m, fmt.Errorf("the source defines several modules (%s): select one with --module", strings.Join(names, ", "))
	}
	m, ok := modules[name]
	if ok {
		return m, nil
	}
	if closest := near.Name(name, names); closest != "" {
		return m, fmt.Errorf("module %s not found in the source; did you mean --module %s?", name, closest)
	}
	return m, fmt.Errorf("module %s not found in the source, which defines %s", name, strings.Join(names, ", "))
}

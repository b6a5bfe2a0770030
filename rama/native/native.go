// Package native provides the main function of a compiled module. "ramaworkshop deploy --native" generates the code
// that calls [Main], so applications do not call it themselves. If an application vendors its dependencies, it needs a
// blank import to get this package into the vendor directory:
//
//	import _ "github.com/ramaworkshop/ramaworkshop/rama/native"
//
// The package links neither the interpreter nor the terminal UI.
package native

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker/process"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Package describes the Go package that defines a module.
type Package struct {
	// Name is the package's name.
	Name string
	// Variables maps the name of each package-level variable to a pointer to that variable.
	Variables map[string]any
	// Types lists the application's types that can occur in records. Each type T is given as (*T)(nil).
	Types []any
	// Constants maps qualified names, such as model.Admin, to the values of the application's constants. Two more
	// entries identify the structs that Types cannot name; see registerLinkedTypes.
	Constants map[string]any
}

// Main either runs a worker or describes the module, as requested by the node that started the process. It does not
// return.
func Main(p Package) {
	err := errors.New(`this program is a compiled module, which only a node can run: use "ramaworkshop deploy --native"`)
	if len(os.Args) == 2 && (os.Args[1] == supervisor.WorkerArgument || os.Args[1] == inspect.Argument) {
		err = p.run(context.Background(), os.Args[1])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	os.Exit(0)
}

func (p Package) run(ctx context.Context, mode string) error {
	// Reserve standard output for messages to the node. Otherwise, anything that the module prints would corrupt those
	// messages.
	out, err := takeStdout()
	if err != nil {
		return err
	}
	runenv.RegisterTypes(p.Types...)
	p.registerLinkedTypes()
	value.RefuseNamesakes()
	if mode == supervisor.WorkerArgument {
		// Make sure that the first protocol message starts on a new line. An init function may have printed text
		// without a final newline.
		fmt.Fprintln(out)
		return process.Main(ctx, p.load, os.Stdin, out, os.Stderr)
	}
	response := inspect.Response{Protocol: api.Protocol, Release: protocol.Release}
	if err := p.describe(ctx, &response); err != nil {
		response.Error = err.Error()
	}
	fmt.Fprint(out, inspect.ResponsePrefix)
	return json.NewEncoder(out).Encode(response)
}

func (p Package) module(variable string) (*rama.ModuleDef, error) {
	modules := map[string]*rama.ModuleDef{}
	for name, v := range p.Variables {
		if m, ok := v.(**rama.ModuleDef); ok && *m != nil {
			modules[name] = *m
		}
	}
	return inspect.Select(modules, variable)
}

// load returns the module that the named package variable defines. It implements process.Loader.
func (p Package) load(_ []byte, variable string, d ramabridge.Deployment, _ io.Writer) (*engine.Module, error) {
	def, err := p.module(variable)
	if err != nil {
		return nil, err
	}
	return define(def, d)
}

// define runs the function that defines a module.
func define(def *rama.ModuleDef, d ramabridge.Deployment) (*engine.Module, error) {
	m, err := ramabridge.Deployed(def, d)
	// If two Go types have the same record name, report that first, because it may be the cause of any other error.
	if clash := value.FirstNameClash(); clash != nil {
		return nil, clash
	}
	return m, err
}

// describe answers a node's request to describe or check the module. It reads the request from standard input, as an
// inspect.Input in JSON, and stores the answer in response.
func (p Package) describe(ctx context.Context, response *inspect.Response) error {
	var in inspect.Input
	var q inspect.Request
	if err := json.NewDecoder(os.Stdin).Decode(&in); err != nil {
		return err
	}
	if err := json.Unmarshal(in.Request, &q); err != nil {
		return err
	}
	def, err := p.module(q.Variable)
	if err != nil {
		return err
	}
	if response.Module = def.Name; q.Check == nil {
		var types []reflect.Type
		for _, pointer := range p.Types {
			types = append(types, reflect.TypeOf(pointer).Elem())
		}
		response.Declarations = inspect.Declare(p.Name, types, p.Constants, q.Reserved)
		return nil
	}
	engine.AdoptTypeNames(q.Check.After)
	m, err := define(def, ramabridge.Deployment{Settings: q.Check.Settings})
	if err != nil {
		return err
	}
	for _, pointer := range p.Types {
		if t := reflect.TypeOf(pointer).Elem(); t.Kind() == reflect.Struct && value.NameClash(t) != nil {
			fmt.Fprintf(os.Stderr, "Warning: %v. Until then, a record that uses the second type fails.\n", value.NameClash(t))
		}
	}
	var tlsConfig *tls.Config
	if in.TLSDir != "" {
		if _, tlsConfig, err = certs.Node(in.TLSDir); err != nil {
			return err
		}
	}
	cluster, err := client.Open(ctx, in.Node, tlsConfig)
	if err != nil {
		return err
	}
	defer cluster.Close()
	response.Result, err = q.Check.Run(cluster, m)
	// These are only the dataflow compiler's warnings. The others need the source, or the comments in it.
	runenv.PrintWarnings(os.Stderr, nil)
	return err
}

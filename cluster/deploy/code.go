package deploy

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Code is the module that a launch or update deploys. It has either a Source or an Executable.
type Code struct {
	Source *bundle.Source
	// Executable is the path of a compiled module's binary, and Platform is the GOOS/GOARCH that it was built for.
	Executable, Platform string
	// Variable is the package variable that holds the module, or "" if the package has only one module.
	Variable string
	Settings Changes
}

// given reports whether c has code, and not only settings.
func (c *Code) given() bool { return c.Source != nil || c.Executable != "" }

// checkedModule is a module that has passed its checks and is ready to be deployed.
type checkedModule struct {
	*inspect.Result
	name, variable string
	source         []byte
	binary         *meta.Binary
	// binaryNodes lists the nodes that have stored the binary.
	binaryNodes []string
}

// A planner returns the pre-deployment checks for the named module. A callback is needed because the name is not known
// before the module is loaded.
type planner func(module string) (*inspect.Check, error)

// check loads a module and checks that it can be deployed. For a compiled module, it also uploads the binary to the
// nodes.
func (c *Cluster) check(ctx context.Context, code *Code, plan planner) (m *checkedModule, err error) {
	var check *inspect.Check
	recordPlan := func(module string) (_ *inspect.Check, err error) {
		check, err = plan(module)
		return check, err
	}
	stop := c.explainWait(ctx)
	if code.Source != nil {
		m, err = c.checkSource(code.Source, code.Variable, recordPlan)
	} else {
		m, err = c.checkExecutable(ctx, code, recordPlan)
	}
	if stop(); err != nil {
		return nil, err
	}
	m.variable = code.Variable
	for _, key := range slices.Sorted(maps.Keys(check.Settings)) {
		if !slices.Contains(m.Settings, key) {
			fmt.Fprintf(c.output(), "Warning: module %s does not read the setting %s%s\n", m.name, key,
				suggest(key, m.Settings, "it reads"))
		}
	}
	return m, nil
}

func (c *Cluster) checkSource(s *bundle.Source, variable string, plan planner) (*checkedModule, error) {
	var check *inspect.Check
	configured := *s
	configured.Warn = true
	// Also show the warnings after an error, which they may explain. Earlier ones belong to another deployment.
	earlier := runenv.Warnings()
	defer func() { runenv.PrintWarnings(c.output(), earlier) }()
	configured.Configure = func(module string) (d ramabridge.Deployment, err error) {
		if check, err = plan(module); err == nil {
			d.Settings = check.Settings
			engine.AdoptTypeNames(check.After)
		}
		return d, err
	}
	m, needed, err := configured.LoadNeeded(variable, c.output())
	if err != nil {
		return nil, err
	}
	result, err := check.Run(c.Opened, m)
	return &checkedModule{Result: result, name: m.Name, source: needed.Pack()}, runenv.Built(m, err)
}

// eligibleNodes returns the nodes on which the module may be placed.
func (m *checkedModule) eligibleNodes(ctx context.Context, c *Cluster) ([]string, error) {
	nodes, err := c.Node().Supervisors(ctx)
	if m.binary != nil {
		nodes = slices.DeleteFunc(nodes, func(n string) bool { return !slices.Contains(m.binaryNodes, n) })
	}
	return nodes, err
}

func (c *Cluster) output() io.Writer {
	if c.Stdout == nil {
		return io.Discard
	}
	return c.Stdout
}

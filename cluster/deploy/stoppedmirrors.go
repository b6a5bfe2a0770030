package deploy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// This file checks an update while related modules cannot start, as all compiled modules cannot after an upgrade.
//
// A module needs the catalogs of the modules that it mirrors, so those are updated first. If modules mirror each other,
// none can be first. The new code must then define them all, and the catalogs are derived from it.

// cannotStart reports whether a module will stay down until it is updated.
func cannotStart(m *meta.Module) bool {
	if m == nil || m.Now() == nil || m.Next() != nil {
		return false
	}
	i := m.Now()
	for n := range i.Workers {
		if slices.ContainsFunc(i.Processes(n), func(r meta.Replica) bool { return r.State != meta.Down }) {
			return i.Binary.OtherProtocol()
		}
	}
	return true
}

// checkWithCycles is check for an update. It sets inspect.Check.Pending if the module is in such a cycle.
func (c *Cluster) checkWithCycles(ctx context.Context, code *Code, plan planner) (*checkedModule, error) {
	// The module's name is known only while it is being loaded, and loads cannot be nested.
	var cycle []*meta.Module
	m, err := c.check(ctx, code, func(module string) (_ *inspect.Check, err error) {
		if cycle, err = c.stoppedCycle(ctx, module); err != nil || cycle != nil {
			return nil, cmp.Or(err, errors.New("the catalogs of mirrored modules are missing"))
		}
		return plan(module)
	})
	if cycle == nil {
		return m, err
	}
	pending := map[string][]byte{}
	for _, other := range cycle {
		i := other.Now()
		check := inspect.Check{Settings: i.Settings, Tasks: i.Tasks, Threads: i.Threads, Workers: len(i.Workers)}
		if check.After, err = c.fetchMetadata(ctx, other); err != nil {
			return nil, err
		}
		if pending[other.Name], err = c.catalogIn(ctx, *code, other.Name, i.Args, check); err != nil {
			return nil, err
		}
	}
	return c.check(ctx, code, func(module string) (*inspect.Check, error) {
		check, err := plan(module)
		if err == nil {
			check.Pending = pending
		}
		return check, err
	})
}

// stoppedCycle returns the modules that the named one mirrors and that also depend on it, if neither they nor it can
// start.
func (c *Cluster) stoppedCycle(ctx context.Context, module string) (cycle []*meta.Module, err error) {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil || !cannotStart(seen.State.Modules[module]) {
		return nil, err
	}
	s := seen.State
	for _, name := range s.Modules[module].Now().Needs {
		if cannotStart(s.Modules[name]) && slices.Contains(dependencies(s, nil, name), module) {
			cycle = append(cycle, s.Modules[name])
		}
	}
	return cycle, nil
}

// catalogIn returns the catalog that another module will have once it runs the given code. args are those of its last
// deployment, and check describes its data.
func (c *Cluster) catalogIn(
	ctx context.Context, code Code, module string, args json.RawMessage, check inspect.Check,
) ([]byte, error) {
	var last meta.Args
	if err := json.Unmarshal(args, &last); err != nil {
		return nil, fmt.Errorf("cannot decode the deployment arguments of %s: %w", module, err)
	}
	code.Variable, check.Catalog = cmp.Or(last.Module, module), true
	m, err := c.check(ctx, &code, func(name string) (*inspect.Check, error) {
		if name != module {
			return nil, fmt.Errorf("that variable holds module %s", name)
		}
		return &check, nil
	})
	if err != nil {
		return nil, fmt.Errorf("this module and %s mirror each other and neither is running, so the source must also "+
			"define %[1]s, in the variable %s: %w", module, code.Variable, err)
	}
	return m.Catalog, nil
}

// addStoppedReaders reports the modules that mirror the updated one, but cannot say which of its objects they use.
func (p *Plan) addStoppedReaders(s *meta.State, check *inspect.Check) {
	for _, name := range slices.Sorted(maps.Keys(s.Modules)) {
		reader := s.Modules[name]
		if !cannotStart(reader) || !slices.Contains(reader.Now().Needs, p.Module) {
			continue
		}
		const detail = "mirrors this module and is not running"
		if len(check.Delete) > 0 {
			p.note(engine.ActionRefuse, "module "+name, detail+": delete no objects until it runs again")
		} else if check.Pending[name] == nil {
			p.add(p.confirmed.Unverified("module "+name, "unchecked mirrors", detail+", so its mirrors were not checked"))
		}
	}
}

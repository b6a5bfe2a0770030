package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// This file manages the cluster in a session's variable c, and the session's access to real data.

// Connection selects the cluster in the variable c. The zero value selects a new in-process cluster.
type Connection struct {
	Address, TLSDir string
	// Failure, if set, is the reason why there is no address. Each call of c then fails with it.
	Failure string
}

// ClusterKind describes the variable c. It is the zero value if the user has assigned no usable cluster to c.
type ClusterKind struct {
	// Address is set for a real cluster, and InProcess for any other. InMemory is also set for a simulation in memory.
	Address             string
	InProcess, InMemory bool
	// Unavailable is set if c stands in for a Connection that has failed.
	Unavailable bool
}

// Freeze applies f to all code of the session, whichever variable it uses.
func (s *Session) Freeze(f runenv.Freeze) {
	if s.frozen != f {
		s.frozen = f
		b, _ := json.Marshal(f)        // plain fields cannot fail to encode
		_ = s.run.Send(frameFreeze, b) // if the child process has exited, the next one starts frozen
	}
}

// guardRealData allows only typed inputs to open a real cluster or data on disk, unless the session is trusted.
func (s *sessionChild) guardRealData(call string) error {
	switch {
	case s.trusted:
		return nil
	case s.readOnly:
		return errors.New("this prompt is read-only, so Go code cannot use real data; read with select and query")
	case !s.typed.Load():
		return fmt.Errorf("%s is not allowed in code that the prompt loads, replays or runs by itself, because it could "+
			"change real data; type the call at the prompt instead", call)
	}
	s.realData.Store(true)
	return nil
}

// connect assigns a cluster to c. A cluster that cannot be opened is no error here, because an input may not use c.
func (s *sessionChild) connect(to Connection) {
	inputFailed := runenv.OpenFailed.Swap(false)
	c, err := s.open(s.ctx, to)
	if err != nil {
		runenv.OpenFailed.Store(inputFailed) // this attempt is repeated before each input, and does not count
		c = rama.NewCluster(runenv.Unavailable{Err: err})
		s.unavailable = c
	}
	s.realData.Store(s.sim != nil) // even after a failure, c is no longer the simulation
	s.setVariable("c", c)
}

// open opens a cluster that the user has chosen, and makes it the default of OpenCluster.
func (s *sessionChild) open(ctx context.Context, to Connection) (*rama.Cluster, error) {
	switch {
	case to.Failure != "":
		return nil, errors.New(to.Failure)
	case to.Address == "":
		return rama.NewCluster(), nil
	}
	if err := errors.Join(os.Setenv(clusterVariable, to.Address), os.Setenv(TLSVariable, to.TLSDir)); err != nil {
		return nil, err
	}
	s.typed.Store(true)
	defer s.typed.Store(false)
	return rama.OpenCluster(ctx, to.Address)
}

// TLSVariable is the environment variable in which OpenCluster looks for the directory of the client certificate.
const TLSVariable = "RAMAWORKSHOP_TLS_DIR"

func (s *sessionChild) clusterKind() ClusterKind {
	switch c := ramabridge.Client(s.cluster()).(type) {
	case nil:
		return ClusterKind{Unavailable: s.unavailable != nil && s.cluster() == s.unavailable}
	case interface{ Address() string }:
		return ClusterKind{Address: c.Address()}
	case *simClient:
		return ClusterKind{InProcess: true, InMemory: !c.onDisk}
	}
	return ClusterKind{InProcess: true}
}

// modules returns the modules in the session's variables, by variable.
func (s *sessionChild) modules() map[string]*rama.ModuleDef {
	modules := map[string]*rama.ModuleDef{}
	for _, name := range s.Names() {
		if m := variableAs[*rama.ModuleDef](s, name); m != nil {
			modules[name] = m
		}
	}
	return modules
}

// outdatedModules returns a note for each changed variable whose module the cluster still runs in its old definition.
func (s *sessionChild) outdatedModules(changed []string) (notes []string) {
	changed = slices.DeleteFunc(slices.Sorted(slices.Values(changed)), func(name string) bool {
		return variableAs[*rama.ModuleDef](s, name) == nil
	})
	if len(changed) == 0 || s.cluster() == nil {
		return nil
	}
	// Ignore the error: if the cluster is unreachable, the user only misses a reminder.
	running, _ := s.cluster().Modules(s.ctx)
	for _, name := range changed {
		module, how := variableAs[*rama.ModuleDef](s, name).Name, "call c.Update(ctx, "+name+")"
		if s.clusterKind().Address != "" {
			how = "save it in a file, and enter: deploy --action update --source FILE"
		}
		if slices.Contains(running, module) {
			notes = append(notes, module+" is still running the old definition. To deploy the new one, "+how+".")
		}
	}
	return notes
}

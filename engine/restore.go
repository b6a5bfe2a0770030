package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// CheckMirrorSources checks that m can read other modules' depots from where its stored data has left off. l.After holds
// the metadata of that data, and pending lists the mirrored modules that will run only after m.
//
// Suppose a backup says that m had read a depot of module B up to offset 100. If B has since been launched from
// scratch, that offset is meaningless. If B is pending, a new source cannot learn at which offset it starts.
func (c *Router) CheckMirrorSources(m *Module, l Launch, pending []string) error {
	num, _, err := readMetadata(m.Name, l.After)
	if err != nil {
		return err
	}
	firstNewID, stored := num.next, num.names()
	prog, err := compile(m, l, num, c.program, false)
	if err != nil {
		return err
	}
	eachSource(prog, func(topology, _ int, s *task.Source) {
		mirror := prog.Depots[s.Depot].Mirror
		if mirror == nil || s.Object < firstNewID {
			return
		}
		// The stored name of a source on a mirror ends with the ID of the mirrored module's launch.
		prefix := sourceName(prog, topology, s) + mirror.Object + " of module "
		switch {
		case slices.ContainsFunc(stored, func(name string) bool { return strings.HasPrefix(name, prefix) }):
			err = fmt.Errorf("module %s has been launched again since the backup, so the saved offsets do not apply to its "+
				"depot %s: restore %[1]s from its backup first", mirror.Module, mirror.Object)
		case slices.Contains(pending, mirror.Module):
			err = fmt.Errorf("topology %s has a new source on %s of module %s, which is not running: add that source in a "+
				"later update, when both modules run", prog.Topology(topology).Name, mirror.Object, mirror.Module)
		}
	})
	return err
}

// RestoredCatalog returns the encoded catalog that m will have once it is restored. l.After holds the backup's
// metadata. The modules that m mirrors need not be running.
func RestoredCatalog(m *Module, l Launch) ([]byte, error) {
	num, _, err := readMetadata(m.Name, l.After)
	if err != nil {
		return nil, err
	}
	prog, err := compile(m, l, num, nil, false)
	if err != nil {
		return nil, err
	}
	return task.EncodeCatalog(nil, prog), nil
}

package engine

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// A MirrorSource is a topology's source on the depot of another module.
type MirrorSource struct {
	Topology, Module, Depot string
	// Replaces is set if the stored data has offsets for this source, but from another launch or another module.
	Replaces bool
}

// NewMirrorSources returns the sources of m on mirrors for which its data has no offsets. l.After holds the metadata of
// that data.
func (c *Router) NewMirrorSources(m *Module, l Launch) (found []MirrorSource, err error) {
	num, _, err := readMetadata(m.Name, l.After)
	if err != nil {
		return nil, err
	}
	firstNewID, stored := num.next, num.names()
	prog, err := compile(m, l, num, c.program, false)
	if err != nil {
		return nil, err
	}
	eachSource(prog, func(topology, _ int, s *task.Source) {
		mirror := prog.Depots[s.Depot].Mirror
		if mirror == nil || s.Object < firstNewID {
			return
		}
		// The stored name of a source on a mirror ends with the ID of the mirrored module's launch.
		prefix := sourceName(prog, topology, s) + mirror.Object + " of module "
		found = append(found, MirrorSource{
			Topology: prog.Topology(topology).Name, Module: mirror.Module, Depot: mirror.Object,
			Replaces: slices.ContainsFunc(stored, func(name string) bool { return strings.HasPrefix(name, prefix) }),
		})
	})
	return found, nil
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

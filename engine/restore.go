package engine

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// CheckRestore returns an error if the mirrors of a module cannot be restored in this cluster. l.After is the metadata
// from the module's backup. The backup contains offsets into mirrored depots, and those offsets become invalid if the
// module that owns the depot is launched again.
func (c *Router) CheckRestore(m *Module, l Launch) error {
	num, _, err := readMetadata(m.Name, l.After)
	if err != nil {
		return err
	}
	known := num.next
	prog, err := compile(m, l, num, c.program, false)
	if err != nil {
		return err
	}
	var sources []task.Source
	for _, s := range prog.Streams {
		sources = append(sources, s.Sources...)
	}
	for _, mb := range prog.Microbatches {
		sources = append(sources, mb.Sources...)
	}
	for _, s := range sources {
		// Detect a mirrored module that was launched again. Such a module has a new ID. The ID is part of the source's
		// stored name, so the source has just received a new object number, which the backup does not contain.
		if of := prog.Depots[s.Depot].Mirror; of != nil && s.Object >= known {
			return fmt.Errorf("module %s has been launched again since the backup, so the saved offsets do not apply to its "+
				"depot %s: restore %[1]s from its backup first", of.Module, of.Object)
		}
	}
	return nil
}

package engine

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// CheckRestore returns an error if a module's backup, whose metadata is l.After, cannot be restored because of its
// mirrors. The backup contains offsets into other modules' depots. Those offsets are invalid if one of the other
// modules has since been launched from scratch.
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
		// Detect a mirrored module that was launched again after the backup. Its ID has changed, and that ID is part of
		// the stored name of each source that reads from it. Such a source therefore looks new: its object number is
		// not in the backup.
		if of := prog.Depots[s.Depot].Mirror; of != nil && s.Object >= known {
			return fmt.Errorf("module %s has been launched again since the backup, so the saved offsets do not apply to its "+
				"depot %s: restore %[1]s from its backup first", of.Module, of.Object)
		}
	}
	return nil
}

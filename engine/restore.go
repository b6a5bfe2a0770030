package engine

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// CheckRestore checks that the mirror offsets in a backup of m are still valid. l.After holds the backup's metadata.
//
// A mirror offset points into another module's depot. The offset becomes invalid if that module is launched from
// scratch after the backup.
func (c *Router) CheckRestore(m *Module, l Launch) error {
	num, _, err := readMetadata(m.Name, l.After)
	if err != nil {
		return err
	}
	firstNewID := num.next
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
		// Reject a source whose mirrored module was relaunched after the backup. A relaunch changes the name under
		// which the source is stored. The compile call above then treats the source as new, and gives it an ID of at
		// least firstNewID.
		if mirror := prog.Depots[s.Depot].Mirror; mirror != nil && s.Object >= firstNewID {
			return fmt.Errorf("module %s has been launched again since the backup, so the saved offsets do not apply to its "+
				"depot %s: restore %[1]s from its backup first", mirror.Module, mirror.Object)
		}
	}
	return nil
}

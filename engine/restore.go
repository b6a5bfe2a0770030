package engine

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// CheckRestore checks that m can resume reading other modules' depots after a restore. l.After holds the backup's
// metadata.
//
// Suppose the backup says that m had read a depot of module B up to offset 100. If B has since been launched from
// scratch, that offset is meaningless, and CheckRestore returns an error.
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
		// If a mirrored depot was given a new ID, its module has been relaunched since the backup.
		if mirror := prog.Depots[s.Depot].Mirror; mirror != nil && s.Object >= firstNewID {
			return fmt.Errorf("module %s has been launched again since the backup, so the saved offsets do not apply to its "+
				"depot %s: restore %[1]s from its backup first", mirror.Module, mirror.Object)
		}
	}
	return nil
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

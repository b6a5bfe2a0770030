package workshop

import (
	"errors"
	"fmt"
	"io"
	"slices"
)

// ImportFrom reads an export from r and passes it to Import. It rejects an export that is too large.
func (f *Folder) ImportFrom(r io.Reader) error {
	b, err := io.ReadAll(io.LimitReader(r, maxExportBytes+1))
	if err != nil {
		return err
	} else if len(b) > maxExportBytes {
		return fmt.Errorf(`the file is not a progress export, because it exceeds %d MB: specify a file that was written `+
			`by "ramaworkshop progress export"`, maxExportBytes>>20)
	}
	return f.Import(b)
}

// Import merges the exported progress in b into the folder's progress. An exercise counts as passed if the export or
// the folder has it as passed.
func (f *Folder) Import(b []byte) error {
	in, err := parseProgress(b)
	if err != nil {
		return fmt.Errorf("the file is not a valid progress export: %w", err)
	}
	if in.Version > progressVersion {
		return errors.New("the file was exported by a newer version of ramaworkshop: use that version to import it")
	}
	if x, err := ParseExport(b, f.Catalog); err == nil && x.origin() != "" {
		err := f.changeSettings(func(s *settings) {
			s.Imported = slices.Concat(s.Imported, x.Imported, []string{x.origin()})
			slices.Sort(s.Imported)
			s.Imported = slices.Compact(s.Imported)
		})
		if err != nil {
			return err
		}
	}
	return f.locked(func() error {
		p, err := f.progress()
		if err != nil {
			return err
		}
		for id, r := range in.Exercises {
			if r == nil {
				continue
			}
			have := p.Record(id)
			if have.PassedAt == nil || r.PassedAt != nil && r.PassedAt.Before(*have.PassedAt) {
				have.PassedAt = r.PassedAt
			}
			have.Skipped = (have.Skipped || r.Skipped) && have.PassedAt == nil
			if r.Hints > have.Hints {
				have.HintOrder = r.HintOrder
			}
			have.Attempts, have.Hints = max(have.Attempts, r.Attempts), max(have.Hints, r.Hints)
			p.Exercises[id] = have
		}
		return f.save(p)
	})
}

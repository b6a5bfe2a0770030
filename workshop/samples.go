package workshop

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"

	"github.com/rogpeppe/go-internal/robustio"
)

// SampleEdit is the learner's version of a lesson's sample.
type SampleEdit struct {
	Code string `json:"code"`
	// Original is the sample as it was when the learner edited it. A later release may have changed it.
	Original string `json:"original"`
	// Restored is set if the learner has returned to the course's version. Code is kept so that this can be undone.
	Restored bool `json:"restored,omitempty"`
}

func (f *Folder) samplesFile(lesson string) string {
	return filepath.Join(f.Dir, ".ramaworkshop", "samples", lesson+".json")
}

// SampleEdits returns the edited samples of a lesson, by name.
func (f *Folder) SampleEdits(lesson string) (edits map[string]SampleEdit, err error) {
	b, err := robustio.ReadFile(f.samplesFile(lesson))
	if err == nil {
		err = json.Unmarshal(b, &edits)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read your edited samples: %w; repair or delete %s", err, f.samplesFile(lesson))
	}
	return edits, nil
}

// SaveSampleEdit stores one edit, and keeps all others, even those of samples that the course no longer has.
func (f *Folder) SaveSampleEdit(lesson, sample string, edit SampleEdit) error {
	stored, err := f.SampleEdits(lesson)
	if err != nil {
		return err
	}
	edits := map[string]SampleEdit{}
	maps.Copy(edits, stored)
	edits[sample] = edit
	b, _ := json.MarshalIndent(edits, "", "\t") // strings cannot fail to encode
	if err := writeFile(f.samplesFile(lesson), append(b, '\n')); err != nil {
		return fmt.Errorf("cannot save your edited sample: %w", err)
	}
	return nil
}

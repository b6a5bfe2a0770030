package workshop

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// settings holds a folder's classroom options. They are not stored in the progress file, because earlier releases drop
// unknown fields when they rewrite that file.
type settings struct {
	Route string `json:"route,omitempty"`
	// Held lists the exercises whose solutions are hidden from the learner.
	Held []string `json:"held,omitempty"`
	// Name and FolderID identify the learner in exports. The first export generates the ID.
	Name     string `json:"name,omitempty"`
	FolderID string `json:"folder_id,omitempty"`
	// Share says where the progress is shared. It is the zero value if sharing is off.
	Share shareTarget `json:"share,omitzero"`
}

const settingsFile = "settings.json"

// settings reads the folder's settings. It returns the defaults if the file is missing or damaged.
func (f *Folder) settings() (s settings, err error) {
	b, err := f.Kept(settingsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(textfile.Text(b), &s)
	}
	if err != nil {
		return settings{}, err
	}
	return s, nil
}

// checkSettings adds a warning for the learner if the settings file cannot be read.
func (f *Folder) checkSettings() {
	if _, err := f.settings(); err != nil {
		f.note(fmt.Sprintf("%s could not be read, so the whole course is listed and no solutions are held back: %v. "+
			`To replace the file, run "ramaworkshop route %s".`, f.state(settingsFile), err, lessons.FullRoute))
	}
}

func (f *Folder) changeSettings(change func(s *settings)) error {
	defer f.Publish()
	return f.locked(func() error {
		s, _ := f.settings() // ignore a damaged file: Open has reported it, and it is overwritten below
		change(&s)
		b, _ := json.MarshalIndent(s, "", "  ") // plain fields cannot fail to encode
		return explain(f.Dir, writeChanged(f.state(settingsFile), append(b, '\n')))
	})
}

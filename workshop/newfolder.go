package workshop

import (
	"crypto/rand"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// isFileManagerMetadata reports whether e is a hidden file that Finder, Explorer or Dolphin adds to a folder.
func isFileManagerMetadata(e fs.DirEntry) bool {
	name := strings.ToLower(e.Name())
	return strings.HasPrefix(name, "._") ||
		slices.Contains([]string{".ds_store", ".localized", "icon\r", "desktop.ini", "thumbs.db", ".directory"}, name)
}

// writeGenerated atomically writes a file that Open can generate again. In a new folder it does not sync the file,
// because there are many, and each sync flushes the whole drive cache on macOS.
func (f *Folder) writeGenerated(path string, b []byte) error {
	if !f.Created {
		return writeChanged(path, b)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	temporary := filepath.Join(filepath.Dir(path), ".tmp-"+rand.Text()[:10])
	defer os.Remove(temporary)
	if err := os.WriteFile(temporary, b, 0o644); err != nil {
		return err
	}
	return os.Rename(temporary, path)
}

// removeIfLost deletes an exercise's files if a power loss has emptied them, so that Open writes them again. If
// README.md still has its content, the learner emptied main.go.
func (f *Folder) removeIfLost(e *exercises.Exercise) {
	empty := func(path string) bool {
		st, err := os.Lstat(path)
		return err == nil && st.Mode().IsRegular() && st.Size() == 0
	}
	if readme := filepath.Join(filepath.Dir(f.File(e)), "README.md"); empty(f.File(e)) && empty(readme) {
		_, _ = os.Remove(f.File(e)), os.Remove(readme) // a read-only folder must still open
	}
}

package workshop_test

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFileManagerMetadataIsIgnored(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{".DS_Store", "._.DS_Store", "Desktop.ini", "Thumbs.db"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if !open(t, dir).Created {
		t.Error("no workshop was created")
	}
}

func TestPowerLossAfterFirstStart(t *testing.T) {
	f := open(t, t.TempDir())
	lost, emptied := f.Catalog.Exercises[0], f.Catalog.Exercises[1]
	for _, path := range []string{f.File(lost), filepath.Join(filepath.Dir(f.File(lost)), "README.md"), f.File(emptied)} {
		if err := os.Truncate(path, 0); err != nil {
			t.Fatal(err)
		}
	}
	if f = open(t, f.Dir); text(t, f, lost) != string(lost.Start) {
		t.Error("the lost file was not restored")
	}
	if text(t, f, emptied) != "" {
		t.Error("the file that the learner emptied was replaced")
	}
}

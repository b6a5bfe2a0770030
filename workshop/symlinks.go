package workshop

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/durable"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// This file preserves the symbolic links among a learner's files.

const (
	// maxLinks ends a cycle of links.
	maxLinks = 40
	// linksSuffix is added to the name of a version for the file that lists its links.
	linksSuffix = ".links"
)

func isDangling(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist) && !absent(path)
}

// linkTarget returns the end of a chain of links, which need not exist. For any other file it returns path.
func linkTarget(path string) (string, error) {
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			return path, nil
		}
		if !filepath.IsAbs(target) { // filepath.Join would resolve ".." without regard to linked directories
			target = filepath.Dir(path) + string(filepath.Separator) + target
		}
		dir, name := filepath.Split(target)
		if dir, err = filepath.EvalSymlinks(dir); err != nil {
			return "", fmt.Errorf("cannot follow the symbolic link %s: %w; restore its target, or remove the link", path, err)
		}
		path = filepath.Join(dir, name)
	}
	return "", fmt.Errorf("%s is part of a cycle of symbolic links; remove it", path)
}

func isReadOnly(path string) bool {
	return notWritable(checkAccess(path)) || notWritable(checkAccess(filepath.Dir(path)))
}

// throughLink returns the file that path links to if that exists and is writable, and otherwise path.
func throughLink(path string) string {
	if target, err := linkTarget(path); err == nil && isRegular(target) && !isReadOnly(target) {
		return target
	}
	return path
}

func isRegular(path string) bool {
	st, err := os.Stat(path)
	return err == nil && st.Mode().IsRegular()
}

// writeAnswer writes a file of an exercise, through a link if possible.
func (f *Folder) writeAnswer(e *exercises.Exercise, path string, text []byte) error {
	target, err := linkTarget(path)
	if err != nil {
		return err
	} else if target == path {
		return writeFile(path, text)
	}
	st, err := os.Stat(target)
	if err != nil {
		return writeFile(target, text)
	}
	if old, err := textfile.ReadFile(target); err == nil && slices.Equal(old, text) {
		return nil
	}
	reason := "is not a writable file"
	if other := f.otherUser(e, st); other != nil {
		reason = "is also part of your answer to " + other.ID
	} else if st.Mode().IsRegular() && !isReadOnly(target) {
		return durable.WriteFile(target, text, st.Mode().Perm())
	}
	if err := writeFile(path, text); err != nil {
		return err
	}
	f.note(fmt.Sprintf("The link %s was replaced by a file, because its target %s %s.", path, target, reason))
	return nil
}

// otherUser returns an exercise other than e whose directory has a file or a link to it, or nil.
func (f *Folder) otherUser(e *exercises.Exercise, file fs.FileInfo) *exercises.Exercise {
	for _, other := range f.Catalog.Exercises {
		dir := filepath.Dir(f.File(other))
		entries, _ := os.ReadDir(dir) // a missing directory has no answer
		for _, entry := range entries {
			if st, err := os.Stat(filepath.Join(dir, entry.Name())); err == nil && other.ID != e.ID && os.SameFile(st, file) {
				return other
			}
		}
	}
	return nil
}

// keepLinks records which files of p, the current version of an exercise, are links.
func (f *Folder) keepLinks(e *exercises.Exercise, version string, p program) error {
	links := map[string]string{}
	for _, file := range p.files() {
		if target, err := os.Readlink(filepath.Join(filepath.Dir(f.File(e)), file.Name)); err == nil {
			links[file.Name] = target
		}
	}
	if len(links) == 0 {
		return os.RemoveAll(f.version(e, version+linksSuffix))
	}
	b, _ := json.Marshal(links) // strings cannot fail to encode
	return writeFile(f.version(e, version+linksSuffix), b)
}

// keptLinks returns what keepLinks has recorded. Without a readable record, the version is restored as plain files.
func (f *Folder) keptLinks(e *exercises.Exercise, version string) (links map[string]string) {
	if b, err := os.ReadFile(f.version(e, version+linksSuffix)); err != nil || json.Unmarshal(b, &links) != nil {
		return nil
	}
	return links
}

// restoreLink makes path a link again if its target still exists, and reports whether it did. The target is not
// written, because it may have edits that no version holds.
func restoreLink(path, target string) bool {
	if _, err := os.Readlink(path); err == nil || target == "" {
		return false
	}
	temporary := filepath.Join(filepath.Dir(path), ".tmp-link")
	_ = os.Remove(temporary) // a crash may have left it
	defer os.Remove(temporary)
	return os.Symlink(target, temporary) == nil && isRegular(temporary) && durable.Rename(temporary, path) == nil
}

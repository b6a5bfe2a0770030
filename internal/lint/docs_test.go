package lint

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// quotedGoFile matches a Go file's name or path in backquotes. It does not match patterns or command lines.
var quotedGoFile = regexp.MustCompile("`([\\w./-]+\\.go)`")

// placeholderFiles are example names that the documentation uses for the reader's own files. They need not exist.
var placeholderFiles = []string{"FILE.go", "NAME.go", "wrong.go"}

// TestDocumentedFilesExist checks that the contributor documentation mentions only Go files that exist. A path may omit
// its leading directories.
func TestDocumentedFilesExist(t *testing.T) {
	// List the repository's files. The goFiles helper will not do, because it skips the exercise files that the
	// documentation mentions.
	var files []string
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != "." && (d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")) {
			return fs.SkipDir
		}
		files = append(files, "/"+name)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	internals, err := fs.Glob(os.DirFS(root), "docs/internals/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, doc := range append(internals, "docs/architecture.md", "CONTRIBUTING.md",
		"docs/dev/recipes.md", "docs/dev/testing.md", "docs/dev/releasing.md") {
		text, err := os.ReadFile(filepath.Join(root, doc))
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			for _, match := range quotedGoFile.FindAllStringSubmatch(line, -1) {
				name := match[1]
				exists := slices.ContainsFunc(files, func(f string) bool { return strings.HasSuffix(f, "/"+name) })
				if !exists && !slices.Contains(placeholderFiles, path.Base(name)) {
					t.Errorf("%s:%d: no file matches %s", doc, i+1, name)
				}
			}
		}
	}
}

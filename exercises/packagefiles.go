package exercises

import (
	"bytes"
	"fmt"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Beside reads the other source files in the same package directory as the given Go file. Like go build, it skips
// tests, editors' temporary files and files for other platforms.
func Beside(path string) ([]File, error) {
	dir, own := filepath.Split(path)
	if dir == "" {
		dir = "."
	}
	all, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	contents := map[string][]byte{}
	rules := build.Default
	rules.OpenFile = func(path string) (io.ReadCloser, error) {
		text, err := textfile.ReadFile(path)
		contents[filepath.Base(path)] = text
		return io.NopCloser(bytes.NewReader(text)), err
	}
	var out []File
	size := 0
	for _, d := range all {
		name := d.Name()
		if name == own || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || isDir(dir, d) {
			continue
		}
		belongs, err := rules.MatchFile(dir, name)
		if err != nil {
			return nil, fmt.Errorf("cannot read %s, which is part of the program: %w", name, err)
		}
		if !belongs || packageOf(contents[name]) == "documentation" {
			continue
		}
		if size += len(contents[name]); size > textfile.MaxFile {
			return nil, &textfile.TooLargeError{Path: dir, Size: int64(size)}
		}
		out = append(out, File{name, contents[name]})
	}
	return out, nil
}

func isDir(dir string, d os.DirEntry) bool {
	// Use os.Stat in order to follow symbolic links.
	st, err := os.Stat(filepath.Join(dir, d.Name()))
	return err == nil && st.IsDir()
}

// packageOf returns the name in a file's package clause, or "" if the clause is missing.
func packageOf(text []byte) string {
	f, err := parser.ParseFile(token.NewFileSet(), "", text, parser.PackageClauseOnly)
	if err != nil {
		return ""
	}
	return f.Name.Name
}

// Strangers checks that the other files declare the same package as the learner's main file. It returns a Mistake for
// each file that declares a different package, or one for the main file if it is a command in a library's directory.
func Strangers(mainName string, mainText []byte, others []File) []dataflow.Mistake {
	want := packageOf(mainText)
	if want == "main" && len(others) > 1 {
		library := packageOf(others[0].Text)
		if library != "" && library != want &&
			!slices.ContainsFunc(others, func(f File) bool { return packageOf(f.Text) != library }) {
			return []dataflow.Mistake{{At: mainName + ":1:1", Text: fmt.Sprintf(
				"%s is in package main, but the other files are in package %s: all Go files in a directory must be in the same "+
					`package; move %[1]s to a directory of its own, such as cmd/%[2]s, or write "package %[2]s" in it`,
				mainName, library)}}
		}
	}
	var out []dataflow.Mistake
	for _, f := range others {
		if got := packageOf(f.Text); got != "" && want != "" && got != want {
			out = append(out, dataflow.Mistake{At: f.Name + ":1:1", Text: fmt.Sprintf(
				"%s is in package %s, but %s is in package %s: all Go files in a directory must be in the same package; write "+
					`"package %s" in both, or move %s to its own directory`,
				f.Name, got, mainName, want, want, f.Name)})
		}
	}
	return out
}

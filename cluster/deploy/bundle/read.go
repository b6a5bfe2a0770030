package bundle

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/goversion"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// ErrExcluded is returned if build constraints exclude every Go file in a directory.
var ErrExcluded = errors.New("build constraints exclude all Go files")

// Read reads the Go source in a file or directory, using this machine's GOOS and GOARCH for build constraints. See
// ReadFor.
func Read(path string) (*Source, error) { return ReadFor(path, runtime.GOOS+"/"+runtime.GOARCH) }

// ReadFor reads a package directory, or a Go file. If other files of the directory are needed by it or act on it,
// ReadFor reads them too. A single file is read regardless of its build constraints. In a directory, build constraints
// are evaluated for platform (GOOS/GOARCH), with the tags in GOFLAGS and without the cgo tag.
//
// Cgo is unsupported, but ReadFor keeps files that import "C" so that LoadNeeded can report them. It drops them only if
// CGO_ENABLED=0 is set, or if the package has a fallback file with a !cgo constraint.
func ReadFor(path, platform string) (*Source, error) { return read(path, platform, false) }

// read is ReadFor. If runs is set, a file also needs its package if only the package has a Main.
func read(path, platform string, runs bool) (s *Source, err error) {
	defer func() {
		if err == nil {
			s.noteLanguage(Dir(path))
		}
	}()
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return readPackage(path, platform)
	}
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	s = &Source{Files: []File{{filepath.Base(path), string(text)}}}
	return s.withPackage(filepath.Dir(path), platform, runs), nil
}

func readPackage(path, platform string) (*Source, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	var text []byte // the contents of the file that was opened last
	rules := build.Context{Compiler: "gc", ReleaseTags: build.Default.ReleaseTags, BuildTags: buildTags()}
	rules.GOOS, rules.GOARCH, _ = strings.Cut(platform, "/")
	rules.ToolTags = toolTags(rules.GOARCH)
	rules.OpenFile = func(file string) (_ io.ReadCloser, err error) {
		text, err = textfile.ReadFile(file)
		return io.NopCloser(bytes.NewReader(text)), err
	}
	withCgo := rules
	withCgo.CgoEnabled = true
	omitsCgo := os.Getenv("CGO_ENABLED") == "0"
	s := &Source{}
	for _, e := range entries {
		name := e.Name()
		if !isSourceFile(name) {
			continue
		}
		if info, err := os.Stat(filepath.Join(path, name)); err == nil && !info.Mode().IsRegular() {
			continue
		}
		switch selected, err := rules.MatchFile(path, name); {
		case err != nil:
			return nil, err
		case selected:
			s.Files = append(s.Files, File{name, string(text)})
			if matchesWithCgo, err := withCgo.MatchFile(path, name); err == nil && !matchesWithCgo {
				omitsCgo = true // this file is a fallback for builds without cgo
			}
		default:
			s.Excluded = append(s.Excluded, name)
		}
	}
	if omitsCgo {
		s.Excluded = append(s.Excluded, s.cgoFiles()...)
		s.Files = slices.DeleteFunc(s.Files, File.importsC)
	}
	if len(s.Excluded) > 0 {
		s.notef("Omitting these files because of their build constraints: %s.", strings.Join(s.Excluded, ", "))
	}
	switch {
	case len(s.Files) > 0:
		return s, nil
	case len(s.Excluded) > 0:
		return nil, fmt.Errorf("%w in %s for %s without cgo (%s): to set build tags, use GOFLAGS=-tags=TAG", ErrExcluded,
			path, platform, strings.Join(s.Excluded, ", "))
	}
	example := ""
	for _, e := range entries {
		if dir := filepath.Join(path, e.Name()); e.IsDir() && e.Name()[0] != '.' && HasSource(dir) {
			example = ", such as " + dir
			break
		}
	}
	return nil, fmt.Errorf("no Go files in %s: specify the directory of the package that defines the module%s", path,
		example)
}

// toolTags returns the tags of the toolchain's experiments and of an architecture's level, such as amd64.v1.
func toolTags(arch string) []string {
	if arch == build.Default.GOARCH {
		return build.Default.ToolTags
	}
	tags := map[string][]string{"amd64": {"amd64.v1"}, "arm64": {"arm64.v8.0"}}[arch]
	for _, tag := range build.Default.ToolTags {
		if strings.HasPrefix(tag, "goexperiment.") {
			tags = append(tags, tag)
		}
	}
	return tags
}

// HasSource reports whether dir is a directory with a Go file other than a test.
func HasSource(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return !e.IsDir() && isSourceFile(e.Name()) })
}

func (f File) importsC() bool {
	parsed, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Text, parser.ImportsOnly)
	return err == nil && slices.ContainsFunc(parsed.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == `"C"` })
}

// cgoFiles returns the names of the files that import "C".
func (s *Source) cgoFiles() (names []string) {
	for _, f := range s.Files {
		if f.importsC() {
			names = append(names, f.Name)
		}
	}
	return names
}

// isSourceFile reports whether name is a Go source file other than a test. It rejects names that start with "." or "_",
// such as the lock files of editors.
func isSourceFile(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && name[0] != '.' && name[0] != '_'
}

var savedFlags = regexp.MustCompile(`(?m)^GOFLAGS=(.*)`)

// buildTags returns the build tags that GOFLAGS specifies, either in the environment or in the file that "go env -w"
// writes. It works even if Go is not installed.
func buildTags() []string {
	flags, file := os.Getenv("GOFLAGS"), os.Getenv("GOENV")
	if dir, err := os.UserConfigDir(); file == "" && err == nil {
		file = filepath.Join(dir, "go", "env")
	}
	if flags == "" && file != "off" {
		saved, _ := os.ReadFile(file) // the file need not exist
		if m := savedFlags.FindSubmatch(saved); m != nil {
			flags = string(m[1])
		}
	}
	return goversion.Tags(flags)
}

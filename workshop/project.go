package workshop

import (
	"cmp"
	"crypto/rand"
	"embed"
	"errors"
	"fmt"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/module"
)

// templates has a directory for each kind of project. Its files end in .txt, so that they are not built here.
//
//go:embed templates
var templates embed.FS

// projectStubs is the directory with a project's declarations for editors. It is not inside .ramaworkshop, because that
// name marks a workshop folder.
const projectStubs = ".rama-stubs"

// ProjectOptions configure NewProject.
type ProjectOptions struct {
	// Service selects a module package with tests and an HTTP server, instead of a single file.
	Service bool
	// ModulePath is the path of the Go module. The default is derived from the directory.
	ModulePath string
}

// NewProject writes a program, and a Go module that needs no network, to dir. The directory may exist if it has
// only hidden files, such as .git. No file is replaced.
func NewProject(dir string, o ProjectOptions) error {
	if dir == "" {
		return errors.New(`the directory name is empty: specify a new directory, as in "ramaworkshop new seats"`)
	}
	o.ModulePath = cmp.Or(o.ModulePath, defaultModulePath(dir))
	if err := module.CheckImportPath(o.ModulePath); err != nil {
		return fmt.Errorf("%w; a module path looks like github.com/acme/seats", err)
	} else if o.ModulePath == modulePath {
		return fmt.Errorf("%s is the module path of the library; choose another one", modulePath)
	}
	// filepath.Join cleans the paths that are written, so the check must read the cleaned path too.
	err := writeProject(filepath.Clean(dir), o)
	if notWritable(err) {
		err = fmt.Errorf(`%w; choose a directory that you can write to, as in "ramaworkshop new ~/seats"`, err)
	}
	if err != nil {
		return fmt.Errorf("cannot create a project in %s: %w", dir, err)
	}
	return nil
}

func writeProject(dir string, o ProjectOptions) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			return fmt.Errorf("it already contains %q; choose a new or empty directory", e.Name())
		}
	}
	err = writeStubs(filepath.Join(dir, projectStubs), func(path string, b []byte) error {
		if err := createFile(path, b); !errors.Is(err, fs.ErrExist) { // an earlier project may have left its stubs
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	// The projects of a go.work cannot replace the same version with different directories, so each has its own. It is
	// lower than the version that Link requires, so the real library takes precedence.
	version := "v0.0.0-stubs-" + strings.ToLower(rand.Text()[:8])
	mod := newModule(o.ModulePath, (&Folder{Dir: dir}).language(), projectStubs, version)
	if err := createFile(filepath.Join(dir, "go.mod"), mod); err != nil {
		return err
	}
	root := "templates/program"
	if o.Service {
		root = "templates/service"
	}
	pkg := packageName(o.ModulePath)
	names := strings.NewReplacer("MODULE_PATH", o.ModulePath, "PACKAGE", pkg, "MODULE_NAME",
		strings.ToUpper(pkg[:1])+pkg[1:])
	return fs.WalkDir(templates, root, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := templates.ReadFile(name)
		if err != nil {
			return err
		}
		return createFile(filepath.Join(dir, strings.TrimSuffix(name[len(root):], ".txt")),
			[]byte(names.Replace(string(text))))
	})
}

var (
	notInModulePath  = regexp.MustCompile(`[^A-Za-z0-9_/-]+`)
	notInPackageName = regexp.MustCompile(`[^a-z0-9]`)
)

// defaultModulePath returns example.com/DIR. Of a directory outside the current one, it uses only the last element.
func defaultModulePath(dir string) string {
	name := filepath.Clean(dir)
	if abs, err := filepath.Abs(dir); err == nil && (name == "." || !filepath.IsLocal(name)) {
		name = filepath.Base(abs)
	}
	elements := strings.Split(notInModulePath.ReplaceAllString(filepath.ToSlash(name), "-"), "/")
	for i, e := range elements {
		elements[i] = strings.Trim(e, "-")
		if module.CheckImportPath(elements[i]) != nil || e == "vendor" {
			elements[i] = "app-" + strings.ToLower(rand.Text()[:4])
		}
	}
	return "example.com/" + strings.Join(elements, "/")
}

// packageName returns the name of the package at the root of a module.
func packageName(modulePath string) string {
	prefix, _, _ := module.SplitPathVersion(modulePath)
	name := notInPackageName.ReplaceAllString(strings.ToLower(path.Base(prefix)), "")
	if !token.IsIdentifier(name) || name == "main" || name == "documentation" { // the go command treats these specially
		return "app"
	}
	return name
}

// moduleFile returns the go.mod of the Go module that contains a file or directory, or "". It returns "" for the
// module of a workshop folder, and does not look beyond one.
func moduleFile(path string) string {
	dir, err := filepath.Abs(path)
	if err != nil {
		return ""
	}
	for folder := Around(dir); dir != folder; dir = filepath.Dir(dir) {
		if info, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil && info.Mode().IsRegular() {
			return filepath.Join(dir, "go.mod")
		}
		if dir == filepath.Dir(dir) {
			break
		}
	}
	return ""
}

// InProject reports whether a directory is in a Go module other than that of a workshop folder.
func InProject(dir string) bool { return moduleFile(dir) != "" }

// HasStubs reports whether dir has the stubs that NewProject writes.
func HasStubs(dir string) bool { return !absent(filepath.Join(dir, projectStubs)) }

package interp

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
)

// importAdvice maps each forbidden package to a message that says why it is unavailable and what to use instead. An
// entry also covers subpackages, unless they have their own entry.
var importAdvice = map[string]string{
	"C": "cgo is not supported; workshop programs are pure Go",

	"os": "programs have no access to files, arguments or the environment, and cannot exit the process; return an error " +
		"from Main instead of calling os.Exit, print with fmt, use log.Writer() instead of os.Stdout, and keep file " +
		"contents in a string that you read with strings.NewReader",
	"os/exec": "programs cannot start other processes; call a function instead",
	"os/signal": "programs do not receive signals; the context passed to Main is canceled when the program should " +
		"stop",
	"io/ioutil":     noFiles + "; ReadAll and Discard are in package io",
	"embed":         noFiles,
	"debug":         "programs have no access to executable files; use encoding/binary to parse binary data",
	"path/filepath": noFiles + "; use package path to join and split paths",
	"flag":          "programs have no command-line arguments; use constants instead",
	"net": "programs have no network access; write a function that returns the data instead; to parse addresses, use " +
		"net/url or net/netip",
	"database/sql": "programs have no access to databases; store data in a PState or a map",
	"crypto/tls":   "programs have no network access; use crypto/x509 to parse and verify certificates",
	"log/syslog":   "use package log for timestamped lines, or fmt for other output",
	"encoding/gob": "use encoding/json to encode and decode values",

	"reflect": "use a type switch to inspect a type, type parameters for generic code, %T to print a type, and " +
		"slices.Equal or maps.Equal to compare values",
	"runtime": "programs have no access to the Go runtime, which they share with the workshop; use sync.WaitGroup or a " +
		"channel to wait for goroutines, and time.Since to measure time",
	"testing": "programs are not run by go test; call the function from Main and check its result, or grade an exercise " +
		`with "ramaworkshop check"`,
	"unsafe": "programs have no direct access to memory; use math.Float64bits or encoding/binary to convert numbers to " +
		"bits or bytes",
	"syscall": "programs have no access to the operating system",
	"plugin":  "programs cannot load plugins; put the code in the same file",
	"go":      "use text/scanner to split text into tokens",

	"golang.org/x/exp/slices":    `this package is now in the standard library; import "slices"`,
	"golang.org/x/exp/maps":      `this package is now in the standard library; import "maps"`,
	"golang.org/x/exp/rand":      `this package is now in the standard library; import "math/rand/v2"`,
	"golang.org/x/sync/errgroup": "external Go modules are not available; use sync.WaitGroup to wait for goroutines",
	"github.com/google/uuid": "external Go modules are not available; generate a rama.UUIDValue with rama.NewUUID, or " +
		"with ops.NewUUID in dataflow",
	"github.com/ramaworkshop/ramaworkshop": "use the packages rama, rama/ops, rama/aggs, rama/helpers and rama/invariant",
}

const noFiles = "programs have no file access; keep the contents in a string and read it with strings.NewReader"

// deployedImportAdvice overrides importAdvice for modules that are deployed to a cluster.
var deployedImportAdvice = map[string]string{
	"os": "a module has no access to the machines it runs on. To give a module data from files, arguments or the " +
		"environment, append the data as records from a client (an ordinary Go program). Output from fmt goes to the " +
		"worker's log. Instead of calling os.Exit, " + exitAdvice,
	"os/signal": `a module does not receive signals; to stop a module and delete its data, use "ramaworkshop destroy"`,
	"flag":      "a module has no command-line arguments; use constants, or append the values to a depot",
	"net": "a module has no network access; fetch the data in a client (an ordinary Go program) and append it as " +
		"records; to parse addresses, use net/url or net/netip",
	"crypto/tls":   "a module has no network access; use crypto/x509 to parse and verify certificates",
	"database/sql": "a module has no access to external databases; store its data in PStates",
	"runtime": "a module has no access to the Go runtime, which it shares with its worker; use sync.WaitGroup or a " +
		"channel to wait for goroutines, and time.Since to measure time",
	"testing": "tests are not deployed; put them in files whose names end in _test.go, because --source skips those files",
}

// exitAdvice is the advice for a module that calls os.Exit.
const exitAdvice = "use Filter to skip a record that the module cannot process"

// importAdviceFor returns the advice for the forbidden package p. If there is no advice for p itself, the nearest
// parent path is used. For example, "a/b" falls back to "a".
func importAdviceFor(p string, deployed bool) string {
	for ; p != "." && p != "/"; p = path.Dir(p) {
		if s := deployedImportAdvice[p]; deployed && s != "" {
			return s
		}
		if s := importAdvice[p]; s != "" {
			return s
		}
	}
	return ""
}

// importSentence returns the error message for importing the unavailable package p. Set deployed to get advice for code
// that is deployed to a cluster.
func importSentence(p string, deployed bool) string {
	message := fmt.Sprintf("package %q cannot be imported here", p)
	first, _, _ := strings.Cut(p, "/")
	orNative := ""
	if deployed {
		orNative = "; or deploy with --native, which compiles the module and allows any import"
	}
	if s := importAdviceFor(p, deployed); s != "" {
		if first == "net" || first == "database" || p == "os" || p == "crypto/tls" {
			s += orNative
		}
		return message + ": " + s
	}
	if like := similarPackage(p); like != "" {
		return message + "; did you mean " + like + "?"
	}
	own := "a program is a single package; put the code in the same directory"
	if deployed {
		own = "a module is a single package; put all of its files in one folder, give them the same package name, and pass " +
			"--source FOLDER"
	}
	switch {
	case strings.HasPrefix(p, ".") || strings.HasPrefix(p, "/"):
		return message + ": " + own
	case strings.Contains(first, "."):
		return message + ": only the DSL and standard library packages are available, and " + own + orNative
	case first != p && !isStandardRoot(first):
		return message + ": " + own + orNative
	}
	return message + "; the available packages are: " + strings.Join(shortPackages(), ", ")
}

// isStandardRoot guesses whether the first element of an import path, such as "encoding", belongs to the standard
// library. It looks for an available package whose path starts with that element.
func isStandardRoot(first string) bool {
	return slices.ContainsFunc(Packages(), func(p string) bool { return p == first || strings.HasPrefix(p, first+"/") })
}

// shortPackages returns the sorted import paths of the available packages. The DSL's paths are shortened, as in
// "rama/ops".
func shortPackages() []string {
	var names []string
	for _, p := range Packages() {
		if p == DSL || strings.HasPrefix(p, DSL+"/") {
			p = p[strings.LastIndex(DSL, "/")+1:]
		}
		names = append(names, p)
	}
	slices.Sort(names)
	return names
}

// similarPackage suggests a package for the unknown import path p, such as "math/rand" for "rand". It also corrects
// typos. It returns "" if it has no suggestion.
func similarPackage(p string) string {
	base := path.Base(p)
	if at := packagesNamed(base); len(at) > 0 && !strings.Contains(p, ".") {
		return at[0]
	}
	if strings.Contains(p, ".") {
		return ""
	}
	return nearest(p, Packages())
}

// exitFunc matches the functions that exit the process.
var exitFunc = regexp.MustCompile(`^(os|syscall)\.Exit$`)

// notImported returns an error message if name, such as fmt or Module, is undefined because of a missing import.
//
// Each missing import gets one message per file. After that, msg is "" and reported is true.
func (c *checker) notImported(name string, pos token.Pos) (msg string, reported bool) {
	line, why := "", ""
	if member := c.memberOf(name, pos); member != "" {
		if exitFunc.MatchString(name + "." + member) {
			return name + "." + member + " is not available because it would terminate the whole process; " +
				map[bool]string{false: "return an error from Main", true: exitAdvice}[c.opts.Deployed], false
		}
		path := packageNamed(name, member)
		if path == "" {
			return "", false
		}
		line, why = fmt.Sprintf("import %q", path), "package "+name+" is not imported"
	} else if exports(DSL, name) && c.session != nil && c.session.qualifyDSL {
		return "write rama." + name + ", because your files declare a name that the DSL also has", false
	} else if exports(DSL, name) && !c.importedAt(pos, DSL) {
		line, why = fmt.Sprintf("import . %q", DSL), name+" is declared by the DSL, which is not imported"
	} else if exports(DSL, name) && c.forgotDotImport(pos) {
		return "", true // the missing dot is already reported at the import
	} else {
		return "", false
	}
	key := c.fset.Position(pos).Filename + " " + line
	if reported = c.lacks[key]; reported {
		return "", true
	}
	if c.lacks == nil {
		c.lacks = map[string]bool{}
	}
	c.lacks[key] = true
	return why + "; add " + line, false
}

// forgotDotImport reports whether the file at pos imports the DSL without a dot and never uses that import. The author
// of such a file probably meant to write a dot import.
func (c *checker) forgotDotImport(pos token.Pos) bool {
	file := c.fset.Position(pos).Filename
	return slices.ContainsFunc(c.raw, func(e types.Error) bool {
		return c.fset.Position(e.Pos).Filename == file && e.Msg == fmt.Sprintf("%q imported and not used", DSL)
	})
}

// memberOf returns the identifier after name and a dot, such as "Println" in fmt.Println, or "" if there is none. pos
// is the position of name.
func (c *checker) memberOf(name string, pos token.Pos) (member string) {
	for _, n := range c.around(pos) {
		if s, ok := n.(*ast.SelectorExpr); ok && s.X.Pos() == pos {
			if id, ok := s.X.(*ast.Ident); ok && id.Name == name {
				member = s.Sel.Name
			}
		}
	}
	return member
}

// importedAt reports whether the file that contains pos imports the given package.
func (c *checker) importedAt(pos token.Pos, path string) bool {
	for _, f := range c.parsed {
		if f.FileStart <= pos && pos <= f.FileEnd {
			return slices.ContainsFunc(f.Imports, func(s *ast.ImportSpec) bool { return s.Path.Value == `"`+path+`"` })
		}
	}
	return false
}

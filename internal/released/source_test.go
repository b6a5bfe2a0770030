package released

import (
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"
)

// loadSource type-checks the command and the public packages together, because they share most of their dependencies.
var loadSource = sync.OnceValues(func() ([]*packages.Package, error) {
	config := &packages.Config{Mode: packages.LoadAllSyntax}
	return packages.Load(config, module+"cmd/ramaworkshop", module+"rama/...", module+"exercises/grade")
})

// sources returns the command and the public packages, by their paths in the module.
func sources(t *testing.T) map[string]*packages.Package {
	t.Helper()
	loaded, err := loadSource()
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatal("cannot load the command and the public packages:", err)
	}
	byPath := map[string]*packages.Package{}
	for _, p := range loaded {
		if !strings.Contains(p.PkgPath, "/internal") {
			byPath[strings.TrimPrefix(p.PkgPath, module)] = p
		}
	}
	return byPath
}

// publicPackages is like sources, but omits the command.
func publicPackages(t *testing.T) map[string]*packages.Package {
	t.Helper()
	public := sources(t)
	delete(public, "cmd/ramaworkshop")
	return public
}

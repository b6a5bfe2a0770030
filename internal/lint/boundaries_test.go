package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const raftLibrary = "github.com/hashicorp/raft"

// forbiddenImports lists imports that are not allowed, even indirectly. Each path includes its subpackages.
var forbiddenImports = []struct{ from, to, why string }{
	{"engine", module + "cluster", "the engine must run without a cluster"},
	{"engine/task", module + "engine/sched", "the state machine must not depend on a scheduler"},
	{"workshop", "charm.land", "grading and the folder have no user interface"},
	{"cluster/meta", module + "storage", "the metadata consists of plain values"},
	{"cluster/node", module + "lessons", "the text of the course must not affect a server"},
	{"rama", raftLibrary, "programs that use the DSL must not link Raft"},
	{"cluster/api", raftLibrary, "clients must not link Raft"},
	{"cluster/client", raftLibrary, "clients must not link Raft"},
}

// tuiLayers lists the packages of the terminal UI from the bottom up. A package must not import a package that comes
// later in the list.
var tuiLayers = []string{
	"tui/internal/tuitest/fakeclass", "tui/internal/tuitest/fakecluster",
	"tui/internal/tuitest", "tui/internal/scope", "tui/internal/environ", "tui/internal/draw", "tui/internal/markdown",
	"tui/internal/course", "tui/internal/valueview", "tui/internal/stepper", "tui/internal/inspector",
	"tui/internal/runview", "tui/internal/prompt", "tui/internal/app", "tui/internal/pane",
	"tui/internal/costview", "tui/internal/verdictview", "tui/internal/tour", "tui/internal/subject",
	"tui/internal/clusterview", "tui/internal/classview", "tui/internal/ending", "tui/internal/plain", "tui",
}

// importGraph maps each package's directory to the imports of its non-test files.
func importGraph(t *testing.T) map[string][]string {
	graph := map[string][]string{}
	for _, file := range goFiles(t) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, file), nil, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		pkg := filepath.ToSlash(filepath.Dir(file))
		for _, im := range f.Imports {
			graph[pkg] = append(graph[pkg], strings.Trim(im.Path.Value, `"`))
		}
	}
	return graph
}

// importChain returns a chain of imports that leads from pkg to the target package or one of its subpackages. It
// returns nil if there is none.
func importChain(graph map[string][]string, pkg, target string, visited map[string]bool) []string {
	if visited[pkg] {
		return nil
	}
	visited[pkg] = true
	for _, path := range graph[pkg] {
		if below(path, target) {
			return []string{pkg, path}
		}
		if chain := importChain(graph, strings.TrimPrefix(path, module), target, visited); chain != nil {
			return append([]string{pkg}, chain...)
		}
	}
	return nil
}

func TestForbiddenImports(t *testing.T) {
	t.Parallel()
	graph := importGraph(t)
	for _, rule := range forbiddenImports {
		if graph[rule.from] == nil {
			t.Errorf("a rule refers to package %s, which does not exist", rule.from)
		}
		for pkg := range graph {
			if !below(pkg, rule.from) {
				continue
			}
			if chain := importChain(graph, pkg, rule.to, map[string]bool{}); chain != nil {
				t.Errorf("%s: %s", strings.Join(chain, " imports "), rule.why)
			}
		}
	}
	for pkg, imports := range graph {
		if pkg != "cluster/conductor" && slices.Contains(imports, raftLibrary) {
			t.Errorf("%s imports %s: only cluster/conductor may", pkg, raftLibrary)
		}
	}
}

func TestTUILayers(t *testing.T) {
	for pkg, imports := range importGraph(t) {
		if !below(pkg, "tui") {
			continue
		}
		layer := slices.Index(tuiLayers, pkg)
		if layer < 0 {
			t.Errorf("package %s is not in tuiLayers", pkg)
		}
		for _, path := range imports {
			if own := strings.TrimPrefix(path, module); slices.Index(tuiLayers, own) > layer {
				t.Errorf("%s imports %s, which is in a higher layer", pkg, own)
			}
		}
	}
}

// impureFuncs lists the functions that read the machine's clock or a global source of randomness.
var impureFuncs = strings.Fields(`time.Now time.Since time.Until time.Sleep time.After time.AfterFunc time.Tick
	time.NewTimer time.NewTicker context.WithTimeout context.WithTimeoutCause context.WithDeadline
	context.WithDeadlineCause uuid.New uuid.NewString uuid.NewRandom uuid.NewV7`)

// findImpure returns the constructs in a file that a pure state machine must not use: go statements, clocks and global
// randomness. Unless mayWrite is true, it also returns uses of Apply, which writes to the store.
func findImpure(f *ast.File, mayWrite bool) (found []ast.Node) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			found = append(found, n)
		case *ast.SelectorExpr:
			name := types.ExprString(n)
			globalRand := types.ExprString(n.X) == "rand" && !slices.Contains([]string{"Rand", "New", "NewPCG"}, n.Sel.Name)
			if globalRand || slices.Contains(impureFuncs, name) || n.Sel.Name == "Apply" && !mayWrite {
				found = append(found, n)
			}
		}
		return true
	})
	return found
}

func TestTaskIsAStateMachine(t *testing.T) {
	fset := token.NewFileSet()
	sample, err := parser.ParseFile(fset, "sample.go",
		"package p; func f() { go f(); time.Now(); rand.IntN(2); db.Apply(b); rand.New(s); _ = time.Second }", 0)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(findImpure(sample, false)); n != 4 {
		t.Errorf("found %d violations in the sample, want 4", n)
	}
	files, err := filepath.Glob(filepath.Join(root, "engine/task/*.go"))
	if err != nil || len(files) == 0 {
		t.Fatal("engine/task has no files:", err)
	}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(fset, file, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range findImpure(f, filepath.Base(file) == "spill.go") {
			t.Errorf("%s: engine/task must not start goroutines, read the clock, use global randomness or apply batches; "+
				"do that in engine/sched", fset.Position(n.Pos()))
		}
	}
}

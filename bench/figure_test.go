//go:build medium

package bench

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// userWaitFigures names the benchmarks that measure how long a user waits. Only these may have an absolute target
// (Figure.AtMost). All other targets are relative to a baseline.
var userWaitFigures = []string{
	"save-verdict", "save-all", "cost-report", "cold-check", "explore-todo", "first-paint", "redeploy", "review",
	"live", "live-cluster", "review-inputs", "backlog-stream", "backlog-microbatch", "backlog-query",
}

// TestEveryFigureHasABaseline checks that every benchmark result is compared with a baseline. Only userWaitFigures may
// have a fixed limit. Running the benchmarks takes many minutes, so the test reads their source code instead.
func TestEveryFigureHasABaseline(t *testing.T) {
	// seen collects the names of all figures. It starts with the computed names, which a scan of the source cannot
	// find.
	seen := []string{"cluster-1", "cluster-2", "tpcc", "tpcc-tcp", "tpcc-40"}
	for _, b := range growths {
		seen = append(seen, b.Name)
	}
	for at, fields := range figureLiterals(t) {
		name := ""
		if lit, ok := fields["Name"].(*ast.BasicLit); ok {
			name, _ = strconv.Unquote(lit.Value)
		}
		seen = append(seen, name)
		if fields["Peer"] == nil {
			t.Errorf("%s: figure %q has no baseline: set Peer", at, name)
		}
		if fields["AtMost"] != nil && !slices.Contains(userWaitFigures, name) {
			t.Errorf("%s: figure %q has an absolute bound: use RatioAtMost", at, name)
		}
	}
	for _, b := range slices.Concat(Benchmarks, LongBenchmarks) {
		if !slices.Contains(seen, b.Name) {
			t.Errorf("benchmark %s has no Figure literal with its name", b.Name)
		}
	}
}

// figureLiterals finds the package's non-empty Figure literals. It returns their field values, keyed first by the
// literal's source position and then by field name.
func figureLiterals(t *testing.T) map[string]map[string]ast.Expr {
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	files, all := token.NewFileSet(), map[string]map[string]ast.Expr{}
	for _, name := range slices.DeleteFunc(names, func(n string) bool { return strings.HasSuffix(n, "_test.go") }) {
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			lit, ok := n.(*ast.CompositeLit)
			if !ok || len(lit.Elts) == 0 {
				continue
			}
			if id, ok := lit.Type.(*ast.Ident); !ok || id.Name != "Figure" {
				continue
			}
			fields := map[string]ast.Expr{}
			for _, e := range lit.Elts {
				field := e.(*ast.KeyValueExpr)
				fields[field.Key.(*ast.Ident).Name] = field.Value
			}
			all[files.Position(lit.Pos()).String()] = fields
		}
	}
	return all
}

func TestTargets(t *testing.T) {
	for _, c := range []struct {
		figure Figure
		want   string
	}{
		{Figure{Value: 3, PeerValue: 2, AtLeast: 1.5, RatioAtMost: 1.5, AtMost: 3}, ""},
		{Figure{Value: 3, PeerValue: 2, AtLeast: 2}, "the ratio is below 2.00"},
		{Figure{Value: 3, PeerValue: 2, RatioAtMost: 1}, "the ratio is above 1.00"},
		{Figure{Value: 3, PeerValue: 2, Ratio: 0.9, RatioAtMost: 1}, ""},
		{Figure{Value: 3, RatioAtMost: 1}, "the baseline was not measured"},
		{Figure{Value: 3, Unit: "ms", AtMost: 2}, "the result is above 2 ms"},
		{Figure{Value: 3, PeerValue: 2, AtLeast: 2, Failed: "p99"}, "p99, the ratio is below 2.00"},
		{Figure{AtLeast: 2, Skipped: "no browser"}, ""},
	} {
		got, err := Benchmark{"test", func(context.Context) (Figure, error) { return c.figure, nil }}.Measure(t.Context())
		if err != nil || got.Failed != c.want {
			t.Errorf("%#v: got %q and error %v, want %q", c.figure, got.Failed, err, c.want)
		}
	}
}

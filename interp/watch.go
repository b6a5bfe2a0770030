package interp

import (
	"context"
	"go/ast"
	"go/token"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
)

// watchLimit bounds the two calls of Watch together.
const watchLimit = 10 * time.Second

// Watch implements history.Watch. It needs CheckOptions.FuncSources. What the call prints is discarded.
func (p *Program) Watch(call func() bool, format func(v any) string) (lines []history.Step, ok bool) {
	h := p.linked.Host
	defer func(stdout, stderr io.Writer) { h.Stdout, h.Stderr = stdout, stderr }(h.Stdout, h.Stderr)
	h.Stdout, h.Stderr = io.Discard, io.Discard
	ctx, cancel := timelimit.WithTimeout(context.Background(), watchLimit)
	defer cancel()
	counted := p.watcher.Watch(ctx, call, nil, format)
	if counted == nil {
		return nil, false
	}
	seen := p.watcher.Watch(ctx, call, counted, format)
	if !maps.EqualFunc(counted, seen, func(a, b *host.Sighting) bool { return a.Count == b.Count }) || seen == nil {
		return nil, false
	}
	probes := p.checked.unit.Probes
	arrivals := map[ast.Stmt]*host.Sighting{}
	for n, s := range seen {
		if !probes[n].HasValues {
			arrivals[probes[n].Stmt] = s
		}
	}
	indexOfLine := map[token.Position]int{}
	for _, n := range slices.SortedFunc(maps.Keys(seen), func(a, b int) int { return seen[a].First - seen[b].First }) {
		at := p.checked.fset.Position(probes[n].Stmt.Pos())
		line := token.Position{Filename: at.Filename, Line: at.Line}
		if _, known := indexOfLine[line]; !known {
			indexOfLine[line], lines = len(lines), append(lines, history.Step{At: at.String()})
		}
		step, text := &lines[indexOfLine[line]], describeProbe(probes[n], seen[n], arrivals)
		if step.Text != "" && text != "" {
			step.Text += "; "
		}
		step.Text += text
	}
	return lines, true
}

// describeProbe returns what a statement did the last time that it ran, or "".
func describeProbe(p lower.Probe, s *host.Sighting, arrivals map[ast.Stmt]*host.Sighting) string {
	values := slices.Clone(s.Values)
	for i := range min(len(p.Names), len(values)) {
		values[i] = p.Names[i] + " = " + values[i]
	}
	text := strings.Join(values, ", ")
	entered := func(body []ast.Stmt) host.Sighting {
		if len(body) == 0 || arrivals[body[0]] == nil {
			return host.Sighting{}
		}
		return *arrivals[body[0]]
	}
	tested := func(body []ast.Stmt) string {
		outcome := "false"
		if entered(body).Last > s.Last {
			outcome = "true"
		}
		switch {
		case !p.HasValues || len(body) == 0:
			return text
		case text == "" || len(s.Values) == 1 && s.Values[0] == outcome:
			return outcome
		}
		return outcome + ", with " + text
	}
	switch stmt := p.Stmt.(type) {
	case *ast.IfStmt:
		return tested(stmt.Body.List)
	case *ast.CaseClause:
		return tested(stmt.Body)
	case *ast.ForStmt:
		return plural.Count(entered(stmt.Body.List).Count, "iteration")
	case *ast.RangeStmt:
		return plural.Count(entered(stmt.Body.List).Count, "iteration")
	case *ast.ReturnStmt:
		if text != "" {
			return "returned " + text
		}
	}
	return text
}

package exercises

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// instrumentClient returns the edits of each file that only a brief needs. Among other things, they let the grader
// repeat the initialization of the package, which gives it the variables of a new web server.
func (in *instrumenter) instrumentClient(learner []File) [][]edit {
	edits := make([][]edit, len(in.files))
	for i, f := range in.files {
		edits[i] = in.watchStatements(f)
	}
	// The imports are empty, so there are errors. They hide only a dependency on the key of a literal such as M{k: 1}.
	info, config := &types.Info{}, types.Config{Importer: emptyImporter{}, Error: func(error) {}}
	pkg, _ := config.Check("main", in.fset, in.files, info)
	var shared []*types.Var
	for _, initializer := range info.InitOrder {
		if isSameOnAllServers(initializer) {
			shared = append(shared, initializer.Lhs...)
			continue
		}
		from, to := in.fset.Position(initializer.Rhs.Pos()), in.fset.Position(initializer.Rhs.End())
		i := slices.IndexFunc(learner, func(f File) bool { return f.Name == in.fset.File(initializer.Rhs.Pos()).Name() })
		var names []string
		for _, v := range initializer.Lhs {
			names = append(names, v.Name())
		}
		edits[i] = append(edits[i], edit{len(learner[i].Text), fmt.Sprintf("\nfunc %s() { %s = /*line %s*/%s }",
			in.newInitializer(), strings.Join(names, ", "), from, editedPart(learner[i].Text, edits[i], from, to))})
	}
	for _, name := range pkg.Scope().Names() {
		object := pkg.Scope().Lookup(name)
		arguments := fmt.Sprintf("%q, %q", in.fset.Position(object.Pos()), name)
		in.calls = append(in.calls, hooksVar+".Declaration("+arguments+")")
		if v, ok := object.(*types.Var); ok && !slices.Contains(shared, v) {
			in.calls = append(in.calls, fmt.Sprintf("%s.ServerVariable(%q, &%s)", hooksVar, name, name))
		}
	}
	for i, f := range in.files {
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == "init" && fn.Body != nil {
				text := fmt.Sprintf("{ %s() }; func %[1]s() ", in.newInitializer())
				edits[i] = append(edits[i], edit{in.fset.Position(fn.Body.Pos()).Offset, text})
			}
		}
	}
	return edits
}

// newInitializer registers the next step of the package's initialization, and returns the name for its function.
func (in *instrumenter) newInitializer() string {
	name := fmt.Sprint("initialize", len(in.calls), clashSuffix)
	in.calls = append(in.calls, hooksVar+".Initializer("+name+")")
	return name
}

// isSameOnAllServers reports whether an initializer creates no state: it is a function, a module, or an assertion such
// as "var _ I = T{}".
func isSameOnAllServers(initializer *types.Initializer) bool {
	switch value := initializer.Rhs.(type) {
	case *ast.FuncLit:
		return true
	case *ast.CallExpr:
		return lastName(value.Fun) == "Module"
	}
	return len(initializer.Lhs) == 1 && initializer.Lhs[0].Name() == "_"
}

// editedPart returns the text between two positions, with the edits that lie inside it.
func editedPart(text []byte, edits []edit, from, to token.Position) []byte {
	var inside []edit
	for _, e := range edits {
		if from.Offset < e.at && e.at < to.Offset {
			inside = append(inside, edit{e.at - from.Offset, e.text})
		}
	}
	return applyEdits(text[from.Offset:to.Offset], inside)
}

// watchStatements returns the edits that report goroutines and sleeps to the grader.
func (in *instrumenter) watchStatements(f *ast.File) (edits []edit) {
	add := func(at token.Pos, text string) { edits = append(edits, edit{in.fset.Position(at).Offset, text}) }
	watchList := func(statements []ast.Stmt) {
		for _, s := range statements {
			if startsGoroutine(s) {
				add(s.Pos(), fmt.Sprintf("%s.Goroutine(%q); ", hooksVar, in.fset.Position(s.Pos())))
			}
		}
	}
	var timeouts []ast.Node
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.BlockStmt:
			watchList(n.List)
		case *ast.CaseClause:
			watchList(n.Body)
		case *ast.CommClause:
			watchList(n.Body)
		case *ast.LabeledStmt:
			watchList([]ast.Stmt{n.Stmt})
		case *ast.SelectStmt:
			timeouts = append(timeouts, timeoutsOf(n)...)
		}
		if duration := sleepDuration(n); duration != nil && !slices.Contains(timeouts, n) {
			add(duration.Pos(), in.hookCallPrefix("Sleep", n))
			add(duration.End(), ")")
		}
	}
	return edits
}

// startsGoroutine reports whether s is a go statement, or a statement such as wg.Go(f) or time.AfterFunc(d, f).
func startsGoroutine(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.GoStmt:
		return true
	case *ast.ExprStmt:
		call, ok := s.X.(*ast.CallExpr)
		return ok && (lastName(call.Fun) == "Go" && len(call.Args) == 1 || lastName(call.Fun) == "AfterFunc")
	}
	return false
}

// timeoutsOf returns the timers that limit a select's wait for something else than a context. They are not sleeps.
func timeoutsOf(s *ast.SelectStmt) (timers []ast.Node) {
	onlySleeps := true
	for _, clause := range s.Body.List {
		comm := clause.(*ast.CommClause).Comm
		if comm == nil {
			onlySleeps = false
			continue
		}
		isSleep := false
		for n := range ast.Preorder(comm) {
			if sleepDuration(n) != nil {
				timers, isSleep = append(timers, n), true
			} else if call, ok := n.(*ast.CallExpr); ok && lastName(call.Fun) == "Done" {
				isSleep = true
			}
		}
		onlySleeps = onlySleeps && isSleep
	}
	if onlySleeps {
		return nil
	}
	return timers
}

// sleepDuration returns d if n is time.Sleep(d) or <-time.After(d), and otherwise nil.
func sleepDuration(n ast.Node) ast.Expr {
	name := "time.Sleep"
	if receive, ok := n.(*ast.UnaryExpr); ok && receive.Op == token.ARROW {
		n, name = receive.X, "time.After"
	}
	if call, ok := n.(*ast.CallExpr); ok && len(call.Args) == 1 && types.ExprString(call.Fun) == name {
		return call.Args[0]
	}
	return nil
}

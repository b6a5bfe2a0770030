package program

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// idNamer names the results of NewUUID after the variables to which a program assigns them.
type idNamer struct {
	where func() string
	mu    sync.Mutex
	// pending has a name for each call of NewUUID that a line has yet to make. It is "" if the call is not assigned.
	// Only the first execution of a line gets names.
	pending map[string][]string
	named   []grade.NamedID
}

// newIDNamer finds the assignments in files. where returns the position of the running statement.
func newIDNamer(files []exercises.File, where func() string) *idNamer {
	n := &idNamer{where: where, pending: map[string][]string{}}
	for _, file := range files {
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, filepath.Base(file.Name), file.Text, parser.SkipObjectResolution)
		if err != nil {
			continue // the program will not run either
		}
		note := func(statement ast.Node, variable string, assigned ast.Expr) {
			at := fset.Position(statement.Pos())
			line := fmt.Sprint(at.Filename, ":", at.Line)
			for node := range ast.Preorder(assigned) {
				call, ok := node.(*ast.CallExpr)
				switch {
				case !ok || strings.TrimPrefix(types.ExprString(call.Fun), "rama.") != "NewUUID":
				case node == assigned && variable != "_" && token.IsIdentifier(variable):
					n.pending[line] = append(n.pending[line], variable)
				default:
					n.pending[line] = append(n.pending[line], "")
				}
			}
		}
		for node := range ast.Preorder(f) {
			switch s := node.(type) {
			case *ast.AssignStmt:
				for i, assigned := range s.Rhs[:min(len(s.Lhs), len(s.Rhs))] {
					note(s, types.ExprString(s.Lhs[i]), assigned)
				}
			case *ast.ValueSpec:
				for i, assigned := range s.Values[:min(len(s.Names), len(s.Values))] {
					note(s, s.Names[i].Name, assigned)
				}
			}
		}
	}
	return n
}

// made is for runenv.Settings.MadeUUID.
func (n *idNamer) made(id [16]byte) {
	line := string(dataflow.Pos(filepath.Base(n.where())).WithoutColumn())
	n.mu.Lock()
	defer n.mu.Unlock()
	names := n.pending[line]
	if len(names) == 0 {
		return
	}
	n.pending[line] = names[1:]
	if names[0] == "" {
		return
	}
	name := idnames.Unique(names[0], func(name string) bool {
		_, isCommand := syntax.Parse(name) // the prompt could not use such a name
		return isCommand || slices.ContainsFunc(n.named, func(other grade.NamedID) bool { return other.Name == name })
	})
	n.named = append(n.named, grade.NamedID{ID: uuid.UUID(id).String(), Name: name})
}

func (n *idNamer) names() []grade.NamedID {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.named
}

package released

import (
	"cmp"
	"go/ast"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestJSONFields checks that each command still prints the JSON fields of the latest release. It reads the types from
// the source, because many fields are printed only during a failure.
func TestJSONFields(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	command := sources(t)["cmd/ramaworkshop"]
	s := commandSource{command.TypesInfo, map[types.Object]*ast.FuncDecl{}, map[string]bool{}}
	for _, file := range command.Syntax {
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok {
				s.funcs[s.Defs[f.Name]] = f
			}
		}
	}
	for _, f := range s.funcs {
		if name := commandOf(f); name != "" {
			s.addOutputs(name+" ", f, map[*ast.FuncDecl]bool{})
		}
	}
	CheckListing(t, "json.txt", 500, slices.Sorted(maps.Keys(s.fields)))
}

// commandSource finds the JSON fields in the source of the command. A field is a line such as "nodes [].name string".
type commandSource struct {
	*types.Info
	funcs  map[types.Object]*ast.FuncDecl
	fields map[string]bool
}

// commandOf returns the name of the first command that f defines, or "".
func commandOf(f *ast.FuncDecl) string {
	for n := range ast.Preorder(f) {
		if pair, ok := n.(*ast.KeyValueExpr); ok && types.ExprString(pair.Key) == "Use" {
			if use, ok := pair.Value.(*ast.BasicLit); ok {
				return strings.Fields(strings.Trim(use.Value, "\"`"))[0]
			}
			return f.Name.Name
		}
	}
	return ""
}

// addOutputs adds the values that f, or a function that it refers to, passes to printJSON, to a generic wrapper such as
// moduleCommand, or to a failure.
func (s commandSource) addOutputs(command string, f *ast.FuncDecl, seen map[*ast.FuncDecl]bool) {
	seen[f] = true
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.Ident:
			if callee := s.funcs[s.Uses[n]]; callee != nil {
				if args := s.Instances[n].TypeArgs; args.Len() > 0 && strings.HasSuffix(n.Name, "Command") {
					s.addType(command, args.At(0), nil)
				}
				if !seen[callee] && commandOf(callee) == "" {
					s.addOutputs(command, callee, seen)
				}
			}
		case *ast.CallExpr:
			if types.ExprString(n.Fun) == "printJSON" {
				s.addValue(command, n.Args[1])
			} else if types.ExprString(n.Fun) == "moduleCommand" {
				s.addResults(command, n.Args[3])
			}
		case *ast.CompositeLit:
			if id, ok := n.Type.(*ast.Ident); ok && id.Name == "failure" && len(n.Elts) == 3 {
				s.addValue(command, n.Elts[2])
			}
		}
	}
}

// addResults adds the values that a function literal returns. They are more specific than a result type of any or map.
func (s commandSource) addResults(command string, f ast.Expr) {
	ast.Inspect(f, func(n ast.Node) bool {
		if r, ok := n.(*ast.ReturnStmt); ok && len(r.Results) > 0 && !s.Types[r.Results[0]].IsNil() {
			s.addValue(command, r.Results[0])
		}
		_, isFunc := n.(*ast.FuncLit)
		return !isFunc || n == f
	})
}

func (s commandSource) addValue(path string, e ast.Expr) {
	if pair, ok := e.(*ast.KeyValueExpr); ok {
		e = pair.Value
	}
	literal, isLiteral := e.(*ast.CompositeLit)
	if _, isMap := s.TypeOf(e).(*types.Map); !isMap || !isLiteral {
		s.addType(path, s.TypeOf(e), nil)
		return
	}
	for _, pair := range literal.Elts {
		s.addValue(path+"."+strings.Trim(types.ExprString(pair.(*ast.KeyValueExpr).Key), `"`), pair)
	}
}

func (s commandSource) addType(path string, t types.Type, enclosing []types.Type) {
	if _, generic := t.(*types.TypeParam); generic || slices.Contains(enclosing, t) {
		return
	}
	enclosing = append(enclosing, t)
	methods := types.NewMethodSet(t)
	if methods.Lookup(nil, "MarshalText") != nil {
		t = types.Typ[types.String]
	} else if m := methods.Lookup(nil, "MarshalJSON"); m != nil && s.funcs[m.Obj()] != nil {
		for n := range ast.Preorder(s.funcs[m.Obj()]) {
			if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "json.Marshal" {
				s.addValue(path, call.Args[0])
			}
		}
		return
	}
	switch t := t.Underlying().(type) {
	case *types.Tuple:
		s.addType(path, t.At(0).Type(), enclosing)
	case *types.Pointer:
		s.addType(path, t.Elem(), enclosing)
	case *types.Map:
		s.addType(path+".*", t.Elem(), enclosing)
	case interface{ Elem() types.Type }: // a slice or an array
		s.addType(path+"[]", t.Elem(), enclosing)
	case *types.Struct:
		for i := range t.NumFields() {
			name, _, _ := strings.Cut(reflect.StructTag(t.Tag(i)).Get("json"), ",")
			if f := t.Field(i); f.Embedded() && name == "" {
				s.addType(path, f.Type(), enclosing)
			} else if f.Exported() && name != "-" {
				s.addType(path+"."+cmp.Or(name, f.Name()), f.Type(), enclosing)
			}
		}
	case *types.Basic:
		s.fields[path+" "+strings.TrimRight(strings.TrimPrefix(t.Name(), "u"), "0123456789")] = true
	default:
		s.fields[path+" any"] = true
	}
}

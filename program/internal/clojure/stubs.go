package clojure

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// A stub stands for a Go function that the user has to write in Clojure.
type stub struct {
	sym    string
	source interp.FuncSource
}

// placeholder returns a Clojure symbol to represent the Go function fn, such as go-parse for parse. If fn's name is not
// found in the source, the given name is used.
func (t *translator) placeholder(fn any, name string) *form {
	if name == "helpers.(*Scheduler).checkSchedulable" {
		return fromPrelude("check-schedulable")
	}
	src, ok := t.sourceOf(fn)
	about := "Go function at " + src.At + ":\n\n" + src.Text
	if !ok {
		src, about = interp.FuncSource{Text: name}, "Go function whose source is not in this program."
	}
	name = cmp.Or(src.Name, name[strings.LastIndexByte(name, '.')+1:], "fn")
	return t.define(src, "go-"+name, func(sym *form) {
		f := t.recordBuilder(sym, reflect.ValueOf(fn), src)
		if f == nil {
			t.stubs = append(t.stubs, stub{sym.text, src})
			throw := list(atom("throw"), list(atom("ex-info"), str(sym.text+" is not written yet"), hashMap()))
			f = block(forms(atom("defn"), sym, vector(atom("&"), atom("args"))), throw)
			f.with(todo, "the Go function "+name+", from "+cmp.Or(src.At, "another package"))
			if !returnsOneValue(reflect.TypeOf(fn)) {
				f.withNote(noteEmits)
			}
			if src.Captured != "" {
				f.withNote(fmt.Sprintf(noteCaptured, src.Captured))
			}
		}
		t.placeholders = append(append(t.placeholders, section(comment(about))...), t.render(f)...)
	})
}

// returnsOneValue reports whether a Go function has neither several results nor a parameter through which it emits.
func returnsOneValue(fn reflect.Type) bool {
	results := fn.NumOut()
	if results > 0 && fn.Out(results-1) == reflect.TypeFor[error]() {
		results--
	}
	emits := results == 0 && fn.NumIn() > 0 && fn.In(0).Kind() == reflect.Func
	return results <= 1 && !emits
}

// recordBuilder translates a function that only puts its parameters into a struct, such as
//
//	func newItem(id int, name string) Item { return Item{ID: id, Name: name} }
//
// For any other function, it returns nil.
func (t *translator) recordBuilder(sym *form, fn reflect.Value, src interp.FuncSource) *form {
	params, literal := returnedLiteral(src.Text)
	typ := fn.Type()
	if literal == nil || typ.NumIn() != len(params) || typ.Out(0).Kind() != reflect.Struct {
		return nil
	}
	v, _ := value.From(reflect.Zero(typ.Out(0)).Interface())
	zero, ok := v.(*value.Record)
	if !ok || len(value.TypeOf(zero).Fields) != typ.Out(0).NumField() {
		return nil
	}
	signature := vector()
	for i := range params {
		// Other parameters are converted on the way in: a Long to a float64, or a Set to a slice.
		switch v, _ := value.From(reflect.Zero(typ.In(i)).Interface()); value.KindOf(v) {
		case value.KindBool, value.KindLong, value.KindString, value.KindUUID:
			signature.add(atom(fmt.Sprint("v", i+1)))
		default:
			return nil
		}
	}
	body := t.constant(zero, t.place())
	for i, e := range literal.Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			field, _ := typ.Out(0).FieldByName(fmt.Sprint(pair.Key))
			i, e = field.Index[0], pair.Value
		}
		id, ok := e.(*ast.Ident)
		if !ok || !slices.Contains(params, id.Name) {
			return nil
		}
		body.kids[1+i] = signature.kids[slices.Index(params, id.Name)]
	}
	return block(forms(atom("defn"), sym, signature), body)
}

// returnedLiteral parses the declaration of a function whose only statement returns a composite literal.
func returnedLiteral(source string) (params []string, literal *ast.CompositeLit) {
	file, err := parser.ParseFile(gotoken.NewFileSet(), "", "package p\n"+source, parser.SkipObjectResolution)
	if err != nil || len(file.Decls) != 1 {
		return nil, nil
	}
	decl, ok := file.Decls[0].(*ast.FuncDecl)
	if !ok || decl.Recv != nil || len(decl.Body.List) != 1 {
		return nil, nil
	}
	if r, ok := decl.Body.List[0].(*ast.ReturnStmt); ok && len(r.Results) == 1 {
		literal, _ = r.Results[0].(*ast.CompositeLit)
	}
	for _, field := range decl.Type.Params.List {
		for _, name := range field.Names {
			params = append(params, name.Name)
		}
	}
	return params, literal
}

// stubTest returns a test of a stub with the calls that were recorded, or nil if there are none.
func (t *translator) stubTest(s stub, examples []Example) *form {
	if len(examples) == 0 {
		return nil
	}
	test := block(forms(atom("deftest"), atom(s.sym+"-test")))
	signature := t.sharedShape(s.source)
	for _, e := range examples {
		call := list(t.qualified(s.sym)).add(t.constants(e.Args, signature.inputs())...)
		test.add(list(atom("is"), list(atom("matches?"), t.constant(e.Result, signature.outputs("").nth(0)), call)))
	}
	return test
}

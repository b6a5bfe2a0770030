// Package fast compiles a program's functions to Go closures. Calling a compiled function needs no interpreter frame.
// Compiled arithmetic, comparisons and type assertions need neither reflection nor allocation. Unsupported functions
// run in the interpreter, yaegi.
//
// The input is the code that package lower generates, not the user's source. This lowered code makes the order of
// evaluation explicit. It also contains the statements that record the current source position, check for interrupts
// and raise Go's run-time errors. A function therefore behaves the same here as in the interpreter.
//
// In lowered code, all variables have distinct names. A variable whose address is taken is allocated with the built-in
// function new.
//
// A function is unsupported if it uses channels, complex arithmetic or defer. So is a function that refers to an
// unsupported function, or that calls itself by name, directly or indirectly. Excluding recursion ensures that the
// stack overflows at the same depth as in the interpreter.
package fast

import (
	"go/ast"
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
)

// Program provides the symbols and run-time hooks that the compiled functions of a program use.
type Program struct {
	// Values holds the types, constants, variables and functions that the program can use. It is keyed by their names
	// in the generated code.
	Values map[string]reflect.Value
	Host   *host.Host
	// Unwind is called with the name of each function that a panic unwinds, innermost first.
	Unwind func(name string)
}

// Extract compiles as many of the file's functions as it can, and returns them by name. It removes their declarations
// from the file, leaving the unsupported functions in place.
func Extract(file *ast.File, p Program) map[string]reflect.Value {
	u := &unit{Program: p, decls: map[string]*ast.FuncDecl{}, compiled: map[string]*function{}}
	for _, d := range file.Decls {
		if d, ok := d.(*ast.FuncDecl); ok {
			u.decls[d.Name.Name] = d
		}
	}
	out := map[string]reflect.Value{}
	file.Decls = slices.DeleteFunc(file.Decls, func(d ast.Decl) bool {
		fd, ok := d.(*ast.FuncDecl)
		if !ok || u.function(fd) == nil {
			return false
		}
		out[fd.Name.Name] = u.function(fd).value
		return true
	})
	return out
}

// unit holds the state of the compilation of a program.
type unit struct {
	Program
	decls    map[string]*ast.FuncDecl
	compiled map[string]*function // nil for a function that is unsupported or still being compiled
}

// unsupported is the panic that abandons the compilation of a function.
type unsupported struct{}

// require abandons the compilation of the current function unless ok is true.
func require(ok bool) {
	if !ok {
		panic(unsupported{})
	}
}

// requireType returns x.(T). If x has another type, the compilation of the current function is abandoned.
func requireType[T any](x any) T {
	t, ok := x.(T)
	require(ok)
	return t
}

// function returns the compiled form of a declaration, or nil if it is unsupported.
func (u *unit) function(d *ast.FuncDecl) *function {
	name := d.Name.Name
	if fn, seen := u.compiled[name]; seen {
		return fn
	}
	u.compiled[name] = nil
	defer func() {
		if r := recover(); r != nil && r != (unsupported{}) {
			panic(r)
		}
	}()
	c := &compiler{unit: u, fn: &function{name: name, unwind: u.Unwind},
		vars: map[string]expr{}, labels: map[string]*label{}, end: &label{}}
	c.declaration(d)
	u.compiled[name] = c.fn
	return c.fn
}

// compiler compiles one function.
type compiler struct {
	*unit
	fn     *function
	vars   map[string]expr
	labels map[string]*label
	loops  []loop
	end    *label
}

// maxValues is the maximum total number of parameters and results that reflect.FuncOf accepts.
const maxValues = 128

func (c *compiler) declaration(d *ast.FuncDecl) {
	in, out := c.types(d.Type.Params), c.types(d.Type.Results)
	require(len(in)+len(out) <= maxValues)
	fn, typ := c.fn, reflect.FuncOf(in, out, false)
	prologue, lit := splitMaker(d.Body.List)
	if lit == nil {
		c.body(typ, d.Type, d.Body.List)
		fn.value = closure{fn: fn}.funcValue()
		return
	}
	fn.isMaker = true
	_, fn.setCaptured = c.declareParams(typ, d.Type)
	c.stmts(prologue)
	c.body(out[0], lit.Type, lit.Body.List)
	fn.value = reflect.MakeFunc(typ, func(captured []reflect.Value) []reflect.Value {
		return []reflect.Value{closure{fn, slices.Clone(captured)}.funcValue()}
	})
}

// splitMaker takes apart the body of a maker: a generated function that receives the captured variables and
// returns a closure. The body has this form:
//
//	<prologue>
//	fn := <lit>
//	return fn
//
// If body does not belong to a maker, lit is nil.
func splitMaker(body []ast.Stmt) (prologue []ast.Stmt, lit *ast.FuncLit) {
	n := len(body) - 2
	if n < 0 {
		return nil, nil
	}
	if s, ok := body[n].(*ast.AssignStmt); ok {
		lit, _ = s.Rhs[0].(*ast.FuncLit)
	}
	return body[:n], lit
}

func (c *compiler) body(typ reflect.Type, header *ast.FuncType, body []ast.Stmt) {
	fn := c.fn
	fn.typ = typ
	fn.params, fn.setParams = c.declareParams(typ, header)
	for t := range typ.Outs() {
		result := c.variable(t)
		fn.results = append(fn.results, result)
		fn.getResults = append(fn.getResults, toReflectCopy(result))
	}
	c.stmts(body)
	c.bindLabel(c.end)
}

// declareParams creates a variable for each parameter of a function. When the function is called, the steps in
// setParams copy the arguments from frame.values into these variables.
func (c *compiler) declareParams(typ reflect.Type, header *ast.FuncType) (params []expr, setParams []step) {
	for i, field := range header.Params.List {
		require(len(field.Names) == 1)
		p := c.declare(field.Names[0], typ.In(i))
		params, setParams = append(params, p), append(setParams, p.set(loadCallValue(p.typ, i)))
	}
	return params, setParams
}

func (c *compiler) declare(id *ast.Ident, t reflect.Type) expr {
	_, shadows := c.vars[id.Name]
	require(!shadows)
	c.vars[id.Name] = c.variable(t)
	return c.vars[id.Name]
}

func (c *compiler) types(list *ast.FieldList) (out []reflect.Type) {
	if list != nil {
		for _, field := range list.List {
			out = append(out, c.typ(field.Type))
		}
	}
	return out
}

func (c *compiler) typ(e ast.Expr) reflect.Type {
	t := c.typeNamed(requireType[*ast.Ident](e).Name)
	require(t != nil)
	return t
}

// typeNamed returns the type with the given name, or nil if there is none. In c.Values, a type T is stored as
// (*T)(nil).
func (c *compiler) typeNamed(name string) reflect.Type {
	if v := c.Values[name]; v.Kind() == reflect.Pointer && v.IsNil() && !v.CanAddr() {
		return v.Type().Elem()
	}
	return predeclared[name]
}

var (
	boolType    = reflect.TypeFor[bool]()
	intType     = reflect.TypeFor[int]()
	int32Type   = reflect.TypeFor[int32]()
	int64Type   = reflect.TypeFor[int64]()
	uint8Type   = reflect.TypeFor[uint8]()
	float64Type = reflect.TypeFor[float64]()
	stringType  = reflect.TypeFor[string]()
	anyType     = reflect.TypeFor[any]()
	errorType   = reflect.TypeFor[error]()
)

var predeclared = map[string]reflect.Type{
	"bool": boolType, "string": stringType, "any": anyType, "error": errorType,
	"int": intType, "int8": reflect.TypeFor[int8](), "int16": reflect.TypeFor[int16](),
	"int32": int32Type, "int64": int64Type,
	"uint": reflect.TypeFor[uint](), "uint8": uint8Type, "uint16": reflect.TypeFor[uint16](),
	"uint32": reflect.TypeFor[uint32](), "uint64": reflect.TypeFor[uint64](), "uintptr": reflect.TypeFor[uintptr](),
	"float32": reflect.TypeFor[float32](), "float64": float64Type,
}

package cliargs

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// TypeRecords completes the struct literals in a Go expression, so that a record can be entered as it is shown. A
// stored record has no Go types, so Order{L{1, 2}, 5} may stand for Order{[]int{1, 2}, new(int(5))}. sources are the Go
// files that declare the types, and isID reports whether a variable holds a UUID. Valid Go keeps its meaning.
func TypeRecords(text string, sources []string, isID func(name string) bool) string {
	e, err := parser.ParseExpr(text)
	if _, isLiteral := e.(*ast.CompositeLit); err != nil || !isLiteral {
		return text
	}
	t := newTyper(sources)
	t.text, t.isID = text, isID
	t.complete(e, nil)
	return t.out.String() + text[t.copied:]
}

// Field is a stored field of a struct. Type is the underlying type, as far as the sources declare it.
type Field struct{ Name, Type string }

// Fields returns the stored fields of a struct type, or nil if the Go files in sources do not declare it.
func Fields(typeName string, sources []string) (fields []Field) {
	t := newTyper(sources)
	s, ok := t.underlying(ast.NewIdent(typeName)).(*ast.StructType)
	if !ok {
		return nil
	}
	for _, f := range s.Fields.List {
		for _, name := range storedNames(f) {
			fields = append(fields, Field{name, typeText(t.underlying(f.Type))})
		}
	}
	return fields
}

// A typer copies an expression from left to right, and adds what the types of its parts require.
type typer struct {
	text     string
	isID     func(name string) bool
	declared map[string]*ast.TypeSpec // nil for a variable, constant or function
	out      strings.Builder
	copied   int
}

func newTyper(sources []string) *typer {
	t := &typer{declared: map[string]*ast.TypeSpec{}}
	for _, source := range sources {
		file, _ := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution) // a part is enough
		ast.Inspect(file, t.declare)
	}
	return t
}

func (t *typer) declare(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.TypeSpec:
		t.declared[n.Name.Name] = n
	case *ast.ValueSpec:
		for _, name := range n.Names {
			t.declared[name.Name] = nil
		}
	case *ast.FuncDecl:
		if n.Recv == nil {
			t.declared[n.Name.Name] = nil
		}
	case *ast.File, *ast.GenDecl:
		return true
	}
	return false
}

// declares reports whether the sources declare a name at package level.
func (t *typer) declares(name string) bool {
	_, found := t.declared[name]
	return found
}

func (t *typer) replace(from, to token.Pos, text string) {
	t.out.WriteString(t.text[t.copied:from-1] + text)
	t.copied = int(to - 1)
}

func (t *typer) insert(at token.Pos, text string) { t.replace(at, at, text) }

// nonFinite has the numerators that give the floats for which Go has no constants.
var nonFinite = map[string]string{"NaN": "0", "+Inf": "1", "-Inf": "-1"}

// complete adapts e to a place of type want, which is nil if it is unknown.
func (t *typer) complete(e, want ast.Expr) {
	code := t.text[e.Pos()-1 : e.End()-1]
	_, isDeclared := t.declared[strings.TrimLeft(code, "+-")]
	under := t.underlying(want)
	pointer, isPointer := under.(*ast.StarExpr)
	array, isArray := under.(*ast.ArrayType)
	literal, isLiteral := e.(*ast.CompositeLit)
	switch {
	case isPointer && (isLiteral || scalar.MatchString(code) || t.isID(code)):
		t.insert(e.Pos(), "new(("+typeText(pointer.X)+")(")
		t.complete(e, pointer.X)
		t.insert(e.End(), "))")
	case isArray && array.Len != nil && strings.HasPrefix(code, "[]byte("):
		t.replace(e.Pos(), e.End(), typeText(want)+"("+code+")")
	case nonFinite[code] != "" && !isDeclared:
		float := "float64"
		if under != nil && strings.HasPrefix(typeText(under), "float") {
			float = typeText(want)
		}
		t.replace(e.Pos(), e.End(), fmt.Sprintf("func(zero %s) %[1]s { return %s / zero }(0)", float, nonFinite[code]))
	case isLiteral && literal.Type != nil:
		if fields, ok := t.underlying(literal.Type).(*ast.StructType); ok {
			t.record(literal, fields)
		} else {
			t.collection(literal, want)
		}
	case isLiteral: // a struct type without a name is not shown
		if fields, ok := under.(*ast.StructType); ok {
			t.insert(e.Pos(), typeText(want))
			t.record(literal, fields)
		}
	}
}

// scalar matches the start of a shown value without elements, other than nil and a UUID.
var scalar = regexp.MustCompile(`^(["\d+-]|\[\]byte\(|(true|false|NaN)$)`)

// collection gives a literal of L or M the type of its place, and completes its elements, or those of a Set.
func (t *typer) collection(literal *ast.CompositeLit, want ast.Expr) {
	name := typeText(literal.Type)
	if !slices.Contains([]string{"L", "M", "Set"}, name) || t.declared[name] != nil {
		return
	}
	var key, element ast.Expr
	switch under := t.underlying(want).(type) {
	case *ast.ArrayType:
		if name == "L" {
			element = under.Elt
		}
	case *ast.MapType:
		if name == "M" {
			key, element = under.Key, under.Value
		}
	}
	if element != nil {
		t.replace(literal.Type.Pos(), literal.Type.End(), typeText(want))
	}
	for _, e := range literal.Elts {
		if entry, ok := e.(*ast.KeyValueExpr); ok {
			t.complete(entry.Key, key)
			t.complete(entry.Value, element)
		} else {
			t.complete(e, element)
		}
	}
}

// record completes a literal that lists the stored fields of a struct. It adds their names if the struct has others.
func (t *typer) record(literal *ast.CompositeLit, s *ast.StructType) {
	var names []string
	var fieldTypes []ast.Expr
	for _, f := range s.Fields.List {
		for _, name := range storedNames(f) {
			names, fieldTypes = append(names, name), append(fieldTypes, f.Type)
		}
	}
	for i, e := range literal.Elts {
		if _, isNamed := e.(*ast.KeyValueExpr); isNamed || len(literal.Elts) != len(names) {
			return
		}
		if len(names) < s.Fields.NumFields() {
			t.insert(e.Pos(), names[i]+": ")
		}
		t.complete(e, fieldTypes[i])
	}
}

// storedNames returns the names in a field declaration that become fields of a record.
func storedNames(f *ast.Field) (names []string) {
	if f.Tag != nil {
		tag, _ := strconv.Unquote(f.Tag.Value) // the parser has checked the literal
		if reflect.StructTag(tag).Get("rama") == "-" {
			return nil
		}
	}
	for _, name := range f.Names {
		names = append(names, name.Name)
	}
	if names == nil { // an embedded field has the name of its type
		name, _, _ := strings.Cut(types.ExprString(f.Type), "[")
		names = []string{name[strings.LastIndexAny(name, "*.")+1:]}
	}
	return lists.Filter(names, token.IsExported)
}

// underlying follows the declarations of a named type. It returns other types as they are.
func (t *typer) underlying(typ ast.Expr) ast.Expr {
	for range len(t.declared) { // invalid declarations may form a cycle
		name, args := typ, []ast.Expr(nil)
		switch generic := typ.(type) {
		case *ast.IndexExpr:
			name, args = generic.X, []ast.Expr{generic.Index}
		case *ast.IndexListExpr:
			name, args = generic.X, generic.Indices
		}
		spec := t.declared[types.ExprString(name)]
		if spec == nil || spec.TypeParams.NumFields() != len(args) {
			break
		}
		typ = instantiate(spec, args)
	}
	return typ
}

var identifier = regexp.MustCompile(`[\pL_][\pL\d_]*`)

// instantiate returns a declared type with arguments in place of its parameters, or nil if that is invalid.
func instantiate(spec *ast.TypeSpec, args []ast.Expr) ast.Expr {
	if len(args) == 0 {
		return spec.Type
	}
	bound := map[string]string{}
	for _, params := range spec.TypeParams.List {
		for _, name := range params.Names {
			bound[name.Name], args = typeText(args[0]), args[1:]
		}
	}
	typ, err := parser.ParseExpr(identifier.ReplaceAllStringFunc(typeText(spec.Type), func(name string) string {
		return cmp.Or(bound[name], name)
	}))
	if err != nil {
		return nil
	}
	return typ
}

var dslNames = strings.NewReplacer("uuid.UUID", "UUIDValue", "rama.", "")

// typeText prints a type for code that imports the DSL with a dot. Unlike types.ExprString, it keeps tags.
func typeText(typ ast.Expr) string {
	var text strings.Builder
	_ = format.Node(&text, token.NewFileSet(), typ) // a failure makes the text invalid
	return dslNames.Replace(text.String())
}

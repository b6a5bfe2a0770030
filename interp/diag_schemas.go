package interp

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"strings"
)

// schemaFor helps a user who passed e where a schema is expected. For example, e may be a Go type, a sample value or a
// name in quotes. It returns the schema that the user probably meant, or "" if it cannot tell.
func (c *checker) schemaFor(e ast.Expr) string {
	tv := c.info.Types[e]
	if tv.Value != nil && tv.Value.Kind() == constant.String {
		if name := c.quotedDSLName(e); name != "" {
			return name
		}
		name := constant.StringVal(tv.Value)
		if like := usualIn(DSL, name); like != "" {
			return like
		}
		if o := types.Universe.Lookup(name); o != nil {
			return schemaForType(o.Type())
		}
		return ""
	}
	if lit, ok := e.(*ast.CompositeLit); ok && tv.Type != nil {
		if _, ok := tv.Type.Underlying().(*types.Map); ok {
			if fields := c.schemaFields(lit); fields != nil {
				return "FixedKeys{" + strings.Join(fields, ", ") + "}"
			}
		}
	}
	if t := tv.Type; t != nil && !types.IsInterface(t) || tv.IsType() {
		return schemaForType(t)
	}
	return ""
}

// explainCalledClass explains a call of a class, such as Map(String, Long).
func (c *checker) explainCalledClass(call *ast.CallExpr, class string) string {
	if !exports(DSL, class+"Schema") {
		return class + " is a schema, not a function; write it without arguments"
	}
	return fmt.Sprintf("%s is the schema of any %[1]s, and takes no arguments; write %s", class,
		strings.Replace(c.text(call), class+"(", class+"Schema(", 1))
}

// schemaFields returns the entries of a map literal if all of its values are schemas, and nil otherwise.
func (c *checker) schemaFields(lit *ast.CompositeLit) (fields []string) {
	for _, el := range lit.Elts {
		if kv, ok := el.(*ast.KeyValueExpr); !ok || !isDSL(c.info.TypeOf(kv.Value), "") {
			return nil
		}
		fields = append(fields, c.text(el))
	}
	return fields
}

// schemaForType returns the source code of the schema that fits a Go type. For example, it returns "Long" for int.
func schemaForType(t types.Type) string {
	if n, ok := types.Unalias(t).(*types.Named); ok {
		switch {
		case n.Obj().Name() == "UUID":
			return "UUID"
		case isStruct(t):
			return "ClassOf(" + n.Obj().Name() + "{})"
		}
	}
	switch u := t.Underlying().(type) {
	case *types.Basic:
		switch {
		case u.Info()&types.IsString != 0:
			return "String"
		case u.Info()&types.IsInteger != 0:
			return "Long"
		case u.Info()&types.IsFloat != 0:
			return "Double"
		case u.Info()&types.IsBoolean != 0:
			return "Bool"
		}
	case *types.Slice:
		if b, ok := u.Elem().(*types.Basic); ok && b.Kind() == types.Byte {
			return "Bytes"
		}
		return wrapSchema("ListSchema(", schemaForType(u.Elem()))
	case *types.Map:
		if s, ok := u.Elem().Underlying().(*types.Struct); ok && s.NumFields() == 0 {
			return wrapSchema("SetSchema(", schemaForType(u.Key()))
		}
		return wrapSchema("MapSchema("+schemaForType(u.Key())+", ", schemaForType(u.Elem()))
	case *types.Interface:
		return "Object"
	}
	return ""
}

func wrapSchema(open, schema string) string {
	if schema == "" || strings.Contains(open, "(, ") {
		return ""
	}
	return open + schema + ")"
}

func isStruct(t types.Type) bool {
	_, ok := t.Underlying().(*types.Struct)
	return ok
}

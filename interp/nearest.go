package interp

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// undefined tells of a name that is not declared, and of what may have been meant. It is empty where the same was
// told before.
func (c *checker) undefined(name string, pos token.Pos) string {
	if pkg, member, ok := strings.Cut(name, "."); ok {
		member, _, _ = strings.Cut(member, " (but have ") // which is the nearest as well
		return c.noExport(pkg, member)
	}
	if msg := c.declaredBelow(name, pos); msg != "" {
		return msg
	}
	if nodes := c.around(pos); len(nodes) > 1 {
		if call, ok := nodes[len(nodes)-2].(*ast.CallExpr); ok && c.text(call.Fun) == "HashBy" {
			return fmt.Sprintf("a key name must be quoted; write HashBy(%q)", name)
		}
	}
	if v := c.unquoted(name, pos); v != "" {
		return fmt.Sprintf("dataflow names must be quoted; write %q", v)
	}
	if msg, told := c.notImported(name, pos); msg != "" || told {
		return msg
	}
	like := strings.Join(c.inPackages(name), " or ")
	if like == "" && c.importedAt(pos, DSL) {
		like = usualIn(DSL, name)
	}
	if like == "" && exports(opsPath, name) {
		return fmt.Sprintf("%s is not declared; did you mean ops.%s? If so, add import %q", name, name, opsPath)
	}
	if like == "" {
		like = nearest(name, c.visibleNames(pos))
	}
	if like != "" {
		return name + " is not declared; did you mean " + like + "?"
	}
	return name + unknownName
}

const unknownName = " is not declared; declare it or check the spelling"

// unquoted is the variable of dataflow that a name without quotes stands for: *k1, or k1 where the file has "*k1".
func (c *checker) unquoted(name string, pos token.Pos) string {
	if !c.importedAt(pos, DSL) {
		return ""
	}
	nodes := c.around(pos)
	if n := len(nodes); n > 2 {
		_, star := nodes[n-2].(*ast.StarExpr)
		if _, argument := nodes[n-3].(*ast.CallExpr); star && argument {
			return "*" + name
		}
	}
	found := ""
	ast.Inspect(nodes[0], func(n ast.Node) bool {
		if l, ok := n.(*ast.BasicLit); ok && l.Value == `"*`+name+`"` {
			found = "*" + name
		}
		return found == ""
	})
	return found
}

// noExport tells of a name that an imported package does not have.
func (c *checker) noExport(pkg, member string) string {
	said := "package " + pkg + " has no " + member
	path := c.pathOf(pkg)
	if like := usualIn(path, member); like != "" {
		return said + "; did you mean " + like + "?"
	}
	if path == opsPath && exports(DSL, member) {
		return said + "; write " + member + " without the " + pkg + " prefix"
	}
	if like := nearest(member, c.exportedNames(pkg)); like != "" {
		return said + "; did you mean " + like + "?"
	}
	return said
}

var undefinedMember = regexp.MustCompile(`^[^\n]* undefined \(type ([^\n]+) has no field or method (\w+)[^\n]*\)$`)

// maxListedMembers is the number of names that fit in about three lines of a terminal.
const maxListedMembers = 24

// member explains a field or method that the receiver does not have. It suggests a similar one of
// the receiver's type, or else lists them. For other errors, it returns "".
func (c *checker) member(e types.Error) string {
	m, x := undefinedMember.FindStringSubmatch(e.Msg), c.before(e.Pos)
	if m == nil || x == nil {
		return ""
	}
	typeName, name := m[1], m[2]
	said := typeName + " has no field or method " + name
	if typeName == "map[any]any" {
		return fmt.Sprintf("%s is a map, which has keys instead of fields; write %[1]s[%q]",
			c.text(x), value.FieldKey(name))
	}
	if typeName == "rama.Nav" && name == "Out" {
		return fmt.Sprintf("%s is a navigator, but Out belongs to the statement; close the "+
			"statement's parenthesis before .Out", c.text(x))
	}
	if instead, ok := c.called(x); ok && (name == "Out" || name == "OutStream") {
		return fmt.Sprintf("Go calls %s only once, when the dataflow is defined; to call the "+
			"function each time the dataflow runs, write %s.%s(...)",
			c.text(ast.Unparen(x).(*ast.CallExpr).Fun), instead, name)
	}
	members := c.membersOf(x)
	dslType := DSL + strings.TrimPrefix(strings.TrimPrefix(typeName, "*"), "rama")
	if like := cmp.Or(usualIn(dslType, name), nearest(name, members)); like != "" {
		return said + "; did you mean " + like + "?"
	}
	if t := c.typeWith(name); t != "" && typeName == "any" {
		return fmt.Sprintf("%s has type any; use a type assertion: %[1]s.(%s).%s%s",
			c.text(x), t, name, c.recordOf(t, e.Pos))
	}
	if owners := declarersWith(c.info.TypeOf(x), name); len(owners) > 0 {
		return said + "; call it on a value of type " + strings.Join(owners, " or ")
	}
	if len(members) == 0 || len(members) > maxListedMembers {
		return said
	}
	return said + "; it has " + strings.Join(members, ", ")
}

// typeWith is a type of the program that has a field or method of that name.
func (c *checker) typeWith(member string) string {
	for _, n := range c.pkg.Scope().Names() {
		if t, ok := c.pkg.Scope().Lookup(n).(*types.TypeName); ok {
			if o, _, _ := types.LookupFieldOrMethod(t.Type(), true, c.pkg, member); o != nil {
				return n
			}
		}
	}
	return ""
}

// before is what stands before the dot and the name at pos.
func (c *checker) before(pos token.Pos) ast.Expr {
	for _, n := range c.around(pos) {
		if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Pos() == pos {
			return s.X
		}
	}
	return nil
}

// membersOf returns the sorted names of the fields and methods that the program can select from x.
func (c *checker) membersOf(x ast.Expr) []string {
	receiver := c.info.Types[x]
	if receiver.Type == nil {
		return nil
	}
	t := receiver.Type
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	var names []string
	for _, owner := range []types.Type{t, types.NewPointer(t)} {
		for m := range types.NewMethodSet(owner).Methods() {
			names = append(names, m.Obj().Name())
		}
	}
	if st, ok := t.Underlying().(*types.Struct); ok && !receiver.IsType() {
		for f := range st.Fields() {
			names = append(names, f.Name())
		}
		for id := range c.info.Defs { // these include the fields of embedded structs
			names = append(names, id.Name)
		}
	}
	slices.Sort(names)
	// Keep only the names that Go accepts after x: not those that are unexported, for example.
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		o, _, _ := types.LookupFieldOrMethod(receiver.Type, receiver.Addressable(), c.pkg, name)
		return o == nil
	})
}

// pathOf is the path of a package that the program imports under a name.
func (c *checker) pathOf(name string) string {
	if c.pkg != nil {
		for _, p := range c.pkg.Imports() {
			if p.Name() == name {
				return p.Path()
			}
		}
	}
	return ""
}

// exportedNames are those of a package that the program imports under a name.
func (c *checker) exportedNames(name string) []string {
	var out []string
	if c.pkg == nil {
		return nil
	}
	for _, p := range c.pkg.Imports() {
		if p.Name() == name {
			for _, n := range p.Scope().Names() {
				if p.Scope().Lookup(n).Exported() {
					out = append(out, n)
				}
			}
		}
	}
	return out
}

// inPackages are the names of that spelling in the packages that the program imports.
func (c *checker) inPackages(name string) (out []string) {
	if c.pkg == nil {
		return nil
	}
	for _, p := range c.pkg.Imports() {
		if o := p.Scope().Lookup(name); o != nil && o.Exported() {
			out = append(out, p.Name()+"."+name)
		}
	}
	slices.Sort(out)
	return out
}

// packagesNamed are the offered packages of that name, the one that is more often meant first: math/rand
// before crypto/rand, text/template before html/template.
func packagesNamed(name string) []string {
	var usual, others []string
	for _, path := range Packages() {
		switch {
		case symbols.Lookup(path).Name != name:
		case strings.HasPrefix(path, "crypto/") || strings.HasPrefix(path, "html/"):
			others = append(others, path)
		default:
			usual = append(usual, path)
		}
	}
	return append(usual, others...)
}

// packageNamed is the path of an offered package of that name, or empty. Of several it is one that has the
// member.
func packageNamed(name, member string) string {
	paths := packagesNamed(name)
	for _, path := range paths {
		if exports(path, member) {
			return path
		}
	}
	if len(paths) == 0 {
		return ""
	}
	return paths[0]
}

// visibleNames are those that can be used at pos.
func (c *checker) visibleNames(pos token.Pos) []string {
	if c.pkg == nil {
		return nil
	}
	var names []string
	for s := c.pkg.Scope().Innermost(pos); s != nil; s = s.Parent() {
		for _, name := range s.Names() {
			isGraders := s == c.pkg.Scope() && !c.isOwn(s.Lookup(name).Pos())
			if !isGraders || !c.isOwn(pos) {
				names = append(names, name)
			}
		}
	}
	return names
}

// nearest is the name that differs from the wanted one in one or two letters, or in case, and
// least; or empty.
func nearest(want string, names []string) string {
	best, limit := "", min(3, 1+len(want)/3)
	slices.Sort(names)
	for _, n := range names {
		d := near.Distance(want, n)
		if strings.EqualFold(want, n) {
			d = 0
		}
		if d < limit {
			best, limit = n, d
		}
	}
	return best
}

package bundle

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A compiled module can use types from several packages, but its generated Source is a single package. A type such as
// model.User is therefore declared there as model_User. This file translates between the two names.

// qualifiedName matches a name such as model.User. It also matches whole string and rune literals, so that text inside
// a literal is not mistaken for a name.
var qualifiedName = regexp.MustCompile(
	`"(?:\\.|[^"\\])*"|\x60[^\x60]*\x60|'(?:\\.|[^'\\])*'|[\pL_][\pL\d_]*\.[\pL\d_]+`)

// Local rewrites a Go expression to use the generated type names in s.Renamed. For example, model.User becomes
// model_User. If s is nil, the expression is unchanged.
func (s *Source) Local(expression string) string {
	if s == nil {
		return expression
	}
	return qualifiedName.ReplaceAllStringFunc(expression, func(name string) string {
		if local := strings.Replace(name, ".", "_", 1); s.Renamed[local] == name {
			return local
		}
		return name
	})
}

// Original restores the original names of the record types in v. For example, the generated name model_User becomes
// model.User. The receiver may be nil.
func (s *Source) Original(v any) any {
	if s == nil || len(s.Renamed) == 0 {
		return v
	}
	v = value.ReplaceChildren(v, s.Original)
	if r, ok := v.(*value.Record); ok {
		t := value.TypeOf(r)
		if _, local, _ := strings.Cut(t.Name, "."); s.Renamed[local] != "" {
			return value.NewRecord(value.RecordTypeOf(s.Renamed[local], t.Fields...), slices.Collect(value.Children(r))...)
		}
	}
	return v
}

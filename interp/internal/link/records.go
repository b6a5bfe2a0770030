package link

import (
	"go/types"
	"reflect"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
)

// declareTypes registers the program's types with the engine, which needs them to convert records.
//
// It also registers the user-defined interfaces that occur in these types, because reflection sees such an interface
// only as "any".
func (l *linker) declareTypes() {
	var concrete []*types.Named
	var program []reflect.Type
	for _, n := range l.unit.Named {
		if !types.IsInterface(n) && n.TypeParams().Len() == n.TypeArgs().Len() {
			concrete = append(concrete, n)
			program = append(program, l.rtype(n))
		}
	}
	for _, t := range l.unit.Types {
		if s, ok := t.(*types.Struct); ok && slices.ContainsFunc(slices.Collect(s.Fields()), (*types.Var).Exported) {
			program = append(program, l.rtype(t)) // an anonymous struct
		}
	}
	value.RegisterProgram(program)
	var cache typeutil.Map // maps interface types to *value.Interface
	for _, o := range l.own {
		parts := engineComponents(l.shape.Core(o.core.Underlying()))
		interfaces, found := make([]*value.Interface, len(parts)), false
		for i, p := range parts {
			if !l.shape.Disguised(p) || p.Underlying().(*types.Interface).Empty() {
				continue
			}
			if cache.At(p) == nil {
				cache.Set(p, l.describeInterface(p, concrete))
			}
			interfaces[i], found = cache.At(p).(*value.Interface), true
		}
		if found {
			value.DeclareInterfaces(o.made.Reflect, interfaces)
		}
	}
}

// engineComponents returns the component types of t, such as its fields or parameters, in the order that
// value.DeclareInterfaces expects.
func engineComponents(t types.Type) []types.Type {
	switch t := t.(type) {
	case *types.Pointer:
		return []types.Type{t.Elem()}
	case *types.Signature:
		var parts []types.Type
		for _, vars := range []*types.Tuple{t.Params(), t.Results()} {
			for v := range vars.Variables() {
				parts = append(parts, v.Type())
			}
		}
		return parts
	}
	return componentTypes(t)
}

// describeInterface describes interface t for the engine. The description lists the concrete types that implement t.
func (l *linker) describeInterface(t types.Type, concrete []*types.Named) *value.Interface {
	iface := t.Underlying().(*types.Interface)
	var methods []string
	for m := range iface.Methods() {
		methods = append(methods, m.Name())
	}
	in := &value.Interface{Name: lower.TypeString(t), ImplementedBy: func(r reflect.Type) bool {
		for _, name := range methods {
			if _, ok := r.MethodByName(name); !ok {
				return false
			}
		}
		return true
	}}
	for _, n := range concrete {
		if types.Implements(n, iface) {
			in.Types = append(in.Types, l.rtype(n))
		} else if types.Implements(types.NewPointer(n), iface) {
			in.Types = append(in.Types, reflect.PointerTo(l.rtype(n)))
		}
	}
	return in
}

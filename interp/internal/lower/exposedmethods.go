package lower

import (
	"go/types"
)

// wellKnownMethods lists the methods that libraries look for with type assertions. For example, fmt looks for String.
// These methods must be callable even if the program does not directly import the library.
var wellKnownMethods = []string{
	"Error", "Unwrap", "Is", "As", "Timeout", "Temporary",
	"String", "GoString", "Format", "Scan",
	"MarshalJSON", "UnmarshalJSON", "MarshalText", "UnmarshalText", "AppendText", "IsZero",
	"MarshalBinary", "UnmarshalBinary", "AppendBinary",
	"Write", "WriteString", "WriteTo", "ReadFrom", "ReadRune", "UnreadRune",
}

// wanted returns a filter that selects, by name, the interpreted methods that compiled code may call. Such calls
// normally go through an interface, so the filter accepts the method names of known interfaces.
func (l *lowerer) wanted() func(string) bool {
	// Expose all methods in a REPL session (cfg.Ran is set), because a later input can call any method. Do the same if
	// the program uses templates, because templates call methods by name.
	exposeAll := l.cfg.Ran != nil
	for _, p := range l.main.Types.Imports() {
		exposeAll = exposeAll || p.Path() == "text/template" || p.Path() == "html/template"
	}
	if exposeAll {
		return func(string) bool { return true }
	}
	names := map[string]bool{}
	for _, n := range wellKnownMethods {
		names[n] = true
	}
	add := func(t types.Type) {
		if i, ok := t.Underlying().(*types.Interface); ok {
			for m := range i.Methods() {
				names[m.Name()] = true
			}
		}
	}
	for _, t := range l.unit.Ifaces {
		add(t)
	}
	seen := map[*types.Package]bool{}
	var visit func(p *types.Package)
	visit = func(p *types.Package) {
		if seen[p] {
			return
		}
		seen[p] = true
		for _, n := range p.Scope().Names() {
			if tn, ok := p.Scope().Lookup(n).(*types.TypeName); ok {
				add(tn.Type())
			}
		}
		for _, in := range p.Imports() {
			visit(in)
		}
	}
	for _, p := range l.main.Types.Imports() {
		visit(p)
	}
	return func(name string) bool { return names[name] }
}

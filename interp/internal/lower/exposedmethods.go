package lower

import (
	"go/types"
)

// wellKnown lists methods that library code detects with type assertions, such as String in fmt. They must be callable
// even if the program does not import the package that declares the interface.
var wellKnown = []string{
	"Error", "Unwrap", "Is", "As", "Timeout", "Temporary",
	"String", "GoString", "Format", "Scan",
	"MarshalJSON", "UnmarshalJSON", "MarshalText", "UnmarshalText", "AppendText", "IsZero",
	"MarshalBinary", "UnmarshalBinary", "AppendBinary",
	"Write", "WriteString", "WriteTo", "ReadFrom", "ReadRune", "UnreadRune",
}

// wanted returns a predicate that selects, by name, the interpreted methods to expose to compiled code. Normally these
// are only the methods that appear in a known interface, because compiled code calls them through interfaces.
func (l *lowerer) wanted() func(string) bool {
	// Expose all methods in two cases: in a REPL session (cfg.Ran is set), where a later input can call any method, and
	// if the program uses templates, which call methods by name.
	byName := l.cfg.Ran != nil
	for _, p := range l.main.Types.Imports() {
		byName = byName || p.Path() == "text/template" || p.Path() == "html/template"
	}
	if byName {
		return func(string) bool { return true }
	}
	names := map[string]bool{}
	for _, n := range wellKnown {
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

package interp

import "slices"

// Instead is importAdvice, exported for the tests.
var Instead = importAdvice

// Checked returns how many declarations the REPL session type-checked as part of its last program.
func (s *Session) Checked() (n int) {
	for _, f := range s.files {
		n += len(f.parts)
	}
	return n
}

// Slow returns options that disable the fast path (package fast), so that yaegi interprets every function.
func (o LoadOptions) Slow() LoadOptions {
	o.slow = true
	return o
}

// OnYaegi returns the sorted names of the program's functions that run on the Yaegi interpreter, because package fast
// has not compiled them.
func (p *Program) OnYaegi() (names []string) {
	for name, place := range p.checked.unit.Places {
		if _, ok := p.fast[name]; !ok {
			names = append(names, place.Name)
		}
	}
	slices.Sort(names)
	return names
}

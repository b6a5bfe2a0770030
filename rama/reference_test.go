package rama_test

import (
	"errors"
	"maps"
	"slices"
	"strings"
)

// The reference evaluator runs a program as it stands: variables are in maps, what follows a statement is
// a Go function, an event that goes on elsewhere is a function in a queue. Nothing is worked out before it
// runs. It is slow, and meant to be obvious; the engine has to do the same.

// env holds variables. It is never changed: with and its kin return another one.
type env map[string]any

func (e env) with(name string, v any) env {
	out := env{}
	maps.Copy(out, e)
	out[name] = v
	return out
}

// machine is the tasks, and what a program did.
type machine struct {
	tasks int
	data  map[any][]any // $$data: the numbers of a key, in order

	printed strings.Builder
	counted map[string]int // what say counted, by task and PState
	spread  map[string]int // the same without the task
	acks    []any

	task, event int
	waiting     []func() error
	steps       int
}

// around is what surrounds a statement.
type around struct {
	emit  func(vs []any) error // of the innermost loop, function or operation
	odd   func(vs []any) error // what follows the named stream of the function or operation
	again func(vs []any) error // the next turn of the loop
	self  closure
}

// closure is a function or operation, and the variables around it.
type closure struct {
	def *def
	env env
}

var errSteps = errors.New("the program takes too long")

func (m *machine) step() error {
	if m.steps++; m.steps > 3000 {
		return errSteps
	}
	return nil
}

// later runs f in an event of its own.
func (m *machine) later(task int, f func() error) {
	m.waiting = append(m.waiting, func() error {
		m.task = task
		m.event++
		return f()
	})
}

// settle runs events until none is left.
func (m *machine) settle() error {
	for len(m.waiting) > 0 {
		f := m.waiting[0]
		m.waiting = m.waiting[1:]
		if err := f(); err != nil {
			return err
		}
	}
	return nil
}

func done(env) error { return nil }

// row runs the body of a topology, a definition or a loop, and then what follows its last statement.
func (m *machine) row(ss []stm, e env, a around, then func(env) error) error {
	first := newSpot(nil)
	l := &layout{then: then, places: map[string]*spot{}, streams: map[*listen]*spot{}}
	l.lay(ss, first).last = true
	return m.from(first, l, e, a)
}

// spot is a node in the graph of a body: a sequence of statements with no branching in between. A conditional is a
// spot with one arm per branch, followed by a merge, so an anchor in a branch is a spot like any other.
type spot struct {
	stms   []stm
	choice stm     // the conditional that follows the statements, if any
	arms   []*spot // its branches
	ways   []*spot // what runs after the statements, in order
	last   bool    // its end is the end of the body
	ends   bool    // execution never reaches its end

	above  *spot           // the nearest spot that lies on every path to this one
	binds  map[string]bool // the variables that it binds
	merges bool
}

func newSpot(above *spot) *spot { return &spot{above: above, binds: map[string]bool{}} }

func (p *spot) bind(ps ...pat) {
	for _, name := range patNames(ps...) {
		p.binds[name] = true
	}
}

// patNames returns the variables that patterns bind.
func patNames(ps ...pat) []string {
	var names []string
	for _, p := range ps {
		if p.name != "" {
			names = append(names, p.name)
		}
		for _, k := range p.keys {
			names = append(names, "*"+k)
		}
		names = append(names, patNames(p.elems...)...)
	}
	return names
}

// layout holds the anchors and named streams of a body, and what follows the body.
type layout struct {
	then    func(env) error
	places  map[string]*spot
	streams map[*listen]*spot
}

// lay adds statements to the graph, starting at p, and returns the spot of the last one.
func (l *layout) lay(ss []stm, p *spot) *spot {
	for _, s := range ss {
		switch s := s.(type) {
		case do:
			p = l.lay(s.body, p)
		case anchor:
			l.places[string(s)] = p
			p = way(p)
		case hook:
			p = way(l.places[string(s)])
		case branch:
			l.lay(s.body, way(l.places[s.place]))
		case atomicRow:
			body, rest := way(p), way(p)
			l.lay(s.body, body)
			p = rest
		case unify:
			var from []*spot
			for _, name := range s {
				from = append(from, l.places[name])
			}
			p = merged(from)
		case ifElse:
			p = l.conditional(s, p, [][]stm{s.then, s.els}, nil)
		case cases:
			p = l.conditional(s, p, s.rows(), nil)
		case types:
			p = l.conditional(s, p, s.rows(), onBinds)
		case *call:
			if len(s.streams) > 0 {
				before := p
				p = way(p)
				for i := range s.streams {
					o, stream := &s.streams[i], newSpot(before)
					stream.bind(o.outs...)
					l.streams[o], l.places[o.place] = stream, stream
				}
			}
			p.stms = append(p.stms, s)
			p.bind(s.outs...)
		default:
			p.add(s)
		}
	}
	return p
}

// add appends a statement that does not branch.
func (p *spot) add(s stm) {
	p.stms = append(p.stms, s)
	switch s := s.(type) {
	case loop:
		p.bind(s.outs...)
	case shadow:
		p.binds[s.name] = true
	case local:
		p.binds[s.name] = true
	case again, throw:
		p.ends = true
	}
}

// conditional ends p with a conditional and returns the spot where its branches merge. with lists the variable that
// each branch binds at its start.
func (l *layout) conditional(s stm, p *spot, rows [][]stm, with []pat) *spot {
	p.choice = s
	var ends []*spot
	for i, row := range rows {
		arm := newSpot(p)
		if with != nil {
			arm.bind(with[i])
		}
		p.arms = append(p.arms, arm)
		if end := l.lay(row, arm); !end.ends {
			ends = append(ends, end)
		}
	}
	if len(ends) == 0 {
		return &spot{ends: true}
	}
	return merged(ends)
}

// way adds a branch that runs after a spot.
func way(from *spot) *spot {
	p := newSpot(from)
	from.ways = append(from.ways, p)
	return p
}

// merged returns a spot that follows each of several spots. It has the variables from before their paths split, and
// those that every path has bound since then.
func merged(from []*spot) *spot {
	split := from[0]
	for slices.ContainsFunc(from, func(p *spot) bool { return p.bindsSince(split) == nil }) {
		split = split.above
	}
	out := &spot{above: split, binds: from[0].bindsSince(split), merges: true}
	for _, p := range from {
		since := p.bindsSince(split)
		maps.DeleteFunc(out.binds, func(name string, _ bool) bool { return !since[name] })
		p.ways = append(p.ways, out)
	}
	return way(out)
}

// bindsSince returns the variables that are bound between the end of start and the end of p. It returns nil if some
// path to p avoids start.
func (p *spot) bindsSince(start *spot) map[string]bool {
	names := map[string]bool{}
	for ; p != start; p = p.above {
		if p == nil {
			return nil
		}
		maps.Copy(names, p.binds)
	}
	return names
}

// visited records the variables at the end of a spot. An env holds the latest record under historyKey.
type visited struct {
	spot   *spot
	vars   env
	before *visited
}

const historyKey = "history"

// from runs a spot and everything after it.
func (m *machine) from(p *spot, l *layout, e env, a around) error {
	if p.merges {
		v := e[historyKey].(*visited)
		for v.spot != p.above {
			v = v.before
		}
		after := v.vars.with(historyKey, v)
		for name := range p.binds {
			after[name] = e[name]
		}
		e = after
	}
	var run func(i int, e env) error
	run = func(i int, e env) error {
		if i < len(p.stms) {
			return m.stm(p.stms[i], l, e, a, func(e env) error { return run(i+1, e) })
		}
		before, _ := e[historyKey].(*visited)
		e = e.with(historyKey, &visited{p, e, before})
		if p.choice != nil {
			return m.choose(p.choice, e, a, func(arm int, e env) error { return m.from(p.arms[arm], l, e, a) })
		}
		if p.last {
			if err := l.then(e); err != nil {
				return err
			}
		}
		for _, w := range p.ways {
			if err := m.from(w, l, e, a); err != nil {
				return err
			}
		}
		return nil
	}
	return run(0, e)
}

// onBinds is what the branches of types bind.
var onBinds = []pat{{name: "*r"}, {name: "*side"}, {}}

func (s cases) rows() [][]stm {
	var all [][]stm
	for _, c := range s.cases {
		all = append(all, c.body)
	}
	if s.hasDef {
		all = append(all, s.def)
	}
	return all
}

func (s types) rows() [][]stm {
	all := [][]stm{s.circle, s.square}
	if s.hasDef {
		all = append(all, s.def)
	}
	return all
}

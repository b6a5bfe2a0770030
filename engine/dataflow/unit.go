package dataflow

import "strings"

// NewUnit returns a unit without programs.
func NewUnit() *Unit { return &Unit{ids: map[*prog]int{}, blockIDs: map[*Block]int{}} }

// Source is a topology's program: what runs for each record.
type Source struct {
	prog *prog
}

// Source compiles the body of a topology. Each run binds a record to in and runs the body.
func (u *Unit) Source(
	name string, at Pos, names Names, in Bind, body []Stmt, trace bool,
) (*Source, error) {
	observeCompiled(body, trace)
	p := &prog{name: name, at: at, traced: trace}
	c := &checker{names: names, trace: trace, prog: p, vars: scope{}, out: &block{}}
	if strings.HasPrefix(in.Var, "%") {
		c.handles = map[string]bool{in.Var: true}
	}
	p.in = []binder{c.bind(at, in)}
	c.traced(at, []Bind{in})
	p.body = c.body(c.out, body)
	if len(c.errs) > 0 {
		return nil, Join(c.errs...)
	}
	p.plan()
	p.build()
	u.add(p)
	if c.handles != nil {
		u.carryOver.source(in.Var, body)
	}
	return &Source{p}, nil
}

// add numbers a program and all that it may call, in the order in which they are met.
func (u *Unit) add(p *prog) {
	if _, ok := u.ids[p]; ok {
		return
	}
	u.ids[p] = len(u.progs)
	u.progs = append(u.progs, p)
	for _, l := range p.locals {
		u.add(l)
	}
	for _, n := range blocksOf(p.body) {
		switch n := n.(type) {
		case *nOpCall:
			u.add(n.prog)
		case *nBatch:
			u.blockIDs[n.block] = len(u.blocks)
			u.blocks = append(u.blocks, n.block)
		}
		for _, x := range exprsOf(n) {
			u.addExpr(x)
		}
	}
}

// addExpr numbers the programs that an expression names.
func (u *Unit) addExpr(x expr) {
	switch x := x.(type) {
	case xConst:
		if d, ok := x.v.(*Def); ok {
			if p, err := compileDef(d, false); err == nil {
				u.add(p)
			}
		}
	case xFn:
		u.add(x.prog)
	}
	for _, inner := range partsOf(x) {
		u.addExpr(inner)
	}
}

// CanAckReturn reports whether the source can return a value to an appender. AckReturn is allowed only in a source's
// body and its LocalOps, so the functions and operations that it calls do not matter.
func (s *Source) CanAckReturn() bool { return s.prog.acks }

// Run runs the source for one record.
func (s *Source) Run(x *Exec, h Host, record any) error {
	return x.run(h, s.prog.at, func() error {
		f := x.frame(s.prog)
		if err := f.bind(s.prog.in[0], record); err != nil {
			return failAt(s.prog.at, err)
		}
		if err := x.start(f); err != nil {
			return err
		}
		x.release(f)
		return nil
	})
}

// Run compiles statements and runs them at once, outside of any module.
func Run(h Host, at Pos, body []Stmt, trace bool) error {
	observeCompiled(body, trace)
	p := &prog{name: "Run", at: at, traced: trace}
	c := &checker{names: noNames{}, trace: trace, prog: p, vars: scope{}, out: &block{}}
	p.body = c.body(c.out, body)
	if len(c.errs) > 0 {
		return Join(c.errs...)
	}
	p.plan()
	p.build()
	x := NewExec()
	return x.run(h, at, func() error { return x.start(x.frame(p)) })
}

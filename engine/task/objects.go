package task

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Mirror is the object of another module that an object stands for.
type Mirror struct{ Module, Object string }

// peer returns another module as it runs now.
func (e *Env) peer(module string) (*Program, Sender, error) {
	if e.Peer != nil {
		if p, g := e.Peer(module); g != nil {
			return p, g, nil
		}
	}
	return nil, nil, mirrorError{fmt.Errorf("the mirrored module %q is not running", module), module}
}

// depotNamed returns the number of a depot of the module itself, -1 for none.
func (p *Program) depotNamed(name string) int {
	for i, d := range p.Depots {
		if d.Name == name && d.Mirror == nil {
			return i
		}
	}
	return -1
}

// pstateNamed returns the number of a PState of the module itself, -1 for none.
func (p *Program) pstateNamed(name string) int {
	for i, d := range p.PStates {
		if d.Name == name && d.Mirror == nil {
			return i
		}
	}
	return -1
}

// Mirrored returns the names of another module's objects that the module mirrors.
func (p *Program) Mirrored(module string) []string {
	var out []string
	add := func(m *Mirror) {
		if m != nil && m.Module == module && !slices.Contains(out, m.Object) {
			out = append(out, m.Object)
		}
	}
	for _, d := range p.Depots {
		add(d.Mirror)
	}
	for _, s := range p.PStates {
		add(s.Mirror)
	}
	for i := range p.QueryMirrors {
		add(&p.QueryMirrors[i].Mirror)
	}
	return out
}

// Offers returns why another module cannot mirror an object, "" when it can.
func (p *Program) Offers(object string) string {
	if i := p.pstateNamed(object); i >= 0 {
		if p.PStates[i].Private {
			return "private"
		}
		return ""
	}
	if p.depotNamed(object) >= 0 || p.QueryNamed(object) >= 0 {
		return ""
	}
	return "missing"
}

// Partitions implements dataflow.Host.
func (h *host) Partitions(o dataflow.Object) (int, error) {
	p := h.th.env.Program
	switch {
	case o.Mirror != "":
		var err error
		if p, _, err = h.th.env.peer(o.Mirror); err != nil {
			return 0, err
		}
	case o.Kind == dataflow.PStateObject:
		o.Global = p.PStates[o.Ref].Global
	}
	return p.Partitions(o.Global), nil
}

// PartitionOf implements dataflow.Host: it is for mirrors, as TaskOf is for the module's own.
func (h *host) PartitionOf(o dataflow.Object, key any) (partition int, known bool, err error) {
	p, _, err := h.th.env.peer(o.Mirror)
	if err != nil {
		return 0, false, err
	}
	i := p.pstateNamed(h.th.env.Program.PStates[o.Ref].Mirror.Object)
	if i < 0 {
		return 0, false, goneError(o.Name, o.Mirror)
	}
	if p.PStates[i].Routed {
		return 0, false, nil
	}
	partition, err = p.PStates[i].TaskOf(p.Partitions(p.PStates[i].Global), key)
	return partition, true, err
}

// HopToKey implements dataflow.Host: the question leaves when the batch is durable, and the event goes on behind the
// answer.
func (h *host) HopToKey(
	at dataflow.Pos, o dataflow.Object, why dataflow.Why, m *dataflow.Message, found func(partition int),
) error {
	if err := m.CheckPortable(); err != nil {
		return err
	}
	id := h.th.newID()
	h.xor ^= id
	hop := &Hop{Done: Done{Root: h.root, From: h.t.ID}, ID: id, Frames: m}
	hop.Cause = h.hopped(at, why.Kind.String(), why.Key, h.t.ID, id, m)
	of := h.th.env.Program.PStates[o.Ref].Mirror
	if h.th.cost != nil {
		h.countCall(at, why.Key)
	}
	ask := &Locate{Key: why.Key, Reply: &located{h.th.env, hop, found}}
	h.sendAway(of.Module, of.Object, ask)
	return nil
}

// located takes the partition where an event goes on.
type located struct {
	env   *Env
	hop   *Hop
	found func(partition int)
}

// Answer implements Reply.
func (l *located) Answer(v any, err error) {
	p, ok := v.(int64)
	if err == nil && (!ok || p < 0) {
		err = ErrCodec
	}
	if err != nil {
		l.env.failed(l.hop.Root, l.hop.From, l.hop.Frames.At(), err)
		return
	}
	l.found(int(p))
	l.hop.Task = int(p) % l.env.Program.Tasks
	l.env.Post(l.hop)
}

// failed tells the root of an event that what the event waited for has failed.
func (e *Env) failed(root Root, from int, at dataflow.Pos, why error) {
	f := failureOf(e.Program.Topology(root.Topology).Name, &dataflow.RunError{At: at, Reason: why})
	e.Post(&Done{Root: root, From: from, Fail: f})
}

func goneError(name, module string) error {
	return mirrorError{fmt.Errorf("%s no longer exists in module %s", name, module), module}
}

// TaskGlobal implements dataflow.Host.
func (h *host) TaskGlobal(o dataflow.Object) any {
	h.t.usedGlobals = true
	return value.Owned(h.t.globals[o.Ref])
}

// DepotAppend implements dataflow.Host: the append leaves when the batch is durable.
func (h *host) DepotAppend(
	at dataflow.Pos, o dataflow.Object, partition int, v any, level dataflow.AckLevel, m *dataflow.Message,
) error {
	if value.KindOf(v) == value.KindNone {
		return fmt.Errorf("only a data value can be appended to a depot, but got %s", value.Describe(v))
	}
	if value.TooDeep(v) {
		return fmt.Errorf("the record for %s is nested more than %d levels deep", o.Name, value.MaxDepth)
	}
	d := h.th.env.Program.Depots[o.Ref]
	if o.Mirror == "" && h.t.depots[o.Ref] == nil {
		return errcode.GlobalPartition.About(o.Name).Errorf(
			"%s is global: its only partition is on task 0, but this code is running on task %d; call GlobalPartition() first",
			o.Name, h.t.ID)
	}
	a := &Append{
		Task: h.t.ID, Depot: int(o.Ref), Value: v, Level: AckLevel(level), By: "DepotAppend", Cause: h.entry,
	}
	if m != nil && d.Mirror == nil {
		a.Reply = h.watchOwn(h.later(at, "DepotAppend", m), "")
	} else if m != nil {
		a.Reply = h.later(at, "DepotAppend", m)
	}
	if d.Mirror == nil {
		a.own = true
		if h.traced != nil {
			a.after = &trace.Link{Record: h.traced.of, Span: h.traced.ID}
		}
		h.p.hops = append(h.p.hops, a)
		return nil
	}
	if h.th.cost != nil {
		h.th.cost.Hop(string(at), v)
	}
	if a.Task = partition; h.traced != nil {
		a.after = h.traced.leaves(h.th, string(at), a.By, d.Mirror, partition)
	}
	h.sendAway(d.Mirror.Module, d.Mirror.Object, a)
	return nil
}

// SelectMirror implements dataflow.Host.
func (h *host) SelectMirror(
	at dataflow.Pos, o dataflow.Object, partition int, p *path.Compiled, m *dataflow.Message,
) error {
	of := h.th.env.Program.PStates[o.Ref].Mirror
	if _, err := path.MapArgs(p.Nav(), func(a any) (any, error) { return a, value.CheckPortable(a) }); err != nil {
		return fmt.Errorf("the path of the mirror %s: %w", o.Name, err)
	}
	if h.th.env.Driver != nil {
		h.accessed(o.Ref, partition, string(at), p, nil, false)
	}
	var rest *path.Compiled
	if peer, _, err := h.th.env.peer(of.Module); err == nil { // else the question is answered with that
		if p, rest, err = peer.Divide(p); err != nil {
			return err
		}
	}
	if h.th.cost != nil {
		h.countCall(at)
	}
	answer := h.later(at, "the mirror "+o.Name, m)
	answer.page.Rest = rest
	s := &Select{Task: partition, Path: p, Reply: answer}
	h.sendAway(of.Module, of.Object, s)
	return nil
}

// back takes the answer that an event waits for, and goes on with it.
type back struct {
	env  *Env
	page *Page
	// call is set if a census must find the request, and it is for the module itself.
	call *call
}

// later makes m an event that goes on with an answer.
func (h *host) later(at dataflow.Pos, why string, m *dataflow.Message) *back {
	id := h.th.newID()
	h.xor ^= id
	page := &Page{Task: h.t.ID, Root: h.root, ID: id, Frames: m}
	page.Cause = h.hopped(at, why, nil, h.t.ID, id, m)
	return &back{env: h.th.env, page: page}
}

// Answer implements Reply.
func (b *back) Answer(v any, err error) {
	defer b.call.end()
	p := b.page
	if errors.Is(err, ErrAcksLost) && !p.Frames.BindsResult() {
		v, err = Acks{}, nil
	}
	if err != nil {
		b.env.failed(p.Root, p.Task, p.Frames.At(), err)
		return
	}
	switch v := v.(type) {
	case Acks:
		m := value.EmptyMap
		for _, a := range v {
			if marks, ok := a.V.(int64); ok && a.Topology == marksAck {
				p.marks = eventMarks(marks)
			} else {
				m = m.Set(a.Topology, a.V)
			}
		}
		p.Vals = []any{m}
	case Answered:
		p.Vals, p.marks = []any{v.V}, v.marks
	case []any:
		p.Vals = v
	}
	b.env.Post(p)
}

// Away is a message to a partition of another module's object.
type Away struct {
	Module, Object string
	From           int // the task
	Message        Message
}

// Dest implements Message: the task of the other module.
func (m *Away) Dest() int { return m.Message.Dest() }

func (m *Away) run(*Task)     { panic("an Away must be handled by the scheduler, not by a task") }
func (m *Away) reply() *Reply { return m.Message.(asking).reply() }

// aim finds the object in the module as it runs now.
func (m *Away) aim(p *Program) error {
	if !m.Message.(mirrored).aim(p, m.Object) || m.Dest() >= p.Tasks {
		return goneError(m.Object, m.Module)
	}
	return nil
}

// aimAt takes the number of an object that was looked for by its name; below 0 there is none.
func aimAt(to *int, i int) (found bool) {
	*to = i
	return i >= 0
}

// Deliver resolves the message's target in the module that is running now, and passes both to send. If that fails, it
// answers the message with the error.
func (m *Away) Deliver(env *Env, send func(g Sender, msg Message)) {
	p, g, err := env.peer(m.Module)
	if err == nil {
		err = m.aim(p)
	}
	if err != nil {
		Refuse(m.Message, err)
		return
	}
	if r, ok := (*m.reply()).(*mirrorReply); ok {
		r.call.pending.Store(true)
	}
	send(g, m.Message)
}

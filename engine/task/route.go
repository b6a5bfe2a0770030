package task

import "fmt"

// Route asks a task to compute the destination of Message and forward it there. A client uses a Route when routing
// needs the module's code, such as a custom partitioner.
//
// To preserve their order, all Routes for one depot, PState or query go to the same task.
type Route struct {
	Task    int
	Message Message
	// If Message is a Select, Key is the PState key that determines the destination task.
	Key any
	// Redirects allows the answer Located. It does not travel: a worker sets it for the requests of remote clients.
	Redirects bool
}

// Located answers a Route with an append whose partition is on another worker. Nothing was stored, and the client sends
// the append there itself. If the task forwarded it, a restart of that worker could lose it, and deliver the following
// appends before the client's retry.
type Located struct {
	Task int
	Key  any // see Append.Key
}

// routable is a message that can be wrapped in a Route.
type routable interface {
	asking
	travelling
	guide(t *Task, key any) error
}

// Dest implements Message.
func (m *Route) Dest() int { return m.Task }

func (m *Route) rename(h Heir) error { return Readdress(m.Message, h) }
func (m *Route) reply() *Reply       { return m.Message.(asking).reply() }
func (m *Route) aim(p *Program, o string) bool {
	// Task 0 is an arbitrary choice. This request comes from another module, so its order need not be preserved.
	m.Task = 0
	return m.Message.(mirrored).aim(p, o)
}
func (m *Route) breaks(outside, _ bool) bool { return outside }

func (m *Route) run(t *Task) {
	g := m.Message.(routable)
	if err := t.th.guard(func() error { return g.guide(t, m.Key) }); err != nil {
		err = markedError{err, errPartitioner}
		if Stores(g) {
			err = fmt.Errorf("%w: %w", ErrNotStored, err)
		}
		t.th.answer(*g.reply(), nil, err)
		return
	}
	env := t.th.env
	if a := ClientAppend(g); a != nil && m.Redirects && !env.IsLocal(env.Program.ThreadOf(a.Task)) {
		t.th.answer(a.Reply, Located{a.Task, a.Key}, nil)
		return
	}
	t.th.sends = append(t.th.sends, g)
}

func (m *Route) fields(w *wire) {
	integer(w, &m.Task)
	w.value(&m.Key)
	if w.routed {
		w.fail(ErrCodec)
		return
	}
	w.routed = true
	w.message(&m.Message)
	if _, ok := m.Message.(routable); !ok {
		w.fail(ErrCodec)
	}
}

func (m *Select) guide(t *Task, key any) (err error) {
	p := t.th.env.Program
	m.Task, err = p.PStates[m.PState].TaskOf(p.Tasks, key)
	return err
}

func (m *Ask) guide(t *Task, _ any) (err error) {
	m.Task, err = t.th.env.Program.QueryTask(m.Topology, m.Args, t.th.rng.IntN)
	return err
}

// Locate is a message that asks which task holds a PState key. It is used if the PState has a custom key partitioner.
// The answer is the task number, as an int64.
type Locate struct {
	Task, PState int
	Key          any
	Reply        Reply
}

// Dest implements Message.
func (m *Locate) Dest() int { return m.Task }

func (m *Locate) reply() *Reply       { return &m.Reply }
func (m *Locate) rename(h Heir) error { return h.pstate(&m.PState) }
func (m *Locate) aim(p *Program, o string) bool {
	if !aimAt(&m.PState, p.pstateNamed(o)) {
		return false
	}
	m.Task = m.PState % p.Tasks
	return true
}
func (m *Locate) breaks(outside, _ bool) bool { return outside }

func (m *Locate) run(t *Task) {
	p, to := t.th.env.Program, 0
	err := t.th.guard(func() (err error) {
		to, err = p.PStates[m.PState].TaskOf(p.Tasks, m.Key)
		return err
	})
	if err != nil {
		err = markedError{err, errPartitioner}
	}
	t.th.answer(m.Reply, int64(to), err)
}

func (m *Locate) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.PState, len(w.p.PStates))
	w.value(&m.Key)
}

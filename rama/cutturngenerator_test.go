package rama_test

import (
	"context"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type topologyKind string

const (
	microbatchKind topologyKind = "microbatch"
	streamKind     topologyKind = "stream"
	queryKind      topologyKind = "query"
)

const (
	orderRecords = 12  // in each depot
	maxOrderRuns = 150 // how often a statement may run, roughly
)

// An orderCase determines a random module.
type orderCase struct {
	kind topologyKind
	seed int64
	n    uint64
}

// An orderModule is a random module whose statements log their steps.
//
// Its dataflow carries a position, a string of the form "route|trail". The trail lists the statements and values that
// have led there, and is unique. The route lists the tasks that were visited. Branches run in written order, records in
// the order of their partition, and hops between two tasks in the order of sending, so steps with the same route have
// a fixed order. A statement that others may overtake, such as a yield, starts a route of its own.
type orderModule struct {
	orderCase
	tasks, threads int
	farTasks       int // of the mirrored module
	// serial means that all steps have a fixed order. The microbatch then has one task and one partition of each
	// depot, nothing that others may overtake, and no Batch that runs beside other statements.
	serial  bool
	sources []orderSource
	log     *stepLog

	rng   *rand.Rand
	names int
	text  strings.Builder
}

type orderSource struct {
	depot string
	body  []Stmt
}

// orderPlace describes where the generator adds a statement.
type orderPlace struct {
	position string // the variable that holds the position
	runs     int    // how often the statement runs
	depth    int    // of nested blocks
	canBatch bool   // the code runs on task 0 of a microbatch, outside of any Batch, loop or operation
	inBatch  bool
}

func (at orderPlace) mayRepeat(times int) bool { return at.runs*times <= maxOrderRuns }

func (at orderPlace) nested() orderPlace {
	at.depth++
	return at
}

func newOrderModule(oc orderCase) *orderModule {
	m := &orderModule{orderCase: oc, rng: rand.New(rand.NewPCG(uint64(oc.seed), oc.n))}
	m.log = &stepLog{byRoute: map[string][]string{}}
	m.tasks, m.farTasks = 1<<m.rng.IntN(3), 4
	if oc.kind == microbatchKind && oc.n%2 == 0 {
		m.tasks, m.farTasks, m.serial = 1, 1, true
	}
	m.threads = 1 + m.rng.IntN(m.tasks)
	depots := [][]string{{"*own"}, {"*far"}, {"*own", "*far"}}[m.rng.IntN(3)]
	if oc.kind == queryKind {
		depots = []string{""}
	}
	for _, depot := range depots {
		m.describe(orderPlace{}, "source "+depot)
		m.sources = append(m.sources, orderSource{depot, m.body(depot)})
	}
	return m
}

func (m *orderModule) String() string {
	return fmt.Sprintf("%s %d on %d tasks and %d threads:\n%s", m.kind, m.n, m.tasks, m.threads, &m.text)
}

func (m *orderModule) define(withTopology bool) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*own", HashBy(byRemainder))
		setup.MirrorDepot("*far", "Other", "*far")
		setup.DeclareDepot("*appended", Disallow)
		topologies.Stream("appended").Source("*appended", "*p", Call(func(position string) {
			route, trail, _ := strings.Cut(position, "|")
			m.log.add("appended "+route, "appended "+trail)
		}, "*p"))
		if !withTopology {
			return
		}
		switch m.kind {
		case microbatchKind:
			mb := topologies.Microbatch("t")
			mb.DeclarePState("$$empty", MapSchema(Long, Long))
			for _, s := range m.sources {
				mb.Source(s.depot, "%mb", s.body...)
			}
		case streamKind:
			stream := topologies.Stream("t")
			stream.DeclarePState("$$empty", MapSchema(Long, Long))
			for _, s := range m.sources {
				stream.SourceWith(SourceOptions{Depot: s.depot, StartFrom: Beginning}, "*record", s.body...)
			}
		case queryKind:
			topologies.Stream("t0").DeclarePState("$$empty", MapSchema(Long, Long))
			topologies.Query("t", In("*records"), "*count", m.sources[0].body...)
		}
	})
}

func (m *orderModule) name(format string) string {
	m.names++
	return fmt.Sprintf(format, m.names)
}

func (m *orderModule) describe(at orderPlace, text string) {
	fmt.Fprintf(&m.text, "%s%s\n", strings.Repeat("    ", at.depth), text)
}

// body draws the statements of a source or a query.
func (m *orderModule) body(depot string) []Stmt {
	at := orderPlace{position: m.name("*p%d"), runs: orderRecords, depth: 1}
	switch m.kind {
	case streamKind:
		start := func(n int64) string { return fmt.Sprintf("%s %d|%d", depot, byRemainder(n), n) }
		return []Stmt{Call(start, "*record").Out(at.position), m.chain(&at)}
	case queryKind:
		at.inBatch = true
		start := func(n int) string { return fmt.Sprint("|", n) }
		return []Stmt{
			GlobalPartition(), ops.Range(0, "*records").Out("*record"), Call(start, "*record").Out(at.position),
			m.chain(&at), m.join(&at), OriginPartition(), aggs.Count().Out("*count"),
		}
	}
	// The position shows how many steps of the first source have run, which must be all of them for the second.
	start := func() string { return fmt.Sprintf("%s|%s after %d", depot, depot, m.log.count("*own")) }
	at.runs, at.canBatch = 1, true
	body := []Stmt{Call(start).Out(at.position)}
	for range m.rng.IntN(3) {
		body = append(body, m.batch(&at))
	}
	at.canBatch = !m.serial
	return append(body, m.branches(&at))
}

// advance returns a statement that logs a step, and binds the next position. reroute returns the step's route.
func (m *orderModule) advance(
	at *orderPlace, what string, v any, reroute func(route, trail string, task int) string,
) Stmt {
	label := m.name(what + "#%d")
	m.describe(*at, label)
	step := func(position string, v any, task int) string {
		route, trail, _ := strings.Cut(position, "|")
		trail = fmt.Sprintf("%s %s(%v)", trail, label, v)
		route = reroute(route, trail, task)
		if m.serial {
			route = ""
		}
		m.log.add(route, trail)
		return route + "|" + trail
	}
	previous := at.position
	at.position = m.name("*p%d")
	return Call(step, previous, v, ops.CurrentTaskID()).Out(at.position)
}

func sameRoute(route, _ string, _ int) string   { return route }
func afterHop(route, _ string, task int) string { return fmt.Sprint(route, ">", task) }
func ownRoute(_, trail string, task int) string { return fmt.Sprint(trail, "@", task) }

// chain draws a few statements that follow each other.
func (m *orderModule) chain(at *orderPlace) Stmt {
	var out []Stmt
	for range 1 + m.rng.IntN(4) {
		out = append(out, m.statement(at))
	}
	return Do(out...)
}

func (m *orderModule) statement(at *orderPlace) Stmt {
	mayNest := at.depth < 4
	for {
		switch n := m.rng.IntN(20); {
		case n < 6 && m.kind == microbatchKind && !at.inBatch && at.mayRepeat(orderRecords):
			return m.invoke(at)
		case n == 6 || n == 7 || n == 8:
			return m.hop(at)
		case n == 9 && at.mayRepeat(m.tasks):
			at.runs, at.canBatch = at.runs*m.tasks, false
			return Do(AllPartition(), m.advance(at, "AllPartition", ops.CurrentTaskID(), afterHop))
		case n == 10 && at.mayRepeat(2):
			i := m.name("*i%d")
			at.runs *= 2
			return Do(ops.Range(0, 2).Out(i), m.advance(at, "Range", i, sameRoute))
		case (n == 11 || n == 12) && mayNest:
			return m.branches(at)
		case n == 13 && mayNest && at.mayRepeat(2):
			return m.loop(at)
		case n == 14 && mayNest && !at.inBatch:
			return m.operation(at)
		case n == 15 && mayNest && at.canBatch && at.mayRepeat(orderRecords):
			return m.batch(at)
		case n == 16 && !m.serial:
			yield := []Stmt{YieldIfOvertime(), Async(func(context.Context) int { return 0 })}[m.rng.IntN(2)]
			return Do(yield, m.advance(at, "yield", 0, ownRoute))
		case n == 17:
			reroute := func(route, _ string, _ int) string { return route + " page" }
			return Do(LocalSelect("$$empty", Key(0)).AllowYield(), m.advance(at, "AllowYield", 0, reroute))
		case n == 18 && m.kind != queryKind && !m.serial:
			return Do(DepotAppend("*appended", at.position, NoAck), m.advance(at, "DepotAppend", 0, sameRoute))
		case n == 19:
			return m.advance(at, "step", 0, sameRoute)
		}
	}
}

func (m *orderModule) invoke(at *orderPlace) Stmt {
	record := m.name("*record%d")
	at.runs, at.canBatch = at.runs*orderRecords, false
	return Do(Invoke("%mb").Out(record), m.advance(at, "Invoke", record, afterHop))
}

func (m *orderModule) hop(at *orderPlace) Stmt {
	at.canBatch = false
	if m.rng.IntN(2) == 0 {
		return Do(GlobalPartition(), m.advance(at, "GlobalPartition", 0, afterHop))
	}
	return Do(HashPartition(at.position), m.advance(at, "HashPartition", 0, afterHop))
}

// branches draws several chains on one anchor. The last one continues.
func (m *orderModule) branches(at *orderPlace) Stmt {
	anchor, start := m.name("<a%d>"), *at
	out := []Stmt{Anchor(anchor)}
	for range 2 + m.rng.IntN(2) {
		m.describe(start, "Hook "+anchor)
		*at = start.nested()
		out = append(out, Hook(anchor), m.chain(at))
	}
	at.depth = start.depth
	return Do(out...)
}

// loop draws a loop that runs its body twice. Only the loop's counter leads from one iteration to the next.
func (m *orderModule) loop(at *orderPlace) Stmt {
	i, out := m.name("*i%d"), m.name("*p%d")
	inside := at.nested()
	inside.runs, inside.canBatch = 2*at.runs, false
	m.describe(*at, "Loop")
	loop := Loop(In(i, 0),
		Atomic(m.advance(&inside, "iteration", i, sameRoute), m.chain(&inside), Emit(inside.position)),
		If(ops.Lt(i, 1), Continue(ops.Inc(i))),
	).Out(out)
	at.position, at.runs, at.canBatch = out, inside.runs, false
	return loop
}

func (m *orderModule) operation(at *orderPlace) Stmt {
	name, parameter, out := m.name("%%op%d"), m.name("*p%d"), m.name("*p%d")
	inside := at.nested()
	inside.position, inside.canBatch = parameter, false
	m.describe(*at, "LocalOp")
	body := m.chain(&inside)
	call := Invoke(name, at.position).Out(out)
	at.position, at.runs, at.canBatch = out, inside.runs, false
	return Do(LocalOp(name, In(parameter), body, Emit(inside.position)), call)
}

// batch draws a Batch. The step after it logs how many steps of the Batch have run, which must be all of them.
func (m *orderModule) batch(at *orderPlace) Stmt {
	start := m.advance(at, "Batch", 0, ownRoute)
	inside := at.nested()
	inside.canBatch, inside.inBatch = false, true
	inside.runs *= orderRecords
	record := m.name("*record%d")
	body := []Stmt{
		Invoke("%mb").Out(record), m.advance(&inside, "Invoke", record, afterHop), m.chain(&inside), m.join(&inside),
	}
	finished := Call(func(position string) int {
		_, trail, _ := strings.Cut(position, "|")
		return m.log.count(trail + " Invoke")
	}, at.position)
	return Do(start, Batch(body...), m.advance(at, "finished", finished, ownRoute))
}

// join draws a join with one row for each key, and the statements of the next round. Rows from different tasks arrive
// in no particular order, so each gets its own route.
func (m *orderModule) join(at *orderPlace) Stmt {
	const keys = 5
	key, tag := m.name("*key%d"), m.name("*tag%d")
	keyOf := Call(func(position string) int { return int(crc32.ChecksumIEEE([]byte(position)) % keys) }, at.position)
	return Do(keyOf.Out(key),
		Gen(), ops.Range(0, keys).Out(key), ops.Inc(key).Out(tag),
		m.advance(at, "join", tag, ownRoute), m.hop(at))
}

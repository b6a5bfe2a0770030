package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"
)

// todoSetup is a system with the clients that load it.
type todoSetup struct {
	name            string
	system          todoSystem
	dir             string
	clients, flight int
	fleet           *fleet
	loads           loads
	lasts           time.Duration // of a round; 0 means loadFor
}

// loadFor is how long a system is under load in a round, without the warm-up.
const loadFor = time.Second

// begin starts a system; inMemory is without a folder.
func (s *todoSetup) begin(ctx context.Context, inMemory bool) (err error) {
	if !inMemory {
		if s.dir, err = os.MkdirTemp("", "ramaworkshop-bench-"); err != nil {
			return err
		}
	}
	return s.system.start(ctx, s.dir)
}

func (s *todoSetup) end() error {
	if s.fleet != nil {
		s.fleet.close()
	}
	err := s.system.stop()
	if s.dir != "" {
		err = errors.Join(err, os.RemoveAll(s.dir))
	}
	return err
}

// round loads the system for a moment more.
func (s *todoSetup) round(ctx context.Context) (err error) {
	if s.fleet == nil {
		if s.fleet, err = connect(ctx, s.system, 1, s.clients, s.flight); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	lasts := cmp.Or(s.lasts, loadFor)
	l, err := s.fleet.run(ctx, lasts/4, lasts)
	if err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	s.loads = append(s.loads, l)
	return nil
}

// rotate runs rounds of all systems in turn.
func rotate(ctx context.Context, systems []*todoSetup) error {
	for range 5 {
		for _, s := range systems {
			if err := s.round(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// withPostgres is PostgreSQL under the load of so many clients, or, where it is not installed, nil
// and the figure without it.
func withPostgres(f *Figure, clients, flight int) *todoSetup {
	p := findPostgres()
	if p == nil {
		f.skipPeer(noPostgres)
		return nil
	}
	return &todoSetup{name: "PostgreSQL", system: p, clients: clients, flight: flight}
}

func (f *Figure) note(format string, args ...any) {
	f.Note += sep(f.Note) + fmt.Sprintf(format, args...)
}

// noPostgres is the note of a figure that could not be compared with PostgreSQL.
const noPostgres = "PostgreSQL skipped (not installed)"

// noRedis is the note of a figure that could not be compared with Redis.
const noRedis = "Redis skipped (redis-server not found in PATH)"

// overRedis is the lowest ratio of todo-durable to Redis.
const overRedis = 1.5

// todoDurable measures the commands of 64 clients that wait for each, an fsync before every ack.
func todoDurable(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "todo-durable", What: "TodoApp commands/s in process, on disk, a sync before every ack, 64 clients in a " +
			"closed loop", Unit: "/s", AtLeast: 5,
		Peer: "PostgreSQL with one stored function call per command and synchronous commit, 64 connections",
	}
	ours := &todoSetup{name: "ours", system: &todoEngine{}, clients: 64, flight: 1}
	pg := withPostgres(&f, 64, 1)
	var lua *todoSetup
	if r := findRedis(); r != nil {
		lua = &todoSetup{name: "Redis with a Lua script and appendfsync always", system: r, clients: 64, flight: 1}
	} else {
		f.note(noRedis)
	}
	systems := []*todoSetup{ours}
	for _, s := range []*todoSetup{pg, lua} {
		if s != nil {
			systems = append(systems, s)
		}
	}
	for _, s := range systems {
		defer func() { err = errors.Join(err, s.end()) }()
		if err := s.begin(ctx, false); err != nil {
			return f, fmt.Errorf("%s: %w", s.name, err)
		}
	}
	if err := rotate(ctx, systems); err != nil {
		return f, err
	}
	f.Value = ours.loads.rate()
	if pg != nil {
		f.PeerValue, f.Ratio = pg.loads.rate(), ours.loads.ratio(pg.loads)
	}
	f.note("%s", ours.loads.latencies())
	for _, s := range systems[1:] {
		f.note("%s: %.0f/s, ratio %.2f, %s", s.name, s.loads.rate(), ours.loads.ratio(s.loads), s.loads.latencies())
		if s == lua && ours.loads.ratio(s.loads) < overRedis {
			f.miss("the ratio to Redis is below %.2f", overRedis)
		}
		if ours.loads.p99() >= s.loads.p99() {
			f.miss("p99 latency is not lower than that of %s", s.name)
		}
	}
	return f, nil
}

// postgresBest are the ways to keep commands in flight that are tried on PostgreSQL: connections, and
// how many commands are in the pipeline of each.
var postgresBest = []struct{ clients, flight int }{{64, 1}, {128, 1}, {256, 1}, {64, 16}, {16, 64}}

// todoPipelined measures the commands with 1,024 in flight against PostgreSQL in the fastest of
// several ways.
func todoPipelined(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "todo-pipelined", What: "TodoApp commands/s in process, on disk, a sync before every ack, 1,024 in flight: " +
			"16 clients with 64 each", Unit: "/s", AtLeast: 15,
		Peer: "PostgreSQL with one stored function call per command and synchronous commit, using the fastest client setup",
	}
	ours := &todoSetup{name: "ours", system: &todoEngine{}, clients: 16, flight: 64}
	systems := []*todoSetup{ours}
	pg := withPostgres(&f, 0, 0)
	if pg != nil {
		systems = append(systems, pg)
	}
	for _, s := range systems {
		defer func() { err = errors.Join(err, s.end()) }()
		if err := s.begin(ctx, false); err != nil {
			return f, fmt.Errorf("%s: %w", s.name, err)
		}
	}
	if pg != nil {
		if err := pg.choose(ctx); err != nil {
			return f, err
		}
	}
	if err := rotate(ctx, systems); err != nil {
		return f, err
	}
	f.Value = ours.loads.rate()
	f.note("%s", ours.loads.latencies())
	if pg != nil {
		f.PeerValue, f.Ratio = pg.loads.rate(), ours.loads.ratio(pg.loads)
		f.note("PostgreSQL with %d connections and a pipeline depth of %d: %s", pg.clients, pg.flight,
			pg.loads.latencies())
	}
	return f, nil
}

// choose tries the ways of postgresBest and keeps the fastest.
func (s *todoSetup) choose(ctx context.Context) error {
	best := 0.0
	for i, way := range postgresBest {
		fleet, err := connect(ctx, s.system, 1000*(i+1), way.clients, way.flight)
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		l, err := fleet.run(ctx, loadFor/4, loadFor/2)
		fleet.close()
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		if l.rate > best {
			best, s.clients, s.flight = l.rate, way.clients, way.flight
		}
	}
	return nil
}

// todoInMemory measures the commands in memory with 1,024 in flight.
func todoInMemory(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "todo-memory", What: "TodoApp commands/s in process, in memory, 1,024 in flight: 16 clients with 64 each",
		Unit: "/s", AtLeast: 1, Peer: "Redis with a Lua script and no persistence, 16 connections with pipelines of 64",
	}
	deep := &todoSetup{name: "1,024 in flight", system: &todoEngine{}, clients: 16, flight: 64}
	flat := &todoSetup{name: "64 clients in a closed loop", system: &todoEngine{}, clients: 64, flight: 1}
	systems := []*todoSetup{deep, flat}
	var lua *todoSetup
	if r := findRedis(); r != nil {
		lua = &todoSetup{name: "Redis", system: r, clients: deep.clients, flight: deep.flight}
		systems = append(systems, lua)
	} else {
		f.skipPeer(noRedis)
	}
	for _, s := range systems {
		defer func() { err = errors.Join(err, s.end()) }()
		if err := s.begin(ctx, true); err != nil {
			return f, err
		}
	}
	if err := rotate(ctx, systems); err != nil {
		return f, err
	}
	f.Value = deep.loads.rate()
	f.note("%s; %s: %.0f/s, %s", deep.loads.latencies(), flat.name, flat.loads.rate(), flat.loads.latencies())
	if lua != nil {
		f.PeerValue, f.Ratio = lua.loads.rate(), deep.loads.ratio(lua.loads)
		f.note("%s: %s", lua.name, lua.loads.latencies())
	}
	return f, nil
}

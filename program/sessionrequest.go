package program

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// Request is an operation on a session other than running code. At most one field is set; the zero value only asks for
// Answer.Catalog. All others but Connect need a simulated session.
type Request struct {
	// Connect replaces the cluster in the variable c.
	Connect *Connection
	// Crash is the task that crashes after its next write. sched.AnyTask selects the task that last wrote to a PState.
	Crash *int
	// Lose drops the next hop.
	Lose bool
	// Wait advances the clock.
	Wait *Wait
	// Append appends records of Main.
	Append []Record
	// Literal appends a record. If Answer.Ran is not set, nothing has happened.
	Literal *LiteralAppend
	// Preview asks for Answer.Matches, and Keys for Answer.Keys.
	Preview *Preview
	Keys    *KeysRequest
	// Peek asks for Answer.Peeked.
	Peek *Peek
	// Literals asks for the Go syntax of encoded values, with the types of the session.
	Literals [][]byte
	// ObserveMain is for the function ObserveMain.
	ObserveMain bool
}

// Wait lets Least pass, and then more time while retries are pending, up to Most in total.
type Wait struct{ Least, Most time.Duration }

// Catalog describes the cluster in the variable c, and the session's TestPStates.
type Catalog struct {
	Modules []ModuleNames
	// Error is the reason why modules are missing, or "".
	Error string
	// TestPStates are the names of the variables that hold one.
	TestPStates []string
	// Declared lists the session's names, and IDs has the values of the variables that hold a UUID.
	Declared []string
	IDs      map[string]uuid.UUID
	// Simulated is set if the cluster is a simulation of a simulated session. The other fields apply only then.
	Simulated bool
	// Examples are generated records for the depots.
	Examples []Record
	// Elapsed is the simulated time since the start.
	Elapsed time.Duration
	// Faults are the requested faults that have not occurred yet.
	Faults []sched.Fault
	// Unfinished is set if a record still has to be processed or retried.
	Unfinished bool
}

// ModuleNames lists the objects of a module that a client can use.
type ModuleNames struct {
	Name                     string
	Tasks                    int
	Depots, PStates, Queries []string
	// Inputs has the number of arguments of each query.
	Inputs map[string]int
}

// For returns the names that can follow the command append, select or query.
func (m ModuleNames) For(command string) []string {
	return map[string][]string{"append": m.Depots, "select": m.PStates, "query": m.Queries}[command]
}

const requestName = "request"

// Do performs a request. Canceling ctx interrupts it.
func (s *Session) Do(ctx context.Context, r Request) (*Answer, error) {
	return s.request(ctx, requestName, frameRequest, r)
}

func (s *sessionChild) do(ctx context.Context, r Request) error {
	if r.ObserveMain {
		return s.observeMain(ctx)
	}
	s.out.Store(sandbox.NewOutput(s.l.Stdout(), 0))
	runenv.ForgetWarnings()
	var out sessionResult
	var err error
	switch {
	case r.Connect != nil:
		s.connect(*r.Connect)
	case s.sim == nil || reflect.ValueOf(r).IsZero():
		out.Catalog = s.catalog()
	case r.Preview != nil:
		err = recovering(func() (err error) {
			out.Matches, err = s.preview(*r.Preview)
			return err
		})
	case r.Keys != nil:
		out.Keys = s.storedKeys(*r.Keys)
	case r.Literals != nil:
		for _, encoded := range r.Literals {
			v, failure := value.Decode(encoded)
			out.Literals, err = append(out.Literals, govalue.ForPrompt(v)), cmp.Or(err, failure)
		}
	case s.sim.currentFaults() == nil:
		err = errors.New("the variable c is not a simulated cluster; enter reset to get one")
	case r.Peek != nil:
		out.Peeked, err = s.peek(*r.Peek)
	case r.Crash != nil && *r.Crash == sched.AnyTask:
		s.sim.currentFaults().crashLastWriter()
	case r.Crash != nil:
		s.sim.currentFaults().injectNext(sched.Stop, *r.Crash)
	case r.Literal != nil:
		out.Ran, err = s.appendLiteral(r.Literal)
	case r.Lose:
		s.sim.currentFaults().injectNext(sched.Lose, sched.AnyTask)
	case r.Wait != nil:
		out.Waited = s.sim.currentFaults().wait(s.ctx, r.Wait.Least, r.Wait.Most)
	default:
		err = s.appendRecords(r.Append)
	}
	if r.Wait != nil || r.Append != nil || out.Ran {
		s.settle()
	}
	return s.sendResult(ctx, out, nil, err)
}

func (s *sessionChild) catalog() *Catalog {
	c := &Catalog{Declared: s.Names(), IDs: map[string]uuid.UUID{}}
	for _, name := range c.Declared {
		if id := variableAs[uuid.UUID](s, name); id != uuid.Nil {
			c.IDs[name] = id
		}
		if variableAs[*rama.TestPState](s, name) != nil {
			c.TestPStates = append(c.TestPStates, name)
		}
	}
	client, ok := ramabridge.Client(s.cluster()).(interface {
		Modules(context.Context) ([]string, error)
		Describe(module string) (*task.Program, error)
	})
	if !ok {
		return c
	}
	modules, err := client.Modules(s.ctx)
	for _, module := range modules {
		p, failure := client.Describe(module)
		if failure != nil {
			err = failure
			continue
		}
		c.Modules = append(c.Modules, NamesOf(p))
	}
	if err != nil {
		c.Error = err.Error()
	}
	if simulated := s.simClient(); simulated != nil && s.sim.currentFaults() != nil {
		f := s.sim.currentFaults()
		c.Simulated, c.Examples, c.Faults, c.Unfinished = true, simulated.examples, f.pending(), f.sim.HasPendingWork()
		c.Elapsed = time.Duration(max(0, f.sim.NowMillis()-sched.SimStart)) * time.Millisecond
	}
	return c
}

// NamesOf lists the objects of a module that a client can use.
func NamesOf(p *task.Program) ModuleNames {
	m := ModuleNames{Name: p.Name, Tasks: p.Tasks, Inputs: map[string]int{}}
	for _, d := range p.Depots {
		if d.Mirror == nil && d.Every == 0 && !d.Disallow {
			m.Depots = append(m.Depots, d.Name)
		}
	}
	for _, ps := range p.PStates {
		if ps.Mirror == nil && !ps.Private {
			m.PStates = append(m.PStates, ps.Name)
		}
	}
	for _, q := range p.Queries {
		m.Queries = append(m.Queries, q.Name)
		m.Inputs[q.Name] = q.Inputs
		if q.Program != nil {
			m.Inputs[q.Name] = q.Program.Inputs()
		}
	}
	return m
}

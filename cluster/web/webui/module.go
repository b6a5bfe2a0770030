package webui

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

var errBadRequest = errors.New("invalid form data")

// topology is the template data for one topology of a module.
type topology struct {
	Name, Kind string
	Reads      []string // the depots that the topology reads
	Paused     bool
	// Problem is the text of the first problem that affects the topology, or "".
	Problem string
	// Failing has up to maxRows of the topology's failing records, and Unlisted counts the others.
	Failing  []status.Failing
	Unlisted int
	// MayBeValid is set if another problem makes valid records fail, so that none should be skipped.
	MayBeValid bool
	Partial    bool // true if some workers are unavailable
	Unknown    bool // true if the topology's status is unknown
}

type moduleBody struct {
	status.Module
	Topologies []topology
	Latest     []operation
	Options    []setting
	Of         []target
	Charts     charts
	Bars       bars
	Uneven     string
	Troubles   []telemetry.Trouble
	Vitals     []vital
}

// setting is a dynamic option that has been set, with its default and help text.
type setting struct {
	Target, Name, Value, Default, Help string
}

// A target is a group of depots or topologies that accept the same dynamic options. In Names, an empty string stands
// for the module itself.
type target struct {
	Names   []string
	Options []choice
}

// Kind returns what the target consists of: "depots" or "topologies".
func (t target) Kind() string {
	if strings.HasPrefix(t.Names[0], "*") {
		return "depots"
	}
	return "topologies"
}

// Rejected returns r if it was submitted with the target's form, and otherwise nil.
func (t target) Rejected(r *rejectedOption) *rejectedOption {
	if r == nil || !slices.Contains(t.Names, r.Of) {
		return nil
	}
	return r
}

type choice struct{ Name, Help, Default string }

// program returns the cluster client, and the description of the requested module's depots, PStates and topologies.
func (a *pageRequest) program() (*client.Opened, *task.Program, error) {
	m, err := a.snapshot.State.Module(a.r.PathValue("module"))
	if err != nil {
		return nil, nil, err
	}
	if m.Now() == nil {
		return nil, nil, fmt.Errorf("module %s is not running: %s", m.Name, m.Reason)
	}
	// Fail immediately instead of waiting for workers that are down.
	if r := status.RowOf(m); r.Condition == status.Condition(status.Down) {
		return nil, nil, fmt.Errorf("module %s %s", m.Name, r.Summary())
	}
	c, err := a.Open(a.ctx)
	if err != nil {
		return nil, nil, err
	}
	p, err := status.Within(a.ctx, func() (*task.Program, error) { return c.Program(m.Name) })
	return c, p, err
}

func (a *pageRequest) module() (string, any, error) {
	name := a.r.PathValue("module")
	if _, err := a.snapshot.State.Module(name); err != nil {
		return "", nil, err
	}
	c, err := a.Open(a.ctx)
	if err != nil {
		return "", nil, err
	}
	b := moduleBody{}
	b.Module = status.Known(a.snapshot, name)
	// Send the requests concurrently, so that a slow worker does not delay the other requests.
	var wg sync.WaitGroup
	var p *task.Program
	r := &readings{}
	if b.Condition != status.Condition(status.Down) && len(b.Instances) > 0 {
		wg.Go(func() { p, _ = status.Within(a.ctx, func() (*task.Program, error) { return c.Program(name) }) })
		wg.Go(func() {
			r = a.readingsOf(name)
			b.Troubles, b.Vitals = r.troubles, r.vitals(a.snapshot.State.Modules[name], history{})
		})
	}
	b.Latest = a.latestOperations(b.Operations, 10)
	for _, o := range b.Module.Options {
		b.Options = append(b.Options, setting{
			o.Target, o.Name, string(o.Value), value.String(task.OptionDefault(o.Name)), task.OptionHelp(o.Name),
		})
	}
	b.Charts = a.moduleCharts(c, name)
	if w := b.Charts.Window; b.Charts.available() {
		s, err := status.Within(a.ctx, func() (monitoring.Shares, error) { return monitoring.SharesOf(a.ctx, c, name, w) })
		if err == nil {
			b.Bars = barsOf(s.Tasks, "Share of the load per task, last "+w.Label, "Task", inPercent)
			if slices.ContainsFunc(s.Points, func(p monitoring.Share) bool { return p.Most > telemetry.MinHotLoad }) {
				b.Uneven = skewWarning(s.Tasks, "the load in the last "+w.Label)
			}
		}
	}
	wg.Wait()
	b.Row = a.checked(a.snapshot.State.Modules[name])
	if h := a.health(name); h != nil {
		b.Health = *h
	}
	if p != nil {
		b.Topologies, b.Of, b.Objects = topologies(p, a.health(name), b.Problems), targets(p), status.Objects(p)
	}
	return name, b, nil
}

// topologies returns a module's topologies, ordered by kind. h is nil if the workers have not answered yet.
func topologies(p *task.Program, h *status.Health, problems []status.Problem) []topology {
	var out []topology
	for _, s := range p.Streams {
		out = append(out, topology{Name: s.Name, Kind: "stream", Reads: status.Reads(p, s.Sources)})
	}
	for _, m := range p.Microbatches {
		out = append(out, topology{Name: m.Name, Kind: "microbatch", Reads: status.Reads(p, m.Sources)})
	}
	for _, q := range p.Queries {
		out = append(out, topology{Name: q.Name, Kind: "query"})
	}
	for i := range out {
		t := &out[i]
		if at := slices.IndexFunc(problems, func(problem status.Problem) bool { return problem.Affects(p, i) }); at >= 0 {
			t.Problem = problems[at].Text
		}
		t.Unknown = h == nil || !h.Complete()
		if h == nil {
			continue
		}
		t.Partial, t.MayBeValid = len(h.Missing) > 0, h.OtherCause() != ""
		t.Paused = isPaused(h, t.Name)
		_, failing := status.Waiting(lists.Filter(h.Failing, func(f status.Failing) bool { return f.Topology == t.Name }))
		t.Failing, t.Unlisted = failing[:min(len(failing), maxRows)], max(0, len(failing)-maxRows)
	}
	return out
}

// isPaused reports whether a topology is known to be paused. h may be nil.
func isPaused(h *status.Health, topology string) bool {
	return h != nil && slices.ContainsFunc(h.Microbatches, func(b status.Microbatch) bool {
		return b.Topology == topology && b.Paused
	})
}

// targets lists everything that a dynamic option can be set on: first the module, then its topologies and depots.
// Topologies and depots that accept the same options share one entry.
func targets(p *task.Program) []target {
	var names []string
	for _, t := range topologies(p, nil, nil) {
		names = append(names, t.Name)
	}
	for _, d := range p.Depots {
		if d.Mirror == nil {
			names = append(names, d.Name)
		}
	}
	var out []target
	for _, name := range append([]string{""}, names...) {
		var options []choice
		for _, o := range p.OptionNames(name) {
			options = append(options, choice{o, task.OptionHelp(o), value.String(task.OptionDefault(o))})
		}
		i := slices.IndexFunc(out, func(t target) bool { return t.Names[0] != "" && slices.Equal(t.Options, options) })
		if i < 0 {
			i = len(out)
			out = append(out, target{Options: options})
		}
		out[i].Names = append(out[i].Names, name)
	}
	return out
}

type topologyBody struct {
	topology
	Troubles []telemetry.Trouble
	Charts   charts
	Lags     []lag
}

func (a *pageRequest) topology() (string, any, error) {
	c, p, err := a.program()
	if err != nil {
		return "", nil, err
	}
	name, all := a.r.PathValue("name"), topologies(p, nil, nil)
	i := slices.IndexFunc(all, func(t topology) bool { return t.Name == name })
	if i < 0 {
		return "", nil, status.NoObject(p, "topology", name)
	}
	var b topologyBody
	// Send the requests concurrently, so that a slow worker does not delay the other requests.
	var wg sync.WaitGroup
	wg.Go(func() {
		r := a.readingsOf(p.Name)
		if r.lags == nil {
			r.lags = status.LagsOf(a.ctx, c, p, reportsOf(r.workers))
		}
		b.Lags = lagsOf(p.Name, status.TopologyLags(r.lags, name))
		for _, t := range r.troubles {
			if t.Topology == name {
				b.Troubles = append(b.Troubles, t)
			}
		}
	})
	wg.Go(func() { b.Charts = a.topologyCharts(c, p.Name, all[i]) })
	wg.Wait()
	b.topology = topologies(p, a.health(p.Name), nil)[i]
	return name, b, nil
}

// setPaused pauses or resumes a microbatch topology.
func (a *pageRequest) setPaused(paused bool) error {
	c, p, err := a.program()
	if err != nil {
		return err
	}
	return c.PauseMicrobatch(a.ctx, p.Name, a.r.PathValue("name"), paused)
}

// skip makes a stream topology skip a failing record.
func (a *pageRequest) skip() error {
	c, p, err := a.program()
	if err != nil {
		return err
	}
	partition, err1 := strconv.Atoi(a.r.PostFormValue("partition"))
	offset, err2 := strconv.ParseInt(a.r.PostFormValue("offset"), 10, 64)
	if err := cmp.Or(err1, err2); err != nil {
		return fmt.Errorf("%w: %w", errBadRequest, err)
	}
	return c.Skip(a.ctx, p.Name, a.r.PathValue("name"), a.r.PostFormValue("depot"), a.r.PostFormValue("source"),
		partition, offset)
}

func (a *pageRequest) setOption() error {
	c, p, err := a.program()
	if err != nil {
		return err
	}
	of, option, text := a.r.PostFormValue("of"), a.r.PostFormValue("option"), a.r.PostFormValue("value")
	v, err := valuejson.Parse([]byte(strings.TrimSpace(text)), valuejson.Plain)
	if err != nil {
		err = fmt.Errorf("%w: %q is not a valid value; write a number such as 1000 or 0.5, or true or false",
			task.ErrOption, value.Cut(text, value.Quoted))
	} else {
		err = c.SetOption(a.ctx, p.Name, of, option, v)
	}
	if errors.Is(err, task.ErrOption) {
		return &rejectedOption{err, of, option, text}
	}
	return err
}

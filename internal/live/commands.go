package live

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// Limits of the wait command.
const (
	// maxRetryWait bounds a wait without a duration, because a poison record is retried forever.
	maxRetryWait = 3 * time.Minute
	maxWait      = 365 * 24 * time.Hour
)

func needsSimulation(c syntax.Command) error {
	return refuse(`%s needs a simulation; use "ramaworkshop repl --live", or the prompt of an exercise`, c.Word)
}

// command runs a short command that is part of the list of inputs.
func (p *process) command(ctx context.Context, c syntax.Command, typed bool) (*program.Answer, error) {
	if err := c.Check(p.session.Declares); err != nil && c.Word != "use" {
		return nil, refusal(err.Error())
	}
	if !p.o.Simulated || p.realData { // otherwise every answer has updated the catalog
		a, err := p.session.Do(ctx, program.Request{})
		if err != nil || a.Catalog == nil {
			return a, err
		}
		p.track(a)
	}
	switch c.Word {
	case "append", "select", "query":
		e, err := p.expand(ctx, c)
		if err != nil {
			return nil, err
		}
		p.expansion = e
		p.emit(Expansion, "%s", e.code)
		return p.session.RunInput(ctx, program.Input{Text: e.code, Automatic: !typed})
	case "use":
		return &program.Answer{}, p.use(strings.Trim(c.Args, `"`))
	}
	request, err := p.request(c)
	if err != nil {
		return nil, err
	}
	a, err := p.session.Do(ctx, request)
	if err == nil {
		p.current.waited = a.Waited
	}
	return a, err
}

func (p *process) use(module string) error {
	if len(p.catalog.Modules) == 0 {
		return p.noModule()
	}
	if !slices.Contains(p.moduleNames(), module) {
		return refuse("use needs the name of a running module: %s", strings.Join(p.moduleNames(), ", "))
	}
	p.module = module
	return nil
}

func (p *process) moduleNames() (names []string) {
	for _, m := range p.catalog.Modules {
		names = append(names, m.Name)
	}
	return names
}

func (p *process) noModule() error {
	switch {
	case p.catalog.Error != "":
		return refusal(p.catalog.Error)
	case p.problem != "":
		return refuse("no module is running, because the code has an error; fix it first")
	}
	return refuse("no module is running; launch one with c.Launch(ctx, MODULE, Launch{Tasks: 4})")
}

// request converts a command that controls the simulation.
func (p *process) request(c syntax.Command) (r program.Request, err error) {
	switch {
	case !p.o.Simulated:
		return r, needsSimulation(c)
	case c.Word == "wait":
		r.Wait, err = parseWait(c.Args, p.current.waited)
	case len(p.catalog.Modules) == 0:
		return r, p.noModule()
	case c.Word == "crash":
		r.Crash, err = p.parseTask(c.Args)
	case c.Args != "":
		return r, refusal(c.Usage())
	case c.Word == "lose":
		r.Lose = true
	case c.Word != "load":
		return r, refuse("%s cannot be an input of a sample", c.Word)
	case len(p.main.Records) == 0:
		return r, refuse("there are no records to load, because no Main appends any; use append instead")
	default:
		r.Append = p.main.Records
	}
	return r, err
}

// parseWait parses the argument of wait. waited is how long the same input took before a replay, or 0.
func parseWait(text string, waited time.Duration) (*program.Wait, error) {
	if text == "" {
		return &program.Wait{Least: waited, Most: maxRetryWait}, nil
	}
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	if err != nil || d < time.Millisecond || d > maxWait {
		return nil, refuse("wait needs a duration from 1ms to 8760h, such as 30s, 5m or 1h30m")
	}
	return &program.Wait{Least: cmp.Or(waited, d.Truncate(time.Millisecond))}, nil
}

func (p *process) parseTask(text string) (*int, error) {
	if text == "" {
		return new(sched.AnyTask), nil
	}
	tasks := 0
	for _, m := range p.catalog.Modules {
		tasks = max(tasks, m.Tasks)
	}
	n, err := strconv.Atoi(strings.TrimPrefix(text, "task "))
	if err != nil || n < 0 || n >= tasks {
		return nil, refuse("crash needs a task number from 0 to %d", tasks-1)
	}
	return &n, nil
}

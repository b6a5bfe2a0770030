package grade

import (
	"cmp"
	"context"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

// memory says which in-memory state to reset during a run, to test whether the learner's module depends on it. The zero
// value resets nothing.
//
// In the lists below, a name that starts with * is a task global. Any other name is a Go variable.
type memory struct {
	// perCluster lists the variables that are reset to their initial state for each new cluster.
	perCluster []string
	// perRestart lists the variables and task globals that are reset between requests, to imitate a worker restart. The
	// reset happens only if the cluster is idle.
	perRestart []string
	// If brief is set, the grader saves time. It skips expensive checks such as T.Budget, and it skips large scenarios
	// once it has made enoughRequests requests.
	brief bool

	globals  []string // the names of the task globals that the modules declare
	requests int      // the number of requests up to the first failed check
	failed   bool
}

// enoughRequests is the number of client requests after which a brief run (memory.brief) skips large scenarios.
const enoughRequests = 20

func (m *memory) isBrief() bool { return m != nil && m.brief }

// attach sets up a new simulated cluster to reveal whether the learner's module depends on in-memory state. It resets
// the variables in m.perCluster now. Between client requests, a hook imitates a worker restart by resetting everything
// in m.perRestart.
func (m *memory) attach(s *sched.Sim) {
	for _, v := range answer.variables {
		if slices.Contains(m.perCluster, v.name) {
			v.initial.Restore()
		}
	}
	var modules []*task.Program
	s.OnRequest = func(module *task.Program, idle func() []*task.Thread) {
		if !m.failed {
			m.requests++
		}
		if !slices.Contains(modules, module) {
			modules = append(modules, module)
			m.onLaunch(module)
		} else if len(m.perRestart) > 0 {
			m.restart(idle())
		}
	}
}

// onLaunch saves the launch-time values of the variables in m.perRestart, so that restart can restore them. It also
// collects the names of the module's task globals.
func (m *memory) onLaunch(module *task.Program) {
	for _, g := range module.Globals {
		if !slices.Contains(m.globals, g.Name) {
			m.globals = append(m.globals, g.Name)
		}
	}
	for v := range m.lostVariables {
		v.launched = snapshot.Take(v.value)
	}
}

func (m *memory) restart(threads []*task.Thread) {
	if len(threads) == 0 {
		return
	}
	for v := range m.lostVariables {
		cmp.Or(v.launched, v.initial).Restore()
	}
	for _, th := range threads {
		th.ResetGlobals(m.perRestart)
	}
}

func (m *memory) lostVariables(yield func(*variable) bool) {
	if len(m.perRestart) == 0 {
		return
	}
	for _, v := range slices.Concat(answer.variables, answer.locals) {
		if slices.Contains(m.perRestart, v.name) && !yield(v) {
			return
		}
	}
}

// outcome holds the result and the journal of one run of a grader.
type outcome struct {
	Result
	entries  []*journal.Entry
	memory   *memory
	evidence *evidence
}

// failure returns the first failed check, or the zero Check if none failed.
func (o outcome) failure() Check { return firstFailure(o.Checks) }

func firstFailure(checks []Check) Check {
	for _, c := range checks {
		if c.Status == NotYet {
			return c
		}
	}
	return Check{}
}

// failsBefore reports whether o failed at a point that the other run got past. That is, the other run either passed, or
// failed later and in a different way.
func (o outcome) failsBefore(other outcome) bool {
	a, b := o.failure(), other.failure()
	return o.Status == NotYet && (other.Status == Passed ||
		other.Status == NotYet && o.memory.requests < other.memory.requests && (a.Finding != b.Finding || a.Got != b.Got))
}

// withCause rewrites the first failed check to explain the real cause of the failure. The given text replaces the
// check's advice, but the wrong value is still shown. All other failed checks are dropped.
func (o outcome) withCause(code, at, text string) outcome {
	c := o.failure()
	// A "differs-from-model" message only describes the wrong value and gives no advice, so all of it can be kept.
	if c.Code == "differs-from-model" && !strings.Contains(c.Finding, "\n") {
		text += "\n" + c.Finding
	} else if first := firstSentence.FindString(c.Finding); c.Want != "" && first != "" {
		text += "\n" + strings.TrimSpace(first)
	}
	c.Code, c.Finding, c.At = code, text, at
	o.Checks = append(slices.DeleteFunc(slices.Clone(o.Checks), func(c Check) bool { return c.Status == NotYet }), c)
	return o
}

var firstSentence = regexp.MustCompile(`^[^;\n]*?\.(\s|$)`)

// checkMemory catches a module that keeps data only in memory, where a crash would lose it. It runs the grader again,
// and this time resets the module's task globals and Go variables between requests. A module that uses them only as a
// cache still passes.
//
// It returns the outcome to report, and whether the reset made the module fail.
func checkMemory(ctx context.Context, grader func(t *T), o Options, graded outcome) (outcome, bool) {
	if graded.memory.requests == 0 || graded.Status == CouldNotJudge {
		return graded, false
	}
	var variables []string
	places := map[string]string{}
	for _, v := range slices.Concat(answer.variables, answer.locals) {
		if places[v.name] == "" && v.initial.Changed() {
			variables, places[v.name] = append(variables, v.name), v.at
		}
	}
	suspects := slices.Concat(variables, graded.memory.globals)
	if len(suspects) == 0 {
		return graded, false
	}
	if c := graded.failure(); len(variables) > 0 && c.Code != notDeterministic &&
		(answer.advice[c.Code].InMemory || strings.Contains(c.Finding, "Go variable")) {
		graded.Labels.InMemory = true
		return graded, true // the grader has already given an explanation that is specific to the exercise
	}
	env := runenv.Get()
	env.Stdout = io.Discard
	defer runenv.Set(runenv.Set(env))
	o.FailFast, o.Progress = true, nil
	quick := o
	quick.Journal = nil
	runResetting := func(names []string, o Options) outcome {
		return runSeed(ctx, grader, graded.Seed, o, &memory{perCluster: variables, perRestart: names, brief: true})
	}
	if lost := runResetting(suspects, quick); lost.Status == NotYet && lost.failsBefore(runResetting(nil, quick)) {
		names := narrowSuspects(suspects, func(others []string) bool {
			return lost.failsBefore(runResetting(others, quick))
		})
		if recorded := runResetting(suspects, o); recorded.Status == NotYet {
			lost = recorded
		}
		lost.Labels.InMemory = true
		return lost.withCause("state-in-memory", cmp.Or(places[names[0]], answer.globals[names[0]]),
			"Your module keeps state in "+describeMemory(names)+". That state exists only in one worker's memory, so a "+
				"crash or restart loses it. The grader reset it between requests, as a restart would, and this check "+
				"failed. Store the state in a PState. Use memory only for data that can be rebuilt, such as a cache."), true
	}
	if graded.Status == NotYet && len(variables) > 0 &&
		graded.failsBefore(runSeed(ctx, grader, graded.Seed, quick, &memory{perCluster: variables})) {
		graded.Labels.InMemory = true
		return graded.withCause("state-in-memory", places[variables[0]],
			"Your module modifies "+describeMemory(variables)+". This check failed because data from an earlier cluster "+
				"was still there. A Go variable belongs to one process: other workers cannot see it, and a crash loses it. "+
				"Store state in a PState, and keep a cache in a task global."), true
	}
	return graded, false
}

// narrowSuspects tries to find the one Go variable or task global in which a module keeps its state. For example, with
// the suspects a, b and c, it returns just a if the module still passes when b and c are reset. If it cannot single one
// out, it returns all suspects.
func narrowSuspects(suspects []string, survivesLossOf func(others []string) bool) []string {
	for i := range suspects {
		if len(suspects) > 1 && survivesLossOf(slices.Concat(suspects[:i], suspects[i+1:])) {
			return suspects[i : i+1]
		}
	}
	return suspects
}

func describeMemory(names []string) string {
	var parts []string
	for _, name := range names {
		if strings.HasPrefix(name, "*") {
			parts = append(parts, "the task global "+name)
		} else {
			parts = append(parts, "the Go variable "+name)
		}
	}
	return strings.Join(parts, " and ")
}

package grade

import (
	"reflect"
	"sync"
)

// Hooks lets instrumented learner code report its variables and constants to the grader. Only the code that
// exercises.Instrument generates should call its methods. Registrations apply to the current or next call of [Run]. The
// "at" argument of each method is a source position.
type Hooks struct{}

// answerFacts holds the variables and constants that were registered through Hooks.
type answerFacts struct {
	running   bool
	variables []*variable // the package-level variables
	// locals holds the local variables of the functions that define modules. Each call of such a function registers its
	// variables again.
	locals  []*variable
	globals map[string]string
	numbers []number
	// setLimit is the largest capacity that the learner gave a bounded set (see Hooks.SetLimit).
	setLimit number
	capSets  bool
}

// answer holds everything that Hooks has registered about the learner's file. The variable is global, so only one call
// of Run may be active at a time.
var (
	answer  answerFacts
	hooksMu sync.Mutex // guards answer, because a learner's Main can define modules concurrently
)

type number struct {
	at string
	n  int
}

// variable is a Go variable in the learner's source.
type variable struct {
	name, at string
	value    reflect.Value
	// initial is the variable's value after its initialization. launched is its value after the latest module launch.
	initial, launched *snapshot
}

// maxLocals limits the length of answer.locals. A fault search runs a module's definition function thousands of times,
// and each call registers new local variables.
const maxLocals = 1000

// Reset discards all registered variables and constants. Some may be left over from a previous grading that failed
// before it called Run.
func (Hooks) Reset() { answer = answerFacts{} }

// Variable registers a pointer to one of the learner's variables, with the variable's source position and name. The
// variable is either package-level, or local to a function that defines a module.
func (Hooks) Variable(at, name string, pointer any) {
	hooksMu.Lock()
	defer hooksMu.Unlock()
	v := &variable{name: name, at: at, value: reflect.ValueOf(pointer).Elem()}
	if !answer.running {
		answer.variables = append(answer.variables, v)
	} else if len(answer.locals) < maxLocals {
		v.initial = takeSnapshot(v.value)
		answer.locals = append(answer.locals, v)
	}
}

// TaskGlobal registers the source position of a task global, which is an in-memory value that each task keeps.
func (Hooks) TaskGlobal(at, name string) {
	if answer.globals == nil {
		answer.globals = map[string]string{}
	}
	answer.globals[name] = at
}

// Number registers the integer constant n, found at the position at in the learner's source. LateDuplicates tests
// whether such a constant limits how many IDs the module remembers.
func (Hooks) Number(at string, n int64) {
	if n <= maxWindow {
		answer.numbers = append(answer.numbers, number{at, int(n)})
	}
}

// SetLimit registers the capacity that the learner gave a bounded set, and returns the capacity to use. The result can
// be smaller, because LateDuplicates tests the module with a shrunken set.
func (Hooks) SetLimit(at string, limit int) int {
	hooksMu.Lock()
	defer hooksMu.Unlock()
	if limit > answer.setLimit.n {
		answer.setLimit = number{at, limit}
	}
	if answer.capSets {
		return min(limit, reducedSetLimit)
	}
	return limit
}

package grade

import (
	"reflect"
	"sync"
)

// Hooks tells the grader about the variables and constants in a learner's code. exercises.Instrument inserts calls to
// these methods into that code, and nothing else should call them. The "at" argument is a source position.
//
// A registration applies to the current call of [Run]. If Run is not running, it applies to the next call.
type Hooks struct{}

// answerFacts holds the variables and constants that were registered through Hooks.
type answerFacts struct {
	running   bool
	variables []*variable // the package-level variables
	// locals holds the variables that the learner declared inside a function that defines a module. If the function
	// runs twice, its variables are listed twice.
	locals  []*variable
	globals map[string]string
	numbers []number
	// setLimit is the largest capacity that the learner gave a bounded set (see Hooks.SetLimit).
	setLimit number
	capSets  bool
}

// Hooks registers the variables and constants of the learner's code here. This state is global, so calls of Run must
// not overlap.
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

// Number records an integer constant in the learner's source, and its position. A constant such as 100 may mean that
// the module remembers only the last 100 IDs. To find out, LateDuplicates repeats a record after more than 100 others.
func (Hooks) Number(at string, n int64) {
	if n <= maxWindow {
		answer.numbers = append(answer.numbers, number{at, int(n)})
	}
}

// SetLimit records the capacity that the learner gave a bounded set, and returns the capacity to use.
//
// The LateDuplicates check needs sets that fill up quickly, so it caps the capacity at reducedSetLimit. At all other
// times, limit is returned unchanged.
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

package grade

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// A Brief describes an exercise in which the learner designs a module and writes its client. The grader knows no name
// inside the module. It calls the client's functions, and compares their results with a model. See [T.Require].
type Brief struct {
	Module    *rama.ModuleDef
	Functions []*Function
	// Model returns a pointer to a new model, which implements the requirements in plain Go.
	Model func() any
	// Reads returns the calls that together observe everything that the scenarios change.
	Reads func(model any) []Invocation
}

func (b *Brief) longestLag() (longest time.Duration) {
	for _, f := range b.Functions {
		longest = max(longest, f.Lag)
	}
	return longest
}

// A Function is one of the functions that a brief asks for.
type Function struct {
	Name string
	// Answer is the learner's function. It takes a context, a *rama.Cluster and the arguments, and returns at most one
	// result, followed by an error.
	Answer any
	// Model takes the model and the arguments, and returns the correct result, if the function has one. It is usually a
	// method expression, such as (*model).unlock. A repeated call must not change the model again.
	Model any
	// Allowed is optional. It takes the parameters of Model, and reports whether the task lets a caller make this call
	// now. A scenario skips the other calls. A call that has not returned its result never makes another one allowed.
	Allowed any
	// Lag is the time for which the result of a read may be out of date.
	Lag time.Duration
}

// An Invocation is a Function with its arguments.
type Invocation struct {
	function *Function
	args     []reflect.Value
}

// With returns a call of f. The arguments are converted to the types of its parameters.
func (f *Function) With(args ...any) Invocation {
	in := Invocation{function: f}
	for i, a := range args {
		in.args = append(in.args, reflect.ValueOf(a).Convert(reflect.TypeOf(f.Model).In(i+1)))
	}
	return in
}

// String prints the call without the context and the cluster.
func (in Invocation) String() string { return in.format() }

// forPrompt prints the call as it is typed at the prompt.
func (in Invocation) forPrompt() string { return in.format("ctx", "c") }

func (in Invocation) format(leading ...string) string {
	for _, a := range in.args {
		leading = append(leading, govalue.ForPrompt(a.Interface()))
	}
	return in.function.Name + "(" + strings.Join(leading, ", ") + ")"
}

// apply calls f with some leading arguments, followed by those of the invocation.
func (in Invocation) apply(f any, leading ...any) []reflect.Value {
	var args []reflect.Value
	for _, a := range leading {
		args = append(args, reflect.ValueOf(a))
	}
	return reflect.ValueOf(f).Call(append(args, in.args...))
}

// onModel makes the call on a model, and returns the correct result, or nil if the function has none.
func (in Invocation) onModel(model any) any {
	if results := in.apply(in.function.Model, model); len(results) > 0 {
		return results[0].Interface()
	}
	return nil
}

// onAnswer calls the learner's function.
func (in Invocation) onAnswer(ctx context.Context, c *rama.Cluster) (result any, err error) {
	results := in.apply(in.function.Answer, ctx, c)
	err, _ = results[len(results)-1].Interface().(error)
	if len(results) > 1 {
		result = results[0].Interface()
	}
	return result, err
}

func (in Invocation) isAllowed(model any) bool {
	return in.function.Allowed == nil || in.apply(in.function.Allowed, model)[0].Bool()
}

// signature returns the type that the learner's function must have.
func (f *Function) signature() reflect.Type {
	model := reflect.TypeOf(f.Model)
	in := []reflect.Type{reflect.TypeFor[context.Context](), reflect.TypeFor[*rama.Cluster]()}
	for i := 1; i < model.NumIn(); i++ {
		in = append(in, model.In(i))
	}
	out := []reflect.Type{reflect.TypeFor[error]()}
	if model.NumOut() > 0 {
		out = []reflect.Type{model.Out(0), out[0]}
	}
	return reflect.FuncOf(in, out, false)
}

// checkClient stops the grader if it cannot call the learner's functions.
func (t *T) checkClient(b *Brief) {
	wrong := lists.Filter(b.Functions, func(f *Function) bool { return reflect.TypeOf(f.Answer) != f.signature() })
	unqualified := strings.NewReplacer("main.", "", "rama.", "", "interface {}", "any")
	t.Check("the grader can call the functions", func(k *C) {
		if len(wrong) > 0 {
			f := wrong[0]
			k.FailAt(answer.declarations[f.Name], 0, "signature", "%s has another signature than in the start file.\n"+
				"required: %s\nyours:    %s", f.Name, unqualified.Replace(f.signature().String()),
				unqualified.Replace(fmt.Sprintf("%T", f.Answer)))
		} else if answer.earlyGoroutine != "" {
			k.FailAt(answer.earlyGoroutine, 0, goroutineCode, "Your package starts a goroutine during its initialization. %s",
				aboutGoroutines)
		}
	})
	if statusOf(t.checks) != Passed {
		t.stop("")
	}
}

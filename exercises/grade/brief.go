package grade

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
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

// With returns a call of f. An int is converted to the type of a numeric parameter. With panics if the arguments do not
// fit the parameters of f.Model.
func (f *Function) With(args ...any) Invocation {
	parameters := f.modelParameters()[1:]
	if len(args) != len(parameters) {
		panic(fmt.Sprintf("%s takes %s, but With got %v", f.Name, plural.Count(len(parameters), "argument"), args))
	}
	in := Invocation{function: f}
	for i, a := range args {
		v, parameter := reflect.ValueOf(a), parameters[i]
		// Go would also convert an int to a string, and truncate a float.
		keepsValue := v.Kind() == parameter.Kind() || parameter.Kind() == reflect.Interface ||
			v.Kind() == reflect.Int && parameter.Kind() != reflect.String
		if a == nil || !keepsValue || !v.CanConvert(parameter) {
			panic(fmt.Sprintf("argument %d of %s has type %s, but With got %#v", i+1, f.Name, parameter, a))
		}
		in.args = append(in.args, v.Convert(parameter))
	}
	return in
}

// modelParameters returns the parameters of f.Model, of which the first is the model.
func (f *Function) modelParameters() []reflect.Type {
	model := reflect.TypeOf(f.Model)
	if model == nil || model.Kind() != reflect.Func || model.NumIn() == 0 || model.NumOut() > 1 {
		panic("the Model of " + f.Name + " must be a function that takes the model, and returns at most one result")
	}
	return slices.Collect(model.Ins())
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
	in = append(in, f.modelParameters()[1:]...)
	out := []reflect.Type{reflect.TypeFor[error]()}
	if model.NumOut() > 0 {
		out = []reflect.Type{model.Out(0), out[0]}
	}
	return reflect.FuncOf(in, out, false)
}

// validate reports an author's mistake in the brief, or in the calls of a scenario.
func (b *Brief) validate(calls []Invocation) error {
	if b.Module == nil || b.Model == nil || b.Reads == nil {
		return errors.New("a Brief needs a Module, a Model and Reads")
	}
	model := b.Model()
	for _, f := range b.Functions {
		parameters := f.modelParameters()
		allowed := reflect.FuncOf(parameters, []reflect.Type{reflect.TypeFor[bool]()}, false)
		switch {
		case answer.declarations != nil && answer.declarations[f.Name] == "":
			return fmt.Errorf("a Function has the Name %q, which the answer does not declare", f.Name)
		case reflect.TypeOf(model) != parameters[0] || parameters[0].Kind() != reflect.Pointer:
			return fmt.Errorf("the Model of %s takes %s, and that of the Brief returns %T; both must be the same pointer type",
				f.Name, parameters[0], model)
		case f.Allowed != nil && reflect.TypeOf(f.Allowed) != allowed:
			return fmt.Errorf("the Allowed of %s must have type %s", f.Name, allowed)
		}
	}
	for _, in := range slices.Concat(b.Reads(model), calls) {
		if !slices.Contains(b.Functions, in.function) {
			return fmt.Errorf("%s is missing from the Functions of the Brief", in.function.Name)
		}
	}
	return nil
}

// requireValid stops the grader if validate reports a mistake.
func (t *T) requireValid(b *Brief, calls ...Invocation) {
	if err := b.validate(calls); err != nil {
		t.stop("the grader failed: " + err.Error())
	}
}

// checkClient stops the grader if it cannot call the learner's functions.
func (t *T) checkClient(b *Brief) {
	wrong := lists.Filter(b.Functions, func(f *Function) bool { return reflect.TypeOf(f.Answer) != f.signature() })
	unqualified := strings.NewReplacer("main.", "", "rama.", "", "interface {}", "any")
	t.Check("the grader can call the functions", func(k *C) {
		if len(wrong) > 0 {
			f := wrong[0]
			k.FailAt(answer.declarations[f.Name], 0, "signature", "%s has another signature than the grader requires.\n"+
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

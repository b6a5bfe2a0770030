package program

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// toShown converts a value to the form in which it is sent to the parent process for display.
func (s *sessionChild) toShown(v reflect.Value) Shown {
	if v.Kind() == reflect.Interface && !v.IsNil() {
		v = v.Elem()
	}
	x := v.Interface()
	switch x := x.(type) {
	case error:
		return shownError(x)
	case time.Duration, time.Time:
		return Shown{Text: fmt.Sprint(x)}
	case *rama.Expr, *rama.IfStmt, *rama.LoopStmt:
		return Shown{Text: "a dataflow statement; pass it to Run to execute it"}
	case *rama.TestPState:
		if held, err := x.SelectOne(rama.Stay); err == nil {
			return s.toShown(reflect.ValueOf(&held).Elem())
		}
	case *rama.Cluster:
		return Shown{Text: s.describeCluster(x)}
	}
	if r, err := value.From(x); err == nil {
		if value.CheckSent(r) == nil {
			return Shown{Value: value.Encode(nil, r)}
		}
		return Shown{Text: value.Brief(r)}
	} else if value.LosesFields(err) && v.Kind() != reflect.Struct {
		return Shown{Text: short(formatGoValue(v)) + ", which is not a Rama value: " + err.Error()}
	}
	return Shown{Text: short(formatGoValue(v))}
}

// describeCluster describes a cluster by listing its modules.
func (s *sessionChild) describeCluster(c *rama.Cluster) string {
	if c == nil {
		return "a nil cluster"
	}
	names, err := c.Modules(s.ctx)
	switch {
	case err != nil:
		return err.Error()
	case len(names) == 0:
		return "a cluster with no modules"
	}
	return "a cluster running " + strings.Join(names, ", ")
}

// formatGoValue formats a value that is not a Rama value. It uses the value's formatting method if there is one, and
// otherwise shows its fields or its type.
func formatGoValue(v reflect.Value) string {
	x := v.Interface()
	shorten := strings.NewReplacer("rama.", "", "main.", "", "interface {}", "any")
	isStringer := func(v reflect.Value) bool {
		_, ok := v.Interface().(fmt.Stringer)
		return ok && v.Kind() != reflect.Pointer
	}
	allStringers := v.Kind() == reflect.Slice && v.Len() > 0
	for i := 0; allStringers && i < v.Len(); i++ {
		allStringers = isStringer(v.Index(i))
	}
	switch {
	case allStringers || isStringer(v):
		return fmt.Sprint(x)
	case v.Kind() == reflect.Struct:
		return shorten.Replace(fmt.Sprintf("%T%+v", x, x))
	}
	return shorten.Replace(v.Type().String())
}

// shownError converts an error to a Shown value for display. It keeps any source positions.
func shownError(err error) Shown {
	out := Shown{Errors: mistakesOf(err), IsError: true}
	if len(out.Errors) == 0 || len(out.Errors) == 1 && out.Errors[0].At == "" {
		return Shown{
			Text: short(err.Error()), IsError: true,
			Held: errors.Is(err, sched.ErrHeld), Unroutable: errors.Is(err, rama.ErrUnroutable),
			Subindexed: errcode.Of(err).Code == errcode.SubindexedValue,
		}
	}
	shortMistakes(out.Errors)
	return out
}

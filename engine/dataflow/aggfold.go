package dataflow

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// AggFold turns an aggregator expression into a Go function that aggregates a slice. For example, aggs.Sum("*v")
// becomes a function that adds up the elements. The expression may use only one variable, which stands for each element
// in turn.
func AggFold(a *agg.Agg, call *Call) (func(vs []any) (any, error), error) {
	if a.Kind == agg.Remover {
		return nil, fmt.Errorf("%s removes data from a PState and has no result", a.Name)
	}
	row := &Template{Kind: value.KindList, Items: call.Args}
	def := &Def{Name: a.Name, At: call.At, Fn: true, In: []Bind{{Var: "_"}},
		Body: []Stmt{&Call{At: call.At, Op: EmitOp{}, Args: []any{row}}}}
	switch vars := freeNames(def); {
	case len(vars) == 1:
		def.In[0].Var = vars[0]
	case len(vars) > 1:
		return nil, fmt.Errorf("the arguments of %s use the variables %s, but only one variable can stand for the value",
			a.Name, strings.Join(vars, " "))
	case len(call.Args) > 0:
		return nil, fmt.Errorf(`the arguments of %s use no variable: write "*v" where the value belongs`, a.Name)
	}
	argsOf, err := PathFunc(def)
	if err != nil {
		return nil, err
	}
	fold := func(e *path.Env, vs []any) (any, error) {
		acc, err := a.Start(e)
		for i := 0; err == nil && i < len(vs); i++ {
			var args any
			if args, err = argsOf.Call(e, vs[i:i+1]); err == nil {
				acc, err = a.Step(e, acc, value.ElemsOf(args.(*value.List)))
			}
		}
		if err != nil {
			return nil, err
		}
		return a.Finish(e, acc)
	}
	return func(vs []any) (result any, err error) {
		x := NewExec()
		err = x.Within(nil, call.At, func() (err error) {
			result, err = fold(&path.Env{Host: x, At: string(call.At)}, vs)
			return err
		})
		return result, err
	}, nil
}

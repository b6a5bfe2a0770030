package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// The functions of a program are not in the processes of another module's workers, but for those of ops. So a path is
// followed there up to the first other function, and from the values that come of that at home.

// Divide parts a path into what the module can follow, and what is left for SelectOnClient; nil for nothing.
func (p *Program) Divide(c *path.Compiled) (there, here *path.Compiled, err error) {
	if !p.Elsewhere {
		return c, nil, nil
	}
	a, b := path.Divide(c.Nav(), func(f *path.Func) bool { return dataflow.BuiltinFunc(f.Name) == nil })
	if b == nil { // of a path that cannot be parted it is told when it is sent
		return c, nil, nil
	}
	if there, err = path.Compile(a); err == nil {
		here, err = path.Compile(b)
	}
	return there, here, err
}

// SelectOnClient evaluates the second part of a path that Divide has split. vs are the values that the task selected
// with the first part.
func (p *Program) SelectOnClient(rest *path.Compiled, vs []any, task int, env ClientEnv) ([]any, error) {
	x := dataflow.NewExec()
	var out []any
	err := x.Within(&home{p: p, task: task, env: env}, "", func() (err error) {
		out, err = goOnFrom(vs, rest, x)
		return err
	})
	if err != nil {
		return nil, failureOf("", err)
	}
	return out, nil
}

// goOnFrom follows a path from each of some values.
func goOnFrom(vs []any, rest *path.Compiled, x *dataflow.Exec) ([]any, error) {
	out := []any{}
	for _, v := range vs {
		err := rest.Select(&path.Env{Host: x}, v, func(v any) error {
			out = append(out, v)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// home is what the functions of a client's path know of the task whose values they get.
type home struct {
	dataflow.Host // nil: a function has no state, and does not leave its place
	p             *Program
	task          int
	env           ClientEnv
}

func (h *home) TaskID() int                         { return h.task }
func (h *home) NumTasks() int                       { return h.p.Tasks }
func (h *home) NowMillis() int64                    { return h.env.NowMillis() }
func (h *home) NewUUID() any                        { return h.env.NewUUID() }
func (h *home) TopologyKind() string                { return "" }
func (h *home) Microbatch() int64                   { return 0 }
func (h *home) Print(_ dataflow.Pos, text string)   { h.env.Print(text) }
func (h *home) Bound(dataflow.Pos, []string, []any) {}

// ClientEnv is what the functions in a path can use when a client runs them.
type ClientEnv struct {
	NowMillis func() int64
	NewUUID   func() any
	Print     func(text string)
}

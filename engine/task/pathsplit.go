package task

import (
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// A client's path may contain Go functions. A remote worker can run the built-in ones (package ops), but not those that
// the client defines. The path is therefore split at the first client-defined function: the worker evaluates the
// prefix, and the client evaluates the rest.

// Divide splits a path into two parts. The module evaluates the prefix, and the client evaluates the suffix with
// SelectOnClient. The suffix is nil if the module can evaluate the whole path.
func (p *Program) Divide(c *path.Compiled) (prefix, suffix *path.Compiled, err error) {
	if !p.Elsewhere {
		return c, nil, nil
	}
	a, b := path.Divide(c.Nav(), func(f *path.Func) bool { return dataflow.BuiltinFunc(f.Name) == nil })
	// b is nil if the path was not split, so send the whole path to the worker. If the path still needs a client
	// function, the request will fail.
	if b == nil {
		return c, nil, nil
	}
	if prefix, err = path.Compile(a); err == nil {
		suffix, err = path.Compile(b)
	}
	return prefix, suffix, err
}

// SelectOnClient finishes a select whose path was split by Divide. It applies suffix to each value in vs, the results
// that the task returned for the prefix.
func (p *Program) SelectOnClient(suffix *path.Compiled, vs []any, task int, env ClientEnv) ([]any, error) {
	x := dataflow.NewExec()
	var out []any
	err := x.Within(&clientHost{p: p, task: task, env: env}, "", func() (err error) {
		out, err = goOnFrom(vs, suffix, x)
		return err
	})
	if err != nil {
		return nil, failureOf("", err)
	}
	return out, nil
}

// goOnFrom evaluates the rest of a path (suffix) on each value in vs, and concatenates the results.
func goOnFrom(vs []any, suffix *path.Compiled, x *dataflow.Exec) ([]any, error) {
	out := []any{}
	for _, v := range vs {
		err := suffix.Select(&path.Env{Host: x}, v, func(v any) error {
			out = append(out, v)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// clientHost is the dataflow.Host with which a client evaluates the suffix of a split path. Its TaskID method returns
// the task that evaluated the prefix.
type clientHost struct {
	// Host is nil, and is embedded only to satisfy the interface. It is never called, because a path's functions cannot
	// access state or move to another task.
	dataflow.Host
	p    *Program
	task int
	env  ClientEnv
}

func (h *clientHost) TaskID() int                         { return h.task }
func (h *clientHost) NumTasks() int                       { return h.p.Tasks }
func (h *clientHost) NowMillis() int64                    { return h.env.NowMillis() }
func (h *clientHost) NewUUID() any                        { return h.env.NewUUID() }
func (h *clientHost) TopologyKind() string                { return "" }
func (h *clientHost) Microbatch() int64                   { return 0 }
func (h *clientHost) Print(_ dataflow.Pos, text string)   { h.env.Print(text) }
func (h *clientHost) Bound(dataflow.Pos, []string, []any) {}

// ClientEnv is the environment that a path's functions use when they run in the client.
type ClientEnv struct {
	NowMillis func() int64
	NewUUID   func() any
	Print     func(text string)
}

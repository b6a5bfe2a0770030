package clojure

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/program/internal/scenario"
)

// This file translates the calls of Main to a test on Rama's in-process cluster.

// maxFunctionText limits the source text of one function, because the JVM refuses a method of more than 64 KB. A list
// of small numbers needs about five bytes for each character.
const maxFunctionText = 8000

func (t *translator) tests(r *Recording) (lines []Line) {
	t.enter(nil)
	t.inClient = true
	emit := func(f *form) { lines = append(lines, section(t.render(f))...) }
	ipc := atom("ipc")
	for n, calls := range r.Clusters {
		name := fmt.Sprint("cluster-", n+1)
		open := block(forms(atom("with-open"), vector(ipc, t.call("NewCluster"))))
		parts := t.clientCalls(calls)
		for i, part := range parts[:len(parts)-1] {
			sym := atom(fmt.Sprintf("%s-part-%d", name, i+1))
			emit(block(forms(atom("defn"), sym, vector(ipc)), part...))
			open.add(list(sym, ipc))
		}
		emit(block(forms(atom("deftest"), atom(name+"-test")), open.add(parts[len(parts)-1]...)))
	}
	for _, s := range t.stubs {
		if f := t.stubTest(s, r.Examples[s.source]); f != nil {
			emit(f)
		}
	}
	return lines
}

// clientCalls translates the calls on one cluster, in parts that each fit into a function.
func (t *translator) clientCalls(calls []*scenario.Call) (parts [][]*form) {
	var part []*form
	size := 0
	for _, c := range calls {
		var f *form
		if c.Caveat != "" {
			t.leftOut = append(t.leftOut, c.At+": "+c.Caveat)
		}
		if c.Omitted {
			f = list(atom("comment"), str(c.At+": left out: "+c.Caveat))
		} else {
			f = t.clientCall(c)
		}
		if len(f.flat()) > maxFunctionText {
			f.withNote(noteLarge)
		}
		if size > 0 && size+len(f.flat()) > maxFunctionText {
			parts, part, size = append(parts, part), nil, 0
		}
		part, size = append(part, f), size+len(f.flat())
	}
	return append(parts, part)
}

func (t *translator) clientCall(c *scenario.Call) *form {
	ipc, module := atom("ipc"), str(namespace+"/"+c.Module)
	handle := func(goName string) *form { return t.call(goName, ipc, module, str(c.Object)) }
	target, result := t.sharedShape(object{c.Module, c.Object}), t.place()
	var f *form
	switch c.Kind {
	case scenario.Launch:
		layout := hashMap(group(atom(":tasks"), integer(c.Layout.Tasks)),
			group(atom(":threads"), integer(max(c.Layout.Threads, 1))))
		return t.call("Cluster.Launch", ipc, t.qualified(t.defined[c.Definition]), layout)
	case scenario.Update:
		f = t.call("Cluster.Update", ipc, t.qualified(t.defined[c.Definition]))
		if len(c.Args) > 0 {
			f.add(hashMap(t.option("UpdateOptions", vector(t.constants(c.Args, result)...))))
		}
		return f
	case scenario.Destroy:
		return t.call("Cluster.Destroy", ipc, module)
	case scenario.Wait, scenario.Pause, scenario.Resume:
		return handle("Cluster." + string(c.Kind)).add(t.constants(c.Args, result)...)
	case scenario.Append:
		f = t.call("Depot.Append", handle("Cluster.Depot"), t.constant(c.Args[0], target))
		unify(result.mark(isMap|computedKeys).values(), t.sharedShape(acksOf(c.Module)))
	case scenario.Invoke:
		f = t.call("QueryClient.Invoke", handle("Cluster.Query")).add(t.constants(c.Args, target.inputs())...)
		result = target.outputs("").nth(0)
	case scenario.Select:
		end := &cursor{at: target, selecting: true}
		navs, _ := path.MapArgs(c.Path.Nav(), func(v any) (any, error) { return dataflow.Const{V: v}, nil })
		f = t.call("PState.Select", t.path(navs, end), handle("Cluster.PState"))
		if len(c.Args) > 0 {
			f.add(hashMap(group(atom(":pkey"), t.constant(c.Args[0], t.place()))))
		}
		unify(result.mark(isList).items(), t.result(end))
		t.expectsRecordKeys = slices.ContainsFunc(f.allNotes(), func(n note) bool { return n.text == noteRecordKeys })
		defer func() { t.expectsRecordKeys = false }()
	}
	switch {
	case c.Failed:
		return list(atom("is"), list(atom("thrown?"), atom("Exception"), f), str(c.At))
	case c.Kind != scenario.Append:
		f.open = "#("
		return block(forms(atom("expect"), str(c.At)), t.constant(c.Result, result), f)
	case c.Result == scenario.Any:
		return f
	case value.Equal(c.Result, value.EmptyMap):
		return list(atom("is"), list(atom("empty?"), f), str(c.At))
	}
	return list(atom("is"), list(atom("matches?"), t.constant(c.Result, result), f), str(c.At))
}

// acksOf identifies the shape of the values that the topologies of a module return to clients.
type acksOf string

// constants translates values as the elements of a tuple.
func (t *translator) constants(values []any, tuple *shape) (out []*form) {
	for i, v := range values {
		out = append(out, t.constant(v, tuple.nth(i)))
	}
	return out
}

// qualified returns the symbol by which the current form refers to a definition of the module's namespace.
func (t *translator) qualified(sym string) *form {
	if t.inClient {
		return atom("app/" + sym)
	}
	return atom(sym)
}

// clientFunction translates the function of a navigator in a client's path. Rama sends such a function by its name, so
// it must be defined at the top level of the module's code.
func (t *translator) clientFunction(callee dataflow.Callee, ins []*shape, args []any, out *shape) *form {
	t.inClient = false
	params, call := t.application(callee, ins, args, out)
	t.inClient = true
	if _, isBuiltin := callee.(dataflow.Builtin); isBuiltin && slices.Equal(call.kids[1:], params) {
		return t.lambda(params, call)
	}
	return t.qualified(t.define(call.flat(), "client-fn", func(sym *form) {
		t.emit(block(forms(atom("defn"), sym, vector(params...)), call))
	}).text)
}

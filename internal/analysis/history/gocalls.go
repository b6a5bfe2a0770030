package history

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Watch runs a call of interpreted code, possibly several times. It returns each line that the call ran, once, with
// the last values that it assigned or tested. ok is false if call returns false, or if its runs differ.
type Watch func(call func() bool, format func(v any) string) (lines []Step, ok bool)

// callsOf returns the calls of Go functions that led to an entry. A statement that emits several times has made them
// before its first entry.
func (c *chain) callsOf(e *journal.Entry) []goCall {
	if c.Entry(e.ID).Kind != e.Kind || e.Kind == journal.Bind && e.Names == nil {
		return c.code.unrecordedCalls[e] // the entry is not one of the journal
	}
	for id := e.ID; id > e.Event; id-- {
		other := c.Entry(id)
		if other.At != e.At && e.Kind != journal.Bind || e.ID-id > maxCallDistance {
			break
		}
		if calls := c.code.calls[id]; other.At == e.At && other.Event == e.Event && len(calls) > 0 {
			return calls
		}
	}
	return c.code.calls[e.ID]
}

// maxCallDistance is the number of entries that callsOf searches.
const maxCallDistance = 200

// ownCalls returns one call of each function of the program that led to an entry. It prefers a call that concerns the
// wrong part of the value, and then the last one.
func (c *chain) ownCalls(e *journal.Entry) []goCall {
	calls := lists.Filter(c.callsOf(e), func(call goCall) bool { return c.nameOf(call) != "" })
	slices.Reverse(calls)
	concerned := lists.Filter(calls, func(call goCall) bool {
		return call.results == nil || slices.ContainsFunc(call.args, func(v any) bool { return contains(v, c.Elements) })
	})
	function := func(call goCall) string { return fmt.Sprintf("%p", call.fn) }
	calls = lists.FirstOfEach(append(concerned, calls...), 1, function)
	slices.Reverse(calls)
	return calls
}

// nameOf returns "" for a function of a library.
func (c *chain) nameOf(call goCall) string {
	if c.NameOf == nil {
		return call.fn.Name
	}
	return c.NameOf(call.fn.Func())
}

// describeCall says which fields of its first argument a call has changed, or else what it has returned.
func (c *chain) describeCall(call goCall) (text string, isChange bool) {
	if len(call.args) > 0 && len(call.results) > 0 && changesFields(call.args[0], call.results[0]) {
		return c.nameOf(call) + " changed " + c.changedFields(call.args[0], call.results[0]), true
	}
	args := c.list(call.args)
	if len(args) > wholeChange/2 {
		args = "…"
	}
	return fmt.Sprintf("%s(%s) returned %s", c.nameOf(call), args, cmp.Or(c.list(call.results), "nothing")), false
}

// linesOf repeats a call, and returns the lines that it ran. A compiled function has none.
func (c *chain) linesOf(call goCall) []Step {
	if c.Watch == nil || call.fn.CheckArity(len(call.args)) != nil { // it needs a context or an emitter too
		return nil
	}
	lines, ok := c.Watch(func() bool {
		again := call.fn.Repeat(call.args)
		return (again == nil) == (call.results == nil) && slices.EqualFunc(again, call.results, value.Equal)
	}, c.formatGo)
	if !ok {
		text := "the lines of " + c.nameOf(call) + " are not shown, because the call ran differently when it was repeated"
		lines = []Step{{Text: text}}
	}
	for i := range lines {
		lines[i].Depth = inFunction
	}
	return lines
}

// formatGo prints the beginning of a Go value. It calls no method of the program.
func (x *Index) formatGo(v any) string {
	var b strings.Builder
	writeGo(&b, reflect.ValueOf(v), 0)
	return x.cut(b.String(), maxValue)
}

func writeGo(b *strings.Builder, v reflect.Value, depth int) {
	const limit = 8 * maxValue
	list := func(brackets string, n int, element func(i int)) {
		b.WriteByte(brackets[0])
		for i := 0; i < n && b.Len() < limit; i++ {
			b.WriteString(", "[:min(i, 1)*2])
			element(i)
		}
		b.WriteByte(brackets[1])
	}
	switch kind := v.Kind(); {
	case b.Len() >= limit || depth > limit:
	case !v.IsValid():
		b.WriteString("nil")
	case v.CanInterface() && isLibraryText(v):
		fmt.Fprintf(b, "%.*v", limit, v.Interface())
	case kind == reflect.Pointer || kind == reflect.Interface:
		writeGo(b, v.Elem(), depth+1)
	case kind == reflect.Slice || kind == reflect.Array:
		list("[]", v.Len(), func(i int) { writeGo(b, v.Index(i), depth+1) })
	case kind == reflect.Struct:
		list("{}", v.NumField(), func(i int) {
			b.WriteString(v.Type().Field(i).Name + ": ")
			writeGo(b, v.Field(i), depth+1)
		})
	case kind == reflect.Map:
		var entries []string
		for it := v.MapRange(); it.Next() && depth < maxListed; {
			var entry strings.Builder
			writeGo(&entry, it.Key(), depth+1)
			entry.WriteString(": ")
			writeGo(&entry, it.Value(), depth+1)
			entries = append(entries, entry.String())
		}
		slices.Sort(entries)
		list("{}", len(entries), func(i int) { b.WriteString(entries[i]) })
	case kind == reflect.String:
		fmt.Fprintf(b, "%.*q", limit, v.String())
	case kind == reflect.Bool:
		fmt.Fprint(b, v.Bool())
	case v.CanInt():
		fmt.Fprint(b, v.Int())
	case v.CanUint():
		fmt.Fprint(b, v.Uint())
	case v.CanFloat():
		fmt.Fprint(b, v.Float())
	default:
		b.WriteString(v.Type().String())
	}
}

// isLibraryText reports whether v prints itself with a method of a compiled package, as a UUID does.
func isLibraryText(v reflect.Value) bool {
	t := v.Type()
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch v.Interface().(type) {
	case fmt.Stringer, error:
		return slices.Contains([]string{"time", "errors", "fmt"}, t.PkgPath()) || strings.Contains(t.PkgPath(), "/")
	}
	return false
}

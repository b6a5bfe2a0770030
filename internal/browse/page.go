package browse

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// NoTask stands for all tasks in a Place, and for an unknown task elsewhere.
const NoTask = -1

// A Place is a value in a depot or PState.
type Place struct {
	Object string
	// Task is NoTask for the top level of all partitions of a PState.
	Task int
	// Keys are the map keys, set elements, list indexes, field names and depot offsets that lead to the value.
	Keys []any
}

// Of returns the place of one of p's elements.
func (p Place) Of(e Element) Place {
	if e.IsPartition {
		return Place{Object: p.Object, Task: e.Task}
	}
	return Place{p.Object, e.Task, append(slices.Clip(p.Keys), e.Key)}
}

// Edge is the kind of a Position.
type Edge int

// The kinds of position.
const (
	Start Edge = iota
	AtKey      // before the element with Key and Task, which need not exist
	End
)

// A Position is a point between the elements of a collection, which are ordered by key and then by task.
type Position struct {
	Edge Edge
	Key  any
	Task int
}

// Compare orders two positions in a collection.
func (p Position) Compare(q Position) int {
	return cmp.Or(cmp.Compare(p.Edge, q.Edge), value.Compare(p.Key, q.Key), cmp.Compare(p.Task, q.Task))
}

// An Element is a part of a value. The element of a set is both Key and Value. The elements of a string are its
// consecutive pieces, which are numbered like those of a list.
type Element struct {
	Key, Value any
	Task       int
	// IsPartition is set for the value of a task in a PState that is not Keyed. It has no key.
	IsPartition bool
	// Home is the task that clients ask for the top-level key. It equals Task unless the key is known to be misplaced.
	Home int
	// Problem explains why the element has no value, or is "".
	Problem string

	// isPreview is set for a large depot record. Even the keys within its Value may be shortened.
	isPreview bool
}

// Position returns the position just before the element.
func (e Element) Position() Position { return Position{AtKey, e.Key, e.Task} }

// A Page is a part of the value at a Place.
type Page struct {
	// Exists is false if there is no value at the place, or no task has answered.
	Exists bool
	// Kind is the kind of the value. A depot is a list. Value is set unless it is a map, a set or a list.
	Kind  value.Kind
	Value any
	// Size is the number of all elements, or value.Uncounted.
	Size                  int
	Elements              []Element
	MoreBefore, MoreAfter bool
	// Missing has the tasks whose elements the page lacks.
	Missing Missing

	// alone is the position of an element that was read although its task is in Missing.
	alone Position
	// lastWhole is a Browser's latest page without missing tasks. It is nil unless Missing has a task.
	lastWhole *Page
}

func (p Page) sort() {
	slices.SortFunc(p.Elements, func(a, b Element) int { return a.Position().Compare(b.Position()) })
}

// search returns the index of the element after a position, and whether it is the one that the position names.
func (p Page) search(at Position) (int, bool) {
	return slices.BinarySearchFunc(p.Elements, at, func(e Element, at Position) int { return e.Position().Compare(at) })
}

// trim sorts the elements, and keeps those within a window.
func (p *Page) trim(w window) {
	p.sort()
	i, _ := p.search(w.at)
	from, to := max(0, i-w.before), min(len(p.Elements), i+w.after)
	p.MoreBefore, p.MoreAfter, p.Elements = from > 0, to < len(p.Elements), p.Elements[from:to]
}

// Missing maps the tasks that could not be read to their errors.
type Missing map[int]error

// String returns a text such as "tasks 1, 3: no answer", which is not escaped. It describes only the first error.
func (m Missing) String() string {
	const maxListed = 8
	tasks := slices.Sorted(maps.Keys(m))
	if len(tasks) == 0 {
		return ""
	}
	first := m[tasks[0]].Error()
	var listed []string
	for _, task := range tasks {
		if len(listed) < maxListed && m[task].Error() == first {
			listed = append(listed, strconv.Itoa(task))
		}
	}
	text := "task " + listed[0] + ": " + first
	if len(listed) > 1 {
		text = "tasks " + strings.Join(listed, ", ") + ": " + first
	}
	if len(tasks) > len(listed) {
		text += fmt.Sprintf("; %d more could not be read", len(tasks)-len(listed))
	}
	return text
}

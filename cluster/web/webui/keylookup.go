package webui

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// keyed reports whether a PState supports lookup by key.
func keyed(s *pstate.Schema) bool {
	return s != nil && (s.Kind == pstate.MapSchema || s.Kind == pstate.FixedSchema)
}

// keyOf parses a PState key that the user has entered. If the schema has string keys, quotes are optional.
func keyOf(s *pstate.Schema, text string) (any, error) {
	v, err := value.FromJSON([]byte(text))
	class := value.KindString // the default is for a FixedSchema, whose keys are strings
	if s.Kind == pstate.MapSchema {
		class = s.Key.Class
	}
	is := value.KindOf(v)
	switch {
	case err == nil && (is == class || class == value.KindNone):
		return v, nil
	case class == value.KindString, class == value.KindNone:
		return text, nil
	case class == value.KindDouble && err == nil && is == value.KindLong:
		return strconv.ParseFloat(text, 64)
	}
	return nil, fmt.Errorf("the key must be a %v, but got %s", class, text)
}

// pathTo returns a path that reads a preview of the value at a key. If the value is a subindexed collection, the path
// reads maxElements+1 elements. The extra element shows the caller that the preview is incomplete.
//
// The first result fails on a subindexed list with fewer than maxElements+1 elements. For lists, the second result is
// therefore a fallback path that reads all elements.
func pathTo(s *pstate.Schema, key any) (first, short *path.Compiled, err error) {
	nav := []path.Nav{{Name: "Must", Args: []any{key}}}
	at := s.At(key)
	switch {
	case at == nil:
		return nil, nil, fmt.Errorf("key %s not found: see the schema for the valid keys", show(longestShown, key))
	case at.Nested():
		return nil, nil, errors.New(`the value at this key contains nested structures of unbounded size: use "ramaworkshop ` +
			`select" to read them`)
	case !at.Subindexed:
	case at.Kind == pstate.MapSchema:
		nav = append(nav, path.Nav{Name: "SortedMapRangeFromStart", Range: path.RangeOptions{Max: int64(maxElements + 1)}})
	case at.Kind == pstate.SetSchema:
		nav = append(nav, path.Nav{Name: "SortedSetRangeFromStart", Range: path.RangeOptions{Max: int64(maxElements + 1)}})
	case at.Kind == pstate.ListSchema:
		if short, err = path.Compile(append(nav[:1:1], path.Nav{Name: "All"})); err != nil {
			return nil, nil, err
		}
		nav = append(nav, path.Nav{Name: "SRange", Args: []any{int64(0), int64(maxElements + 1)}})
	}
	first, err = path.Compile(nav)
	return first, short, err
}

// omitted() returns how many elements of a subindexed collection are missing from its preview. The last argument is the
// number of elements in the preview. If the collection's size is unknown, the result is value.Uncounted.
func (a *pageRequest) omitted(c *client.Opened, module string, s *task.PState, partition int, key any, read int) int {
	if s.Schema.At(key).NoSize {
		return value.Uncounted
	}
	count, err := dataflow.PathFunc(dataflow.Builtin{Op: op.Get("Count")})
	if err != nil {
		return value.Uncounted
	}
	size, err := path.Compile([]path.Nav{{Name: "Must", Args: []any{key}}, {Name: "View", Fn: count}})
	if err != nil {
		return value.Uncounted
	}
	if vs, err := c.SelectOn(a.ctx, module, s.Name, partition, size); err == nil && len(vs) == 1 {
		if n, ok := vs[0].(int64); ok {
			return max(0, int(n)-read)
		}
	}
	return value.Uncounted
}

// find looks up a key in a PState. It first tries the task to which clients route that key. If the key is missing
// there, it tries all tasks, because a topology can write a key on any task.
func (a *pageRequest) find(c *client.Opened, p *task.Program, s *task.PState, b *objectBody) error {
	key, err := keyOf(s.Schema, b.Key)
	if err != nil {
		return err
	}
	first, short, err := pathTo(s.Schema, key)
	if err != nil {
		return err
	}
	look := func(from, n int) error {
		all, err := readPartitions(a.ctx, n, func(i int) (q partition, err error) {
			vs, err := c.SelectOn(a.ctx, p.Name, s.Name, from+i, first)
			if err != nil && short != nil && a.ctx.Err() == nil {
				if vs, err = c.SelectOn(a.ctx, p.Name, s.Name, from+i, short); len(vs) > 0 {
					vs = []any{value.NewList(vs...)}
				}
			}
			for _, v := range vs {
				if n, ok := v.(interface{ Len() int }); ok && n.Len() > maxElements && s.Schema.At(key).Subindexed {
					v = value.Shortened(v, a.omitted(c, p.Name, s, from+i, key, n.Len()))
				}
				q.Elems = append(q.Elems, pstate.PreviewElem{Key: key, Value: v})
			}
			return q, err
		})
		for i, q := range all {
			if q.Task = from + i; len(q.Elems) > 0 || q.Silent {
				b.Partitions = append(b.Partitions, q)
			}
		}
		return err
	}
	if !s.Routed {
		home, err := s.TaskOf(b.All, key)
		if err == nil {
			err = look(home, 1)
		}
		if err != nil || len(b.Partitions) > 0 {
			return err
		}
	}
	return look(0, b.All)
}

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

// isKeyed reports whether a PState supports lookup by key.
func isKeyed(s *pstate.Schema) bool {
	return s != nil && (s.Kind == pstate.MapSchema || s.Kind == pstate.FixedSchema)
}

// parseKey parses a PState key that the user has entered. If the schema has string keys, quotes are optional.
func parseKey(s *pstate.Schema, text string) (any, error) {
	v, err := value.FromJSON([]byte(text))
	class := value.KindString // the keys of a FixedSchema are strings
	if s.Kind == pstate.MapSchema {
		class = s.Key.Class
	}
	kind := value.KindOf(v)
	switch {
	case err == nil && (kind == class || class == value.KindNone):
		return v, nil
	case class == value.KindString, class == value.KindNone:
		return text, nil
	case class == value.KindDouble && err == nil && kind == value.KindLong:
		return strconv.ParseFloat(text, 64)
	}
	return nil, fmt.Errorf("the key must be a %v, but got %s", class, text)
}

// previewPath returns a path that reads the value at key. For a subindexed collection, the path reads only maxElements
// elements, plus one to detect whether there are more.
//
// That path fails on a short subindexed list. The caller then uses fallback, which reads the whole list.
func previewPath(s *pstate.Schema, key any) (preview, fallback *path.Compiled, err error) {
	nav := []path.Nav{{Name: "Must", Args: []any{key}}}
	at := s.At(key)
	switch {
	case at == nil:
		return nil, nil, fmt.Errorf("key %s not found: see the schema for the valid keys",
			formatValue(maxShownBytes, key))
	case at.Nested():
		return nil, nil, errors.New(`the value at this key contains nested structures of unbounded size: use "ramaworkshop ` +
			`select" to read them`)
	case !at.Subindexed:
	case at.Kind == pstate.MapSchema:
		nav = append(nav, path.Nav{Name: "SortedMapRangeFromStart", Range: path.RangeOptions{Max: int64(maxElements + 1)}})
	case at.Kind == pstate.SetSchema:
		nav = append(nav, path.Nav{Name: "SortedSetRangeFromStart", Range: path.RangeOptions{Max: int64(maxElements + 1)}})
	case at.Kind == pstate.ListSchema:
		if fallback, err = path.Compile(append(nav[:1:1], path.Nav{Name: "All"})); err != nil {
			return nil, nil, err
		}
		nav = append(nav, path.Nav{Name: "SRange", Args: []any{int64(0), int64(maxElements + 1)}})
	}
	preview, err = path.Compile(nav)
	return preview, fallback, err
}

// countOmitted returns the size of the subindexed collection at key, minus the number of elements shown. It returns
// value.Uncounted if the size is unknown.
func (a *pageRequest) countOmitted(
	c *client.Opened, module string, s *task.PState, partition int, key any, shown int,
) int {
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
			return max(0, int(n)-shown)
		}
	}
	return value.Uncounted
}

// lookUpKey looks up a key in a PState. It first tries the task to which clients route that key. If the key is missing
// there, it tries all tasks, because a topology can write a key on any task.
func (a *pageRequest) lookUpKey(c *client.Opened, p *task.Program, s *task.PState, b *objectBody) error {
	key, err := parseKey(s.Schema, b.Key)
	if err != nil {
		return err
	}
	preview, fallback, err := previewPath(s.Schema, key)
	if err != nil {
		return err
	}
	readRange := func(from, n int) error {
		all, err := readPartitions(a.ctx, n, func(i int) (q partition, err error) {
			vs, err := c.SelectOn(a.ctx, p.Name, s.Name, from+i, preview)
			if err != nil && fallback != nil && a.ctx.Err() == nil {
				if vs, err = c.SelectOn(a.ctx, p.Name, s.Name, from+i, fallback); len(vs) > 0 {
					vs = []any{value.NewList(vs...)}
				}
			}
			for _, v := range vs {
				if n, ok := v.(interface{ Len() int }); ok && n.Len() > maxElements && s.Schema.At(key).Subindexed {
					v = value.Shortened(v, a.countOmitted(c, p.Name, s, from+i, key, n.Len()))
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
			err = readRange(home, 1)
		}
		if err != nil || len(b.Partitions) > 0 {
			return err
		}
	}
	return readRange(0, b.All)
}

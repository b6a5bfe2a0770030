package rama

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Whole returns a navigator that loads an entire stored structure, such as a subindexed map, into memory. It is only
// for tests, because the structure may be large.
//
// The optional flag sawStored is set when a structure is loaded.
func Whole(sawStored *bool) Nav {
	see := func(_ *path.Env, v any) (any, error) {
		if _, ok := v.(path.Struct); ok && sawStored != nil {
			*sawStored = true
		}
		return whole(v)
	}
	return navigator{path.Nav{Name: "View", Fn: &path.Func{Name: "whole", Stored: true, Call1: see}}}
}

func whole(v any) (any, error) {
	s, ok := v.(path.Struct)
	if !ok {
		return v, nil
	}
	if present, err := s.Present(); err != nil || !present {
		return nil, err
	}
	var keys, vals []any
	var es []value.Entry
	err := s.Scan(path.Bounds{}, false, func(k, e any) (bool, error) {
		in, err := whole(e)
		keys, vals, es = append(keys, k), append(vals, in), append(es, value.Entry{K: k, V: in})
		return err == nil, err
	})
	if n, sizeErr := s.Len(); err == nil && (sizeErr != nil || n != len(keys)) {
		err = fmt.Errorf("the size of a structure of %d elements is %d, %v", len(keys), n, sizeErr)
	}
	switch s.Shape() {
	case path.ShapeSet:
		return value.NewSet(keys...), err
	case path.ShapeList:
		return value.NewList(vals...), err
	}
	return value.NewMap(es...), err
}

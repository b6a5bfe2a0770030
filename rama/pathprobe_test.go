package rama

import (
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// NewTestPStateIn returns an empty TestPState in the shared database db. Sharing speeds up tests, because opening a
// database is slow. Each PState in db needs a distinct id. The caller must close db, and must not close the PState.
func NewTestPStateIn(db *storage.DB, id uint32, s Schema) *TestPState {
	d := &pstate.Definition{Name: "NewTestPState", Schema: schemaIn(s)}
	if err := d.Prepare(); err != nil {
		return &TestPState{err: err}
	}
	return &TestPState{db: db, p: pstate.Open(db, id, 0, 0, d)}
}

// KnowingLists adapts the path ns for a plain value, so that it creates missing lists as the PState p does. Otherwise,
// Key would create a Map where p creates a subindexed list.
//
// KnowingLists finds the missing lists by running ns on p. The returned path can be run only once.
func KnowingLists(p *TestPState, ns []Nav) []Nav {
	var seen observations
	// absentList gets one entry each time a Key navigator runs: true if the Key was applied to a missing list.
	var absentList []bool
	watch := probeNav("View", func(v any) any { return spyOn(v, &seen) })
	// reset and record run before each Key, and use the spy's flag to detect a missing list. A nil check is not enough,
	// because missing maps and sets are nil too.
	reset := probeNav("Pred", func(any) any { seen.absentList = false; return true })
	record := probeNav("Pred", func(any) any { absentList = append(absentList, seen.absentList); return true })
	// This transform runs only so that the probes fill absentList. Its error does not matter.
	_ = p.Transform(asNavs(append([]path.Nav{watch}, insertBeforeKeys(navs(ns), reset, record)...))...)
	visits := 0
	return asNavs(insertBeforeKeys(navs(ns), probeNav("View", func(v any) any {
		if visits++; v == nil && visits <= len(absentList) && absentList[visits-1] {
			return value.EmptyList
		}
		return v
	})))
}

// ReadsKeysAfterNilField runs the transform ns on p, and reports whether ns reads keys after setting a subindexed field
// to nil. Such a read finds the field's key in a plain Map, but not in a PState.
func ReadsKeysAfterNilField(p *TestPState, ns []Nav) bool {
	var seen observations
	watch := probeNav("View", func(v any) any { return spyOn(v, &seen) })
	// Ignore the error. Only the observations matter here, not whether the transform succeeds.
	_ = p.Transform(append([]Nav{navigator{watch}}, ns...)...)
	return seen.readAfterDrop
}

func probeNav(name string, f func(any) any) path.Nav {
	call := func(_ *path.Env, v any) (any, error) { return f(v), nil }
	return path.Nav{Name: name, Fn: &path.Func{Name: "probe", Stored: true, Call1: call}}
}

func asNavs(p []path.Nav) (out []Nav) {
	for _, n := range p {
		out = append(out, navigator{n})
	}
	return out
}

// insertBeforeKeys returns a copy of p with the probes inserted before each key lookup, including the lookups in nested
// paths.
func insertBeforeKeys(p []path.Nav, probes ...path.Nav) (out []path.Nav) {
	for _, n := range p {
		if n.Name == "Key" {
			for _, k := range n.Args {
				out = append(append(out, probes...), path.Nav{Name: "Key", Args: []any{k}})
			}
			continue
		}
		inner := n.Paths
		n.Paths = nil
		for _, q := range inner {
			n.Paths = append(n.Paths, insertBeforeKeys(q, probes...))
		}
		out = append(out, n)
	}
	return out
}

// observations records what a path did with stored structures.
type observations struct {
	absentList    bool // the last Present call was on a list that does not exist
	droppedNil    bool // a key was dropped because nil was written to its subindexed field
	readAfterDrop bool // keys were listed, counted or tested after droppedNil was set
}

// spy wraps a stored structure and records how a path uses it. Nested structures are wrapped too.
type spy struct {
	path.Struct
	seen *observations
}

func spyOn(v any, seen *observations) any {
	if s, ok := v.(path.Struct); ok {
		return spy{s, seen}
	}
	return v
}

func (s spy) Present() (bool, error) {
	present, err := s.Struct.Present()
	s.seen.absentList = !present && s.Shape() == path.ShapeList
	return present, err
}

func (s spy) Get(k any) (any, bool, error) {
	v, ok, err := s.Struct.Get(k)
	return spyOn(v, s.seen), ok, err
}

func (s spy) Scan(b path.Bounds, backward bool, visit func(k, v any) (bool, error)) error {
	s.seen.readAfterDrop = s.seen.droppedNil
	return s.Struct.Scan(b, backward, func(k, v any) (bool, error) { return visit(k, spyOn(v, s.seen)) })
}

func (s spy) Put(k, v any) error {
	if in, ok := v.(spy); ok {
		v = in.Struct
	}
	err := s.Struct.Put(k, v)
	s.seen.droppedNil = s.seen.droppedNil || err == nil && droppedNil(s.Struct, k, v)
	return err
}

func (s spy) Has(k any) (bool, error) {
	s.seen.readAfterDrop = s.seen.droppedNil
	return s.Struct.Has(k)
}

func (s spy) Len() (int, error) {
	s.seen.readAfterDrop = s.seen.droppedNil
	return s.Struct.Len()
}

// droppedNil reports whether writing a nil removed a key, either k or a key nested inside v. Call it right after
// s.Put(k, v).
func droppedNil(s path.Struct, k, v any) bool {
	if v == nil {
		has, _ := s.Has(k)
		return !has
	}
	elem, _, _ := s.Get(k)
	nested, ok := elem.(path.Struct)
	if !ok {
		return false
	}
	dropped := false
	switch v := v.(type) {
	case *value.Map:
		for k, e := range v.All() {
			dropped = dropped || droppedNil(nested, k, e)
		}
	case *value.List:
		var i int64
		for e := range v.All() {
			dropped = dropped || droppedNil(nested, i, e)
			i++
		}
	}
	return dropped
}

func (s spy) Is(other path.Struct) bool {
	in, ok := other.(spy)
	return ok && s.Struct.Is(in.Struct)
}

// RawTerm is like Term, but f receives and returns the engine's values, which can contain references.
func RawTerm(f func(any) any) Nav {
	call := func(_ *path.Env, v any) (any, error) { return f(v), nil }
	return navigator{path.Nav{Name: "Term", Fn: &path.Func{Name: "raw", Call1: call}}}
}

package snapshot

import (
	"maps"
	"reflect"
	"sync"
	"testing"
)

func TestSnapshotRestoresInPlace(t *testing.T) {
	type state = struct {
		n     *int
		lists map[string][]int
		self  any
	}
	for name, change := range map[string]func(s *state){
		"pointer": func(s *state) { *s.n = 2 },
		"element": func(s *state) { s.lists["a"][0] = 2 },
		"append":  func(s *state) { s.lists["a"] = append(s.lists["a"], 2) },
		"new key": func(s *state) { s.lists["b"] = nil },
		"new map": func(s *state) { s.lists = nil },
	} {
		n, lists := 1, map[string][]int{"a": {1}}
		s := &state{n: &n, lists: lists}
		s.self = s
		saved := Take(reflect.ValueOf(&s).Elem())
		if change(s); !saved.Changed() {
			t.Errorf("%s: the change was not detected", name)
		}
		saved.Restore()
		if saved.Changed() || n != 1 || s.lists == nil || !reflect.DeepEqual(lists, map[string][]int{"a": {1}}) {
			t.Errorf("%s: restored %d and %v", name, n, s.lists)
		}
	}
}

func TestSnapshotRestoresSyncMap(t *testing.T) {
	for name, change := range map[string]func(m *sync.Map, n *int){
		"new key":   func(m *sync.Map, _ *int) { m.Store("b", 1) },
		"new value": func(m *sync.Map, _ *int) { m.Store("a", new(int)) },
		"deletion":  func(m *sync.Map, _ *int) { m.Delete("a") },
		"pointer":   func(_ *sync.Map, n *int) { *n = 2 },
	} {
		m, n := new(sync.Map), 1
		m.Store("a", &n)
		saved := Take(reflect.ValueOf(&m).Elem())
		if m.Load("a"); saved.Changed() {
			t.Errorf("%s: a read counts as a change", name)
		}
		if change(m, &n); !saved.Changed() {
			t.Errorf("%s: the change was not detected", name)
		}
		saved.Restore()
		if got := maps.Collect(m.Range); saved.Changed() || len(got) != 1 || got["a"] != any(&n) || n != 1 {
			t.Errorf("%s: restored %v and %d", name, got, n)
		}
	}
}

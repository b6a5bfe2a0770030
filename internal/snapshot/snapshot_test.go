package snapshot

import (
	"reflect"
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

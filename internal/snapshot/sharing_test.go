package snapshot

import (
	"reflect"
	"sync"
	"testing"
)

func TestSharing(t *testing.T) {
	shared, slots, perTask := map[int]int{}, [2]int{}, []map[int]int{{}, {}}
	buffer := make([]int, 0, 1<<20)
	var guarded struct {
		sync.Mutex
		n int
	}
	for name, c := range map[string]struct {
		variable            any
		event               func(task int)
		found, synchronized bool
	}{
		"one map":         {&shared, func(task int) { shared[task]++ }, true, false},
		"only reads":      {&shared, func(int) {}, false, false},
		"a slot per task": {&slots, func(task int) { slots[task]++ }, false, false},
		"a map per task":  {&perTask, func(task int) { perTask[task][0]++ }, false, false},
		"a reused buffer": {&buffer, func(task int) { _ = append(buffer, task+1) }, true, false},
		"a lock":          {&guarded, func(int) { guarded.n++ }, true, true},
	} {
		var variable, global Sharing
		variable.Variable("v", "", reflect.ValueOf(c.variable).Elem())
		for range 2 {
			global.TaskGlobal("M", "*g", "", &struct{ inner any }{c.variable})
		}
		for i := range 4 {
			c.event(i % 2)
			variable.AfterEvent(i % 2)
			global.AfterEvent(i % 2)
		}
		for _, f := range []*Conflict{variable.Found, global.Found} {
			if (f != nil) != c.found || f != nil && f.Synchronized != c.synchronized {
				t.Errorf("%s: got %v", name, f)
			}
		}
	}
}

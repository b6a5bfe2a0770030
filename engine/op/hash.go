package op

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func init() {
	add(
		fn1("Identity", func(a any) (any, error) { return a, nil }),
		fn1("Hash", func(a any) (any, error) {
			if err := hashable("Hash", a); err != nil {
				return nil, err
			}
			return int64(value.Hash(a)), nil
		}),
		fn2("TaskOf", func(a, tasks any) (any, error) {
			const wants = "a positive Long as the number of tasks"
			n, err := long("TaskOf", wants, tasks)
			if err == nil && n < 1 {
				err = misfit("TaskOf", wants, tasks)
			}
			if err == nil {
				err = hashable("TaskOf", a)
			}
			if err != nil {
				return nil, err
			}
			return int64(value.TaskOf(a, int(n))), nil
		}),
	)
}

// hashable refuses what has no hash: a function, also inside of collections.
func hashable(name string, a any) error {
	if r := value.ReferenceIn(a); r != nil {
		return misfit(name, "a data value", r)
	}
	if !isValue(a) {
		return fmt.Errorf("ops.%s takes a data value, but got a function, which cannot be hashed", name)
	}
	return nil
}

func isValue(v any) bool {
	for child := range value.Children(v) {
		if !isValue(child) {
			return false
		}
	}
	return value.KindOf(v) != value.KindNone
}

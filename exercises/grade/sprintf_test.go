package grade

import "testing"

func TestFindingPrintsNil(t *testing.T) {
	if got, want := sprintf("%v, %q, %v, %v", nil, any(nil), "<nil>", []int{1}), "nil, nil, <nil>, [1]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

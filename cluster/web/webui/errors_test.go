package webui

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func TestStatusOfFailedForms(t *testing.T) {
	for err, want := range map[error]int{task.ErrOption: 400, task.ErrNotFailing: 409, task.ErrLost: 503} {
		if got := codeOf(fmt.Errorf("module M: %w", err)); got != want {
			t.Errorf("%v: got status %d, want %d", err, got, want)
		}
	}
}

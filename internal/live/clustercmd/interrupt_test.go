package clustercmd

import (
	"context"
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// A command is reported as interrupted whether the interrupt ends it, or it has to be killed.
func TestInterruptedCommand(t *testing.T) {
	for _, role := range suite.Few(t, []string{"Hangs"}, []string{"Hangs", "Resists"}) {
		ctx, cancel := context.WithCancel(t.Context())
		err := (&Command{r: connected()}).runProcess(ctx, []string{"status", role}, func(string) { cancel() })
		cancel()
		if fmt.Sprint(err) != "status: interrupted" {
			t.Errorf("%s: got %v", role, err)
		}
	}
}

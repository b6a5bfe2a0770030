package sandbox_test

import (
	"context"
	"io"
	"os/exec"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

func TestCancelStopsGrandchildren(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cmd := sandbox.Apart(exec.CommandContext(ctx, "sh", "-c", "(echo; sleep 60; echo survived) & wait"))
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	_, err := out.Read(make([]byte, 1))
	cancel()
	if rest, _ := io.ReadAll(out); err != nil || len(rest) > 0 {
		t.Errorf("got %q, %v", rest, err)
	}
}

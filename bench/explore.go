package bench

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// wholeTodoApp is the exercise whose solution is the complete to-do app. Its Main uses every command.
const wholeTodoApp = "remove-list"

// exploreTodo measures "run --explore 1" on the to-do app, with every kind of fault.
func exploreTodo(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "explore-todo", What: "time to try every placement of one fault in the to-do app", Unit: "ms", AtMost: 5000,
		Peer: "one simulated run of the same program without faults",
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(dir)
	folder, err := workshop.Open(dir)
	if err != nil {
		return f, err
	}
	file := filepath.Join(dir, "todo.go")
	if err := os.WriteFile(file, folder.Catalog.Find(wholeTodoApp).Solution, 0o644); err != nil {
		return f, err
	}
	start := time.Now()
	out, err := program.Run(ctx, file, program.RunOptions{
		Stdout: io.Discard, Stderr: io.Discard, Faults: "stop; lose; double; delay", Explore: 1,
	})
	if err != nil {
		return f, err
	}
	if out.Search == nil || out.Search.Verdict != sched.Covered {
		return f, fmt.Errorf("the search did not cover the app: %s %v", out.Note, out.Mistakes)
	}
	f.Value, f.Note = millis(start), out.Search.Covered.String()
	start = time.Now()
	out, err = program.Run(ctx, file, program.RunOptions{Stdout: io.Discard, Stderr: io.Discard, Ordered: true})
	f.PeerValue = millis(start)
	if err == nil && len(out.Mistakes) > 0 {
		err = fmt.Errorf("the run without faults failed: %v", out.Mistakes)
	}
	return f, err
}

package engine_test

import (
	"context"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// countingElsewhere pretends that one module, "Other", runs in another process. It counts the calls to Module.
type countingElsewhere struct{ requests int }

func (a *countingElsewhere) Modules(context.Context) ([]string, error) { return []string{"Other"}, nil }

func (a *countingElsewhere) Module(context.Context, string) (*task.Program, task.Sender, error) {
	a.requests++
	return nil, nil, engine.ErrModuleNotFound
}

// TestUpdatedWorkerDoesNotWaitForOtherModules checks that a worker does not contact other modules during an update,
// because two simultaneous updates could then deadlock. Only the client checks those modules' mirrors.
func TestUpdatedWorkerDoesNotWaitForOtherModules(t *testing.T) {
	open := func(others engine.Elsewhere) *engine.Cluster {
		c, err := engine.New(engine.Config{Elsewhere: others})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	m, l := &engine.Module{Name: "M"}, engine.Launch{Tasks: 1, Threads: 1, Workers: 1}
	old := open(nil)
	err := old.Launch(t.Context(), m, l)
	if err == nil {
		l.After, err = old.ModuleMetadata(t.Context(), m.Name)
	}
	if err != nil {
		t.Fatal(err)
	}
	var byClient, byWorker countingElsewhere
	if _, err := open(&byClient).Check(m, l); err != nil || byClient.requests == 0 {
		t.Errorf("Check sent %d requests to the other module and returned %v, want a request", byClient.requests, err)
	}
	if err := open(&byWorker).Launch(t.Context(), m, l); err != nil || byWorker.requests != 0 {
		t.Errorf("Launch sent %d requests to the other module and returned %v, want none", byWorker.requests, err)
	}
}

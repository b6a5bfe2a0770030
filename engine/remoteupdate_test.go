package engine

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// askedModules is a cluster with one other module. It counts the requests for that module.
type askedModules struct{ requests int }

func (a *askedModules) Modules() []string { return []string{"Other"} }

func (a *askedModules) Module(string) (*task.Program, task.Sender, error) {
	a.requests++
	return nil, nil, ErrModuleNotFound
}

// The client that checks an update asks the other modules what they mirror. The new worker must not ask again: two
// modules that are updated at the same time would wait for each other.
func TestUpdatedWorkerDoesNotWaitForOtherModules(t *testing.T) {
	open := func(others Elsewhere) *Cluster {
		c, err := New(Config{Elsewhere: others})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	m, l := &Module{Name: "M"}, Launch{Tasks: 1, Threads: 1, Workers: 1}
	old := open(nil)
	err := old.Launch(t.Context(), m, l)
	if err == nil {
		l.After, err = old.ModuleMetadata(t.Context(), m.Name)
	}
	if err != nil {
		t.Fatal(err)
	}
	var byClient, byWorker askedModules
	if _, err := open(&byClient).Check(m, l); err != nil || byClient.requests == 0 {
		t.Errorf("Check sent %d requests to the other module and returned %v, want a request", byClient.requests, err)
	}
	if err := open(&byWorker).Launch(t.Context(), m, l); err != nil || byWorker.requests != 0 {
		t.Errorf("Launch sent %d requests to the other module and returned %v, want none", byWorker.requests, err)
	}
}

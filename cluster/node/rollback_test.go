//go:build unix

package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// An update often repairs a version that cannot start. If that version fails again while the new one is starting, the
// update must continue.
func TestOldVersionFailsDuringUpdate(t *testing.T) {
	t.Parallel()
	n := open(t, config(t, "node1"))
	c := dialNode(t, n)
	old := must[*meta.Module](t)(doAndWait(t, c, "todo",
		&meta.Launch{Module: "todo", Source: []byte("one"), Tasks: 1, Nodes: []string{"node1"}})).Now()
	dir := n.data.workerDir(old.Store, 0, 0)
	for _, name := range []string{"fail-one", "hold-two"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	update := must[meta.Answer](t)(c.Do(t.Context(),
		&meta.Update{Module: "todo", Source: []byte("two"), Back: []byte("{}")}))
	pid := n.workers.Status()[supervisor.Key{Instance: old.Number}].PID
	if pid == 0 {
		t.Fatal("the old worker is not running")
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	suite.Eventually(t, "the old version has failed to restart", func() bool {
		m := must[*api.Seen](t)(c.State(t.Context(), api.StateQuery{})).State.Modules["todo"]
		return m.Now().Workers[0].Reason == "main.go:1: one"
	})
	if err := os.Remove(filepath.Join(dir, "hold-two")); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if m, err := c.Settled(ctx, "todo", update); err != nil || m.Now().Source == old.Source {
		t.Errorf("the update ended with %+v, %v", m, err)
	}
}

// An update carries the metadata of the instance that it was checked against, so it must not replace a later one.
func TestOutdatedUpdateIsRefused(t *testing.T) {
	t.Parallel()
	c := dialNode(t, open(t, config(t, "node1")))
	first := must[*meta.Module](t)(doAndWait(t, c, "todo",
		&meta.Launch{Module: "todo", Source: []byte("one"), Tasks: 1, Nodes: []string{"node1"}})).Now()
	update := meta.Update{Module: "todo", Source: []byte("two"), Replaces: first.Number}
	must[*meta.Module](t)(doAndWait(t, c, "todo", &update))
	for _, outdated := range []meta.Action{&update, &meta.Mend{Update: update}} {
		if _, err := c.Do(t.Context(), outdated); !errors.Is(err, meta.ErrVersion) {
			t.Errorf("%T: got %v, want a refusal", outdated, err)
		}
	}
}

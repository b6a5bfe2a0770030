package local

import (
	"context"
	"errors"
	"os"
	"testing"
)

func TestHistoryOfFaults(t *testing.T) {
	c, err := At(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(c.dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(c.path(historyFile), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Faults(); err == nil {
		t.Error("a damaged history is not reported")
	}
	refused := errors.New("no such node")
	kill := Recorded(Killed, func(_ *Cluster, _ context.Context, name string) error {
		if name == "node9" {
			return refused
		}
		return nil
	})
	if err := kill(c, t.Context(), "node9"); !errors.Is(err, refused) {
		t.Errorf("got %v, want %v", err, refused)
	}
	if err := errors.Join(kill(c, t.Context(), "node1"), kill(c, t.Context(), "node2"),
		c.recordRestarts([]string{"node2"})); err != nil {
		t.Fatal(err)
	}
	got, err := c.Faults()
	if err != nil || len(got) != 2 || got[0].Node != "node1" || !got[0].Restarted.IsZero() ||
		got[1].Restarted.Before(got[1].At) {
		t.Errorf("got %+v, %v; want node1 down and node2 restarted", got, err)
	}
	// The caller's copy of a fault is older than the restart, which must not be undone.
	seen, unknown := Fault{At: got[1].At, Outcome: "seen"}, Fault{Outcome: "unknown"}
	if err := errors.Join(c.StoreOutcome(t.Context(), seen), c.StoreOutcome(t.Context(), unknown)); err != nil {
		t.Fatal(err)
	}
	got, err = c.Faults()
	if err != nil || len(got) != 2 || got[0].Outcome != "" || got[1].Outcome != "seen" || got[1].Restarted.IsZero() {
		t.Errorf("got %+v, %v; want an outcome only for the restarted node2", got, err)
	}
}

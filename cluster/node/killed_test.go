//go:build unix

package node

import (
	"context"
	"flag"
	"math/rand/v2"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

var (
	kills = flag.Int("kills", 6, "how many updates TestKilledUpdates disturbs")
	seed  = flag.Uint64("kill-seed", 1, "what it begins its random choices with")
)

// TestKilledUpdates kills workers and nodes at random points during updates. No update may hang, and two workers must
// never use the same data at once. Whether an update succeeds or fails, all of the module's workers must be serving
// afterwards.
func TestKilledUpdates(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(*seed, 0))
	nodes := openThree(t, nil)
	awaitLeader(t, nodes)
	c := dialNode(t, nodes[0])
	launch := &meta.Launch{Module: "todo", Source: []byte("one"), Tasks: 8, Threads: 3, Workers: 3,
		Nodes: []string{"node1", "node2", "node3"}}
	if _, err := doAndWait(t, c, "todo", launch); err != nil {
		t.Fatal(err)
	}
	for range *kills {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		a, err := c.Do(ctx, &meta.Update{Module: "todo", Source: []byte("two")})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond)
		if at := 1 + random.IntN(2); random.IntN(3) == 0 {
			t.Log("kill", nodes[at].cfg.Name)
			for _, st := range nodes[at].workers.Status() {
				kill(st.PID)
			}
			nodes[at].stop()
			nodes[at] = open(t, nodes[at].cfg)
		} else {
			for k, st := range nodes[at].workers.Status() {
				if random.IntN(2) == 0 {
					t.Log("kill", nodes[at].cfg.Name, k, st.State)
					kill(st.PID)
				}
			}
		}
		m, err := c.Settled(ctx, "todo", a)
		t.Log("the update ended with", err)
		for version := uint64(0); m == nil || m.State != meta.Running || !allServing(m.Now()); {
			// Poll instead of waiting for a new version with c.Newer. During an election, the workers' states can
			// change while the version stays the same.
			seen, err := c.State(ctx, api.StateQuery{After: version})
			if err != nil {
				t.Fatalf("it does not come back: %v: %+v", err, m.Now().Workers)
			}
			version, m = seen.State.Version, seen.State.Modules["todo"]
		}
		cancel()
	}
	for _, n := range nodes {
		for worker := range 3 {
			b, _ := os.ReadFile(n.logPath("todo", worker))
			if strings.Contains(string(b), "in use") {
				t.Errorf("%s: two workers wanted the same data:\n%s", n.cfg.Name, b)
			}
		}
	}
}

func allServing(i *meta.Instance) bool {
	for _, w := range i.Workers {
		if w.State != meta.Serving {
			return false
		}
	}
	return true
}

func kill(pid int) {
	if pid > 0 {
		syscall.Kill(pid, syscall.SIGKILL)
	}
}

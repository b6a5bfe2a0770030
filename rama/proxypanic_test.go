package rama_test

import (
	"bytes"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

// TestPanicInProxy checks that a panic in a proxy's callback is printed, and that the proxy keeps working. The callback
// panics on the proxy's initial value, which is nil.
func TestPanicInProxy(t *testing.T) {
	out := &lockedBuffer{}
	old := runenv.Set(runenv.Settings{Stdout: out})
	defer runenv.Set(old)
	c := NewCluster()
	defer c.Close()
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, Global)
		s := topologies.Stream("t")
		s.DeclarePState("$$p", MapSchema(String, Long), Global)
		s.Source("*in", "*v", LocalTransform("$$p", Key("a"), TermVal("*v")))
	})
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	got := make(chan int64, 10)
	p, err := c.PState("M", "$$p").Proxy(t.Context(), Path(Key("a")), func(new, _ any, _ Diff) { got <- new.(int64) })
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if _, err := c.Depot("M", "*in").Append(t.Context(), 7); err != nil {
		t.Fatal(err)
	}
	if n := <-got; n != 7 || !p.Active() {
		t.Errorf("got %d, active %v", n, p.Active())
	}
	out.mu.Lock()
	defer out.mu.Unlock()
	if s := out.b.String(); !strings.Contains(s, "the callback of the proxy on $$p failed: panic: interface conversion") {
		t.Errorf("printed %q", s)
	}
}

// TestCloseSaysThatItWaits checks that Close prints a notice while it waits for a blocked user function.
func TestCloseSaysThatItWaits(t *testing.T) {
	out := &lockedBuffer{}
	old := runenv.Set(runenv.Settings{Stdout: out})
	defer runenv.Set(old)
	defer CloseTold(CloseTold(time.Millisecond))
	c := NewCluster()
	started, unblock := make(chan bool), make(chan bool)
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, Global)
		topologies.Stream("t").Source("*in", "*v", Call(func(v any) any { started <- true; <-unblock; return v }, "*v"))
	})
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	c.Depot("M", "*in").AppendAsync(t.Context(), 7)
	<-started
	closed := make(chan error)
	go func() { closed <- c.Close() }()
	for printed := false; !printed; time.Sleep(time.Millisecond) {
		out.mu.Lock()
		printed = strings.Contains(out.b.String(), "Cluster.Close has not finished")
		out.mu.Unlock()
	}
	// Only the long suite waits for the warning about the blocked task, which takes 10 seconds to appear.
	if suite.Long() {
		suite.Eventually(t, "the warning that names the blocked task", func() bool {
			out.mu.Lock()
			defer out.mu.Unlock()
			return strings.Contains(out.b.String(), "is blocking its task thread (task 0, topology t")
		})
	}
	unblock <- true
	if err := <-closed; err != nil {
		t.Error(err)
	}
}

package clustertest_test

import (
	"context"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// The reported backlog includes the mirrored records that a topology has not fetched, even if another mirrored module
// does not respond.
func TestBacklogInAMirror(t *testing.T) {
	t.Parallel()
	c, err := clustertest.New(t.TempDir(), 1, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	release, unblock := context.WithCancel(t.Context())
	defer unblock()
	wait := Async(func(context.Context) int { <-release.Done(); return 0 }).Out("*n")
	launchModule(t, c, Module("Source", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*d", Random) }), 2)
	launchModule(t, c, Module("Silent", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*d", Random) }), 2)
	launchModule(t, c, Module("Reader", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*silent", "Silent", "*d")
		setup.MirrorDepot("*d", "Source", "*d")
		s := topologies.Stream("s")
		s.Source("*silent", "*r", wait)
		s.Source("*d", "*r", wait)
		topologies.Microbatch("m").Source("*d", "%mb", Invoke("%mb").Out("*r"), wait)
	}), 2)

	defer c.Isolate("Silent")()

	const records = 10_000 // more than either topology fetches while it waits
	for i := range records {
		if _, err := c.Append("Source", "*d", int64(i), task.AppendAck); err != nil {
			t.Fatal(err)
		}
	}
	backlogsAre := func(want int64) func() bool {
		return func() bool {
			var stream, microbatch int64
			for _, w := range c.Reports("Reader") {
				stream += w.Sum().Topologies[0].Behind
				microbatch += w.Sum().Topologies[1].Behind
			}
			return stream == want && microbatch == want
		}
	}
	suite.Eventually(t, "both topologies report all records", backlogsAre(records))
	unblock()
	suite.Eventually(t, "both topologies report no backlog", backlogsAre(0))
}

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// inspectedSource stores each word both as a key and in one nested set.
const inspectedSource = `package words

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", HashBy("text"))
	s := topologies.Stream("count")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.DeclarePState("$$sets", MapSchema(String, SetSchema(String).Subindexed()))
	s.Source("*words", Keys("*text"),
		LocalTransform("$$counts", Key("*text"), NilToVal(0), Term(ops.Inc)),
		HashPartition("all"),
		LocalTransform("$$sets", Key("all"), NoneElem, TermVal("*text")),
	)
})
`

// liveCluster returns a benchmark of the screen of inspect. It compares modules with two numbers of rows. Its times end
// when the UI has composed a frame.
func liveCluster(large, small int) func(context.Context) (Figure, error) {
	return func(ctx context.Context) (f Figure, err error) {
		f = Figure{
			Name: "live-cluster", Unit: "ms", AtMost: 100, RatioAtMost: 1.5,
			What: fmt.Sprintf("time from enter to a found key in inspect, with %d entries on 8 tasks", large),
			Peer: fmt.Sprintf("the same with %d", small),
		}
		dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
		if err != nil {
			return f, err
		}
		c := &nodeCluster{}
		defer func() { err = errors.Join(err, c.close(), os.RemoveAll(dir)) }()
		if err := c.start(ctx, dir, node.Config{}, 1); err != nil {
			return f, err
		}
		_, unsupported := cpuTime(os.Getpid())
		if unsupported == nil {
			if err := c.measureInspectorLoad(ctx, &f); err != nil {
				return f, err
			}
		}
		for module, n := range map[string]int{"Large": large, "Small": small} {
			if err := c.launchWithRows(ctx, inspectedSource, module, n); err != nil {
				return f, err
			}
		}
		ours, peer := c.inspect(ctx, "Large", large), c.inspect(ctx, "Small", small)
		defer func() { err = errors.Join(err, ours.close()) }()
		compare := func(what string, measure func(*inspected) (float64, error)) (g Figure) {
			_ = g.alternateRounds(3, 41, // close reports the errors
				func() (float64, error) { return measure(ours) }, func() (float64, error) { return measure(peer) })
			f.note("%s %.1f ms (%.2f times)", what, g.Value, g.Ratio)
			if g.Value > f.AtMost || g.Ratio > f.RatioAtMost {
				f.miss("%s is too slow", what)
			}
			return g
		}
		key := compare("a key", (*inspected).find)
		f.Value, f.PeerValue, f.Ratio = key.Value, key.PeerValue, key.Ratio
		compare("the next page", (*inspected).findAndPage)
		ours.press("/$$sets\r\r", `$$sets["all"]`)
		peer.press("/$$sets\r\r", `$$sets["all"]`)
		compare("an element of the nested set", (*inspected).find)
		compare("its next page", (*inspected).findAndPage)
		ours.press("/$$counts\r", "$$counts ·")
		err = errors.Join(peer.close(), ours.measureScan(c, &f), ours.measureUpkeep(c, &f))
		if unsupported == nil {
			f.within("CPU for a typed key", ours.typingCPU(), 5, "ms")
		}
		return f, err
	}
}

// inspected is the PStates pane of a module with n words.
type inspected struct {
	*liveScreen
	module      string
	n, selected int
}

func (c *nodeCluster) inspect(ctx context.Context, module string, n int) *inspected {
	s := startLiveScreen(ctx, func(ctx context.Context, o tui.Options) error {
		target := clustercmd.At(c.nodes[0].Address(), "")
		return tui.Inspect(ctx, tui.InspectOptions{Target: target, Module: module, Screen: o})
	})
	s.press("2", selectedWord(0))
	return &inspected{liveScreen: s, module: module, n: n}
}

func nthWord(n int) string      { return fmt.Sprintf("word-%07d", n) }
func selectedWord(n int) string { return `▸  "` + nthWord(n) }

// find goes to a word that is far from the previous ones.
func (s *inspected) find() (float64, error) {
	s.selected = (s.selected + 104_729) % (s.n - 100)
	s.press("/"+nthWord(s.selected), "key: "+nthWord(s.selected))
	return s.press("\r", selectedWord(s.selected)), s.ctx.Err()
}

func (s *inspected) findAndPage() (float64, error) {
	_, _ = s.find()
	return s.page(), s.ctx.Err()
}

func (s *inspected) page() float64 {
	s.selected += strings.Count(*s.frame.Load(), `  "word-`)
	return s.press("\x1b[6~", selectedWord(s.selected))
}

// within notes a further measurement, which has an upper limit.
func (f *Figure) within(what string, got, limit float64, unit string) {
	f.note("%s %.2f %s", what, got, unit)
	if got > limit {
		f.miss("%s exceeds %g %s", what, limit, unit)
	}
}

func liveHeapMB() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the first cycle keeps the contents of pools
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc) / (1 << 20)
}

// measureUpkeep measures what an open inspector costs, and how soon it shows a write.
func (s *inspected) measureUpkeep(c *nodeCluster, f *Figure) error {
	s.selected = 0
	heapAfter := func(pages int) float64 {
		for range pages {
			s.page()
		}
		return liveHeapMB()
	}
	before := heapAfter(s.n / 1000)
	f.within(fmt.Sprintf("heap growth after %d pages", s.n/100), heapAfter(s.n/100)-before, 1, "MB")

	var marks []float64 // each write follows a read, and so waits as long as possible for the next
	for count := 1; count <= 7; count++ {
		if _, err := c.client.Depot(s.module, "*words").Append(s.ctx, word{nthWord(s.selected)}); err != nil {
			return err
		}
		marks = append(marks, s.press("", fmt.Sprintf("(was %d)", count)))
	}
	f.within("from an ack to its mark", median(marks), 1200, "ms")

	return nil
}

// typingCPU returns the milliseconds of this process for a key at the prompt, beyond those of an idle screen.
func (s *inspected) typingCPU() float64 {
	const keys, pause = 100, 60 * time.Millisecond // the terminal is redrawn after each key
	s.press("8append \"", `append "`)
	used := func(key string) time.Duration {
		before, _ := cpuTime(os.Getpid())
		for i := range keys {
			s.press(key, strings.Repeat(key, i+1))
			time.Sleep(pause)
		}
		after, _ := cpuTime(os.Getpid())
		return after - before
	}
	return (used("x") - used("")).Seconds() * 1000 / keys
}

// launchWithRows launches the module Words under another name, and appends n distinct words.
func (c *nodeCluster) launchWithRows(ctx context.Context, source, module string, n int) error {
	source = strings.ReplaceAll(source, "Words", module)
	if err := c.launch(ctx, source, module, deploy.Launched{Tasks: 8, Threads: 4, Workers: 2}); err != nil {
		return err
	}
	depot, errs := c.client.Depot(module, "*words"), make([]error, 1024)
	var wg sync.WaitGroup
	for first := range errs {
		wg.Go(func() {
			for i := first; i < n && errs[first] == nil; i += len(errs) {
				_, errs[first] = depot.Append(ctx, word{nthWord(i)})
			}
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}

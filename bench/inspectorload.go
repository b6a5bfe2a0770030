package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// nestedSource has ten PStates with three subindexed levels. It stores 90 numbers for each word in the first %d.
const nestedSource = `package words

import (
	"fmt"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", HashBy("text"))
	s := topologies.Stream("nest")
	innermost := MapSchema(Long, Long).Subindexed()
	var writes []Stmt
	for i := range 10 {
		name := fmt.Sprint("$$nested", i)
		s.DeclarePState(name, MapSchema(String, MapSchema(Long, MapSchema(Long, innermost).Subindexed()).Subindexed()))
		writes = append(writes, LocalTransform(name, Key("*text", "*a", "*b", "*c"), TermVal(1)))
	}
	s.Source("*words", Keys("*text"),
		ops.Range(0, 10).Out("*a"), ops.Range(0, 3).Out("*b"), ops.Range(0, 3).Out("*c"),
		Do(writes[:%d]...),
	)
})
`

const nestedWords = 400

// measureInspectorLoad measures what an idle inspector costs the workers and the other clients of a module.
func (c *nodeCluster) measureInspectorLoad(ctx context.Context, f *Figure) error {
	for module, filled := range map[string]int{"Hidden": 10, "Bare": 1} {
		if err := c.launchWithRows(ctx, fmt.Sprintf(nestedSource, filled), module, nestedWords); err != nil {
			return err
		}
	}
	hidden, err := c.workers(ctx, "Hidden")
	bare, bareErr := c.workers(ctx, "Bare")
	if err := errors.Join(err, bareErr, sleep(ctx, 5*time.Second)); err != nil { // the stores finish their work
		return err
	}
	// cpu returns the mean share of a worker of each module, over the same period.
	cpu := func() (ofHidden, ofBare float64, err error) {
		shares, err := cpuShares(ctx, slices.Concat(hidden, bare), 15*time.Second)
		if err != nil {
			return 0, 0, err
		}
		return (shares[0] + shares[1]) / 2, (shares[2] + shares[3]) / 2, nil
	}
	hiddenIdle, bareIdle, err := cpu()
	if err != nil {
		return err
	}
	for _, pane := range []struct{ key, name, shows string }{{"1", "lanes", "$$nested0["}, {"2", "PStates", "live"}} {
		ours, peer := c.inspect(ctx, "Hidden", nestedWords), c.inspect(ctx, "Bare", nestedWords)
		ours.press(pane.key, pane.shows)
		peer.press(pane.key, pane.shows)
		ofHidden, ofBare, err := cpu()
		if err := errors.Join(err, ours.close(), peer.close()); err != nil {
			return err
		}
		f.within("a worker's CPU for idle "+pane.name, ofHidden-hiddenIdle, 1, "% of a core")
		if ofBare <= bareIdle || ofHidden <= hiddenIdle {
			f.miss("other work hid the cost of the %s", pane.name)
		}
		f.within("that with hidden data", (ofHidden-hiddenIdle)/(ofBare-bareIdle), 1.2, "times")
	}
	var p99 Figure
	err = p99.alternate(func() (float64, error) {
		s := c.inspect(ctx, "Hidden", nestedWords)
		took, err := c.selectP99(ctx)
		return took, errors.Join(err, s.close())
	}, func() (float64, error) { return c.selectP99(ctx) })
	f.within("a client's p99 with an inspector", p99.Ratio, 1.2, "times")
	return err
}

// selectP99 returns the 99th percentile of the milliseconds of one client's consecutive selects.
func (c *nodeCluster) selectP99(ctx context.Context) (float64, error) {
	var times []float64
	for end := time.Now().Add(3 * time.Second); time.Now().Before(end); {
		began, key := time.Now(), nthWord(len(times)%nestedWords)
		if _, err := c.client.PState("Hidden", "$$nested9").SelectOne(ctx, rama.Key(key, 1, 1, 1)); err != nil {
			return 0, err
		}
		times = append(times, millis(began))
	}
	slices.Sort(times)
	return times[len(times)*99/100], nil
}

// measureScan compares the search of the whole depot for the selected word with an export that is discarded.
func (s *inspected) measureScan(c *nodeCluster, f *Figure) error {
	var scan Figure
	err := scan.alternate(func() (float64, error) {
		took := s.press("v", "1 found · done")
		s.press(escapeKey, "$$counts ·")
		return took, s.ctx.Err()
	}, func() (float64, error) {
		began := time.Now()
		_, err := transfer.Export{Client: c.admin, Module: s.module, Name: "*words"}.Run(s.ctx, io.Discard)
		return millis(began), err
	})
	f.within(fmt.Sprintf("searching all records (%.0f ms)", scan.Value), scan.Ratio, 1, "times an export")
	before := liveHeapMB()
	s.press("v", "1 found · done")
	f.within("heap growth after a search", liveHeapMB()-before, 1, "MB")
	s.press(escapeKey, "$$counts ·")
	return err
}

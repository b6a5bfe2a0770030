package clustertest_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

// TestMirrorFollowsCopiedBackDirectory runs histories of a module Log, whose directory is copied and copied back, and of
// a module Reader, which mirrors it. Each letter is a step:
//
//	a  append records, and wait for Reader if it runs
//	r  restart Log
//	c  copy the directory of Log
//	b  copy back the latest copy
//	B  discard the latest copy, if there is an earlier one, and then do as b
//	d  stop or start Reader
func TestMirrorFollowsCopiedBackDirectory(t *testing.T) {
	suite.OnlyMedium(t)
	histories := []string{"acaaba", "acaradbaaararad", "acacabaBa", "cadbabaard", "arrdarrrad"}
	first, last := simtest.Seeds(suite.Size[int64](0, 60))
	for seed := first; seed <= last; seed++ {
		rng, history := rand.New(rand.NewPCG(uint64(seed), 0)), "c"
		for range 20 {
			history += string("aaaarcbBd"[rng.IntN(9)])
		}
		histories = append(histories, history)
	}
	for _, history := range histories {
		t.Run(history, func(t *testing.T) {
			t.Parallel()
			runCopyBack(t, history)
		})
	}
}

func launchLogAndReader(t *testing.T, c *clustertest.Cluster) {
	for _, def := range []*ModuleDef{
		Module("Log", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) }),
		Module("Reader", func(setup *Setup, topologies *Topologies) {
			setup.MirrorDepot("*log", "Log", "*in")
			s := topologies.Stream("s")
			s.DeclarePState("$$stream", MapSchema(String, Long))
			s.Source("*log", "*id", HashPartition("*id"), LocalTransform("$$stream", Key("*id"), TermVal(1)))
			m := topologies.Microbatch("m")
			m.DeclarePState("$$microbatch", MapSchema(String, Long))
			m.Source("*log", "%batch", Invoke("%batch").Out("*id"), HashPartition("*id"),
				Compound("$$microbatch", M{"*id": aggs.Count()}))
		}),
	} {
		m, err := ramabridge.Module(def)
		must(t, err)
		must(t, c.Launch(t.Context(), m, engine.Launch{Tasks: 2}))
	}
}

func runCopyBack(t *testing.T, history string) {
	ctx, dir := t.Context(), t.TempDir()
	c, err := clustertest.New(dir, 1, func(string) {})
	must(t, err)
	defer c.Close()
	launchLogAndReader(t, c)
	type dirCopy struct {
		path    string
		records []string
	}
	var copies []dirCopy
	var records []string // those that Log has
	reading, logDir := true, filepath.Join(dir, "Log")
	check := func() {
		for _, id := range records {
			for _, pstate := range []string{"$$stream", "$$microbatch"} {
				var times int64
				suite.Eventually(t, pstate+" has the record "+id, func() bool {
					times, err = lookUp(ctx, c, "Reader", pstate, id)
					must(t, err)
					return times > 0
				})
				if times != 1 {
					t.Fatalf("%s counts the record %s %d times", pstate, id, times)
				}
			}
		}
	}
	for i, step := range history + "a" {
		switch step {
		case 'a':
			for n := range 6 {
				id := fmt.Sprint(i, ".", n)
				p, err := c.Append("Log", "*in", id, task.AppendAck)
				must(t, err)
				must(t, awaitAck(p))
				records = append(records, id)
			}
			if reading {
				check()
			}
		case 'd':
			if reading = !reading; reading {
				must(t, c.Revive(ctx, "Reader", 0))
			} else {
				must(t, c.Kill("Reader", 0))
			}
		default:
			must(t, c.Kill("Log", 0))
			if step == 'c' {
				copies = append(copies, dirCopy{t.TempDir(), slices.Clone(records)})
				must(t, os.CopyFS(copies[len(copies)-1].path, os.DirFS(logDir)))
			} else if step != 'r' {
				if step == 'B' && len(copies) > 1 {
					copies = copies[:len(copies)-1]
				}
				latest := copies[len(copies)-1]
				must(t, os.RemoveAll(logDir))
				must(t, os.CopyFS(logDir, os.DirFS(latest.path)))
				records = slices.Clone(latest.records)
			}
			must(t, c.Revive(ctx, "Log", 0))
		}
	}
	if !reading {
		must(t, c.Revive(ctx, "Reader", 0))
	}
	check()
}

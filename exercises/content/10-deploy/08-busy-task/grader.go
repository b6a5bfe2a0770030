//go:build exercise

package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	launchMonitoring = `
  ramaworkshop deploy --action launch --system-module monitoring`
	launchReads = `
  ramaworkshop deploy --action launch --source 10-deploy/busy-task \
    --tasks 4 --threads 2 --workers 2`
	updateReads = `
  ramaworkshop deploy --action update --source 10-deploy/busy-task`
	readPaper = `
  ramaworkshop run 10-deploy/busy-task`
)

func Grade(t *grade.T) {
	d := deployed{t: t, Deployed: t.Deployed()}
	if !d.runs("Monitoring", launchMonitoring) || !d.runs("Reads", launchReads) {
		return
	}
	m := d.app
	ok := m.Tasks == 4 && m.Threads == 2 && len(m.Workers) == 2
	t.Check("Reads is running", func(k *grade.C) {
		if !ok {
			k.Fail("other-numbers", "The task, thread and worker counts of the module Reads are %d, %d and %d; expected 4, 2 "+
				"and 2. Launch it again:\n  ramaworkshop destroy Reads%s", m.Tasks, m.Threads, len(m.Workers), launchReads)
		}
	})
	if !ok {
		return
	}
	first, latest, lastRead := d.shares()
	ok = false
	t.Check("the load is spread across the tasks", func(k *grade.C) {
		task := busy(latest)
		switch done, failed := d.updated(); {
		case slices.Max(latest) == 0:
			k.Fail("nobody-reads", "*reads has no records yet. To simulate 1,000 readers, run:%s", readPaper)
		case task < 0:
			ok = true
		case failed != "":
			k.Fail("update-failed", "The last update of the module Reads failed, and the old version is still running: "+
				"%s%s", failed, d.again(updateReads))
		case done && task != busy(first):
			k.Fail("no-such-key", "The module Reads has been updated, but most of its latest records now go to task %d. "+
				"Partition the depot by a field that the records have, and that has many different values.", task)
		case done:
			k.Fail("busy-after-update", "The module Reads has been updated, but most of its latest records are still on one "+
				"task. If you have not run Main since the update, run it now:%s\nOtherwise, partition the depot by a "+
				"field that has many different values.", readPaper)
		default:
			k.Fail("busy-task", "Most of the latest records are on one task. This is called a hot partition. Fix the "+
				"depot's partitioning in your file, update the module, and run Main again:%s%s", updateReads, readPaper)
		}
	})
	was := busy(first)
	if !ok || !stillCounts(t) || !d.runsFile("10-deploy/busy-task") {
		return
	}
	t.Check("Main has run since the update", func(k *grade.C) {
		if ok = lastRead.After(d.UpdatedAt("Reads")); !ok {
			k.Fail("not-run-again", "All records in *reads are older than the last update, so they do not show how this "+
				"version spreads the load. Run Main again:%s", readPaper)
		}
	})
	if !ok {
		return
	}
	t.Check("you found the hot partition", func(k *grade.C) {
		switch {
		case was < 0:
			k.Fail("never-hot", "The first records in *reads were already spread across the tasks, so there was no hot "+
				`partition to find. Restore HashBy("country") and the original Main, and start again:`+
				"\n  ramaworkshop destroy Reads%s%s", launchReads, readPaper)
		case Busiest == was:
		case Busiest == -1:
			k.Fail("unanswered", "The load is now spread across all tasks. To finish, answer the question in your file by "+
				"setting the variable named Busiest.")
		default:
			k.Fail("other-task", "You answered task %d. In the web UI, the page for *reads has one bar per task. Look for the "+
				"bar that stands out.", Busiest)
		}
	})
}

// stillCounts checks that the learner's modified module still counts how often each article is read. It uses a test
// cluster, not the learner's cluster.
func stillCounts(t *grade.T) (ok bool) {
	const articles, each = 64, 2
	c := t.Cluster()
	t.NoError("the module in your file launches", c.Launch(t.Context(), Reads, Launch{Tasks: 4}))
	for i := range articles * each {
		read := M{"article": fmt.Sprint("article ", i%articles), "country": "Norway", "at": i}
		_, err := c.Depot("Reads", "*reads").Append(t.Context(), read)
		t.NoError("reads are still counted", err)
	}
	t.Check("reads are still counted", func(k *grade.C) {
		for i := range articles {
			article := fmt.Sprint("article ", i)
			got, err := c.PState("Reads", "$$reads").SelectOne(t.Context(), Key(article))
			if k.NoError(err); !Equal(got, each) {
				k.Fail("counts-wrong", "With the module in your file, %q was read %d times, but a client gets the count %v.",
					article, each, Value(got))
				return
			}
		}
		ok = true
	})
	return ok && t.Balanced(4, "*reads", "$$reads") && hopsSpread(t, articles*each)
}

// hopsSpread checks that no partitioner in the topology has sent all records to the same task.
func hopsSpread(t *grade.T, reads int) (ok bool) {
	byStatement := map[string][]grade.Hop{}
	for _, hop := range t.Hops() {
		byStatement[hop.At] = append(byStatement[hop.At], hop)
	}
	t.Check("the load is spread across the tasks", func(k *grade.C) {
		for _, at := range slices.Sorted(maps.Keys(byStatement)) {
			hops := byStatement[at]
			first := hops[0]
			if len(hops) >= reads && !slices.ContainsFunc(hops, func(hop grade.Hop) bool { return hop.To != first.To }) {
				code := "hot-hop"
				if first.Why == "GlobalPartition" {
					code = "global-hop"
				}
				k.FailAt(at, first.Event, code, "The records in *reads are spread across the tasks, but %s sent all %d "+
					"reads from Norway to task %d. That task still runs an event for each of them, so it is still a hot "+
					"partition. Hop directly to the article's task.", first.Why, reads, first.To)
				return
			}
		}
		ok = true
	})
	return ok
}

// runs() checks that the named module is running on the cluster.
func (d *deployed) runs(name, launch string) (ok bool) {
	d.app = d.Module(name)
	d.t.Check(name+" is running", func(k *grade.C) {
		switch {
		case d.app == nil && d.Elsewhere != "":
			k.Fail("commands-go-elsewhere", "%s is not on the workshop folder's cluster. Your commands may have gone to a "+
				"different cluster, because RAMAWORKSHOP_CLUSTER is set to %s. That variable overrides the folder's cluster. In "+
				"the shell where you run commands, unset the variable and launch the module again:\n  unset "+
				"RAMAWORKSHOP_CLUSTER%s", name, d.Elsewhere, launch)
		case d.app == nil:
			k.Fail("not-launched", "The module %s is not on your cluster yet. To launch it, run:%s", name, launch)
		case d.app.State == "failed":
			k.Fail("launch-failed", "The launch of %s failed: %s%s", name, d.app.Reason, d.again(launch))
		case d.app.State != "running":
			k.Fail("not-ready", "Module %s is not running (its state is %s). Wait a moment, and then check "+
				"again.", name, d.app.State)
		case d.away() != nil:
			k.Fail("worker-away", "A worker of %s on %s is not running. To restart the stopped nodes, "+
				"run:%s", name, d.away().Node, up)
		default:
			ok = true
		}
	})
	return ok
}

// The grader samples this many records to see how the depot *reads is distributed across tasks.
const some = 500

// shares measures how evenly the depot *reads is spread across tasks. It returns:
//   - first: how many of the 500 oldest records are on each task
//   - latest: the same for the 500 newest records
//   - last: the time of the newest record
func (d deployed) shares() (first, latest []int, last time.Time) {
	type read struct {
		at   int64
		task int
	}
	var old, young []read
	for p := range d.app.Tasks {
		ctx, cancel := context.WithTimeout(d.t.Context(), answers)
		defer cancel()
		reads := d.Cluster.Depot("Reads", "*reads")
		info, err := reads.PartitionInfo(ctx, p)
		d.read("*reads", err)
		part := func(from, to int64) (out []read) {
			records, err := reads.Read(ctx, p, from, to)
			d.read("*reads", err)
			for _, r := range records {
				at, _ := grade.Field(r, "at").(int64)
				out = append(out, read{at, p})
			}
			return out
		}
		old = append(old, part(info.Start, min(info.Start+some, info.End))...)
		young = append(young, part(max(info.Start, info.End-some), info.End)...)
	}
	slices.SortStableFunc(old, func(a, b read) int { return cmp.Compare(a.at, b.at) })
	slices.SortStableFunc(young, func(a, b read) int { return cmp.Compare(b.at, a.at) })
	first, latest = make([]int, d.app.Tasks), make([]int, d.app.Tasks)
	for i := range min(some, len(old)) {
		first[old[i].task]++
		latest[young[i].task]++
		last = time.UnixMilli(young[0].at)
	}
	return first, latest, last
}

// busy() returns the task that has more than half of the records, or -1. shares[i] is the record count of task i.
func busy(shares []int) int {
	sum := 0
	for _, n := range shares {
		sum += n
	}
	return slices.IndexFunc(shares, func(n int) bool { return 2*n > sum })
}

// Package tuitest provides helpers and fixtures for the tests of tui and its subpackages. It does not import the
// packages under test.
package tuitest

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// PlainLines joins lines after removing their styles and trailing spaces.
func PlainLines(lines []string) string {
	out := make([]string, len(lines))
	for i, l := range lines {
		out[i] = strings.TrimRight(ansi.Strip(l), " ")
	}
	return strings.Join(out, "\n")
}

// Journal returns a journal that starts with the launch of module "M", followed by the given entries. The module has
// the depot *d and the PState $$p.
func Journal(tasks int, es ...journal.Entry) []*journal.Entry {
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: tasks, Partition: 1, Vals: []any{"*d", "$$p"}})
	for _, e := range es {
		e.Module = "M"
		r.Add(e)
	}
	return r.Entries()
}

// Clicks returns a journal with n appends to the depot *clicks. Each append is followed by a line of program output.
// The first append goes to the highest-numbered task.
func Clicks(tasks, n int) []*journal.Entry {
	r := journal.NewRecorder(0, nil)
	r.Add(journal.Entry{Kind: journal.Launch, Module: "M", To: tasks, Partition: 1, Vals: []any{"*clicks"}})
	for i := range n {
		r.Add(journal.Entry{
			Kind: journal.Append, Module: "M", Task: tasks - 1 - i%tasks,
			Object: "*clicks", Offset: int64(i / tasks), New: "x",
		})
		r.Add(journal.Entry{Kind: journal.Print, Text: "line " + strconv.Itoa(i) + "\n"})
	}
	return r.Entries()
}

// Numbers formats a list of the integers from 0 to n-1, omitting the given ones.
//
// For example, Numbers(4, 2) returns "[0 1 3]".
func Numbers(n int, without ...int) string {
	var out []string
	for i := range n {
		for _, w := range without {
			if i == w {
				i = -1
			}
		}
		if i >= 0 {
			out = append(out, strconv.Itoa(i))
		}
	}
	return "[" + strings.Join(out, " ") + "]"
}

// Clock returns the local time s seconds after 09:00 on a fixed day.
func Clock(s int) time.Time { return time.Date(2026, 1, 2, 9, 0, s, 0, time.Local) }

// Cluster returns the nodes and the state of a healthy three-node cluster that runs the module "Words" on two workers.
func Cluster() ([]api.Node, *meta.State) {
	state := &meta.State{Cluster: "one", Version: 1}
	nodes := []api.Node{
		{Name: "node1", State: "alive", Leader: true, Workers: 1}, {Name: "node2", State: "alive", Workers: 1},
		{Name: "node3", State: "alive"},
	}
	ended := Clock(0).Add(216 * time.Millisecond)
	state.Log = []meta.Operation{
		{Number: 1, At: Clock(0), By: "ann", What: "launch", Module: "Words", Ended: &ended},
	}
	state.Modules = map[string]*meta.Module{"Words": {
		Name: "Words", State: meta.Running, Instances: []*meta.Instance{{
			Number: 1, Tasks: 8, Threads: 3,
			Workers: []meta.Worker{
				{Node: "node1", State: meta.Serving, Incarnation: 1},
				{Node: "node2", State: meta.Serving, Incarnation: 1},
			},
			Assignments: []meta.Assignment{{Worker: 0}, {Worker: 1}, {Worker: 0}},
		}},
	}}
	return nodes, state
}

// NextState returns a copy of a state from [Cluster], with the version number incremented. The caller can modify the
// copy's "Words" module without affecting the original.
func NextState(prev *meta.State) *meta.State {
	words := *prev.Modules["Words"]
	words.Instances = nil
	for _, i := range prev.Modules["Words"].Instances {
		c := *i
		c.Workers = append([]meta.Worker{}, i.Workers...)
		c.Replicas = slices.Clone(i.Replicas)
		for n, group := range c.Replicas {
			c.Replicas[n] = slices.Clone(group)
		}
		words.Instances = append(words.Instances, &c)
	}
	state := *prev
	state.Version++
	state.Modules = map[string]*meta.Module{"Words": &words}
	return &state
}

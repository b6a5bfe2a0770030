// Package tuitest provides helpers and fixtures for the tests of tui and its subpackages. It does not import the
// packages under test. Fixtures that depend on the cluster or the exercises are in its subpackages.
package tuitest

import (
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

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

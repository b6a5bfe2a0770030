//go:build medium

package torture

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	// Package torture embeds the module's source as text. This import makes the compiler check that source.
	_ "github.com/ramaworkshop/ramaworkshop/internal/torture/module"
)

func TestSeedDeterminesSchedule(t *testing.T) {
	steps := func(seed uint64) (all []step) {
		s := newSchedule(Options{Seed: seed, Faults: Faults, Workloads: Workloads})
		for range Faults {
			next := s.next()
			next.delay, next.random = next.delay+time.Duration(next.random.IntN(1000)), nil
			all = append(all, next)
		}
		return all
	}
	if !slices.Equal(steps(1), steps(1)) || slices.Equal(steps(1), steps(2)) {
		t.Errorf("seed 1 gives %v and %v, and seed 2 gives %v", steps(1), steps(1), steps(2))
	}
	for _, fault := range Faults {
		if !slices.ContainsFunc(steps(1), func(s step) bool { return s.fault == fault }) {
			t.Errorf("the first round lacks the fault %s", fault)
		}
	}
}

func TestOptions(t *testing.T) {
	for want, o := range map[string]Options{
		"--minutes 1 --seed 0 --workloads bank,set,register,todo,bulk --faults kill,pause,partition,depose,wipe,restart,replay,kill-all,": {Minutes: 1, Rate: 1},
		"--kills 3 --seed 7 --workloads set --faults kill --rate 1":                                                                       {Kills: 3, Seed: 7, Workloads: []string{"set"}, Rate: 1},

		"replay,one-way,kill-all":             {Minutes: 1, Rate: 1, Namespaces: true},
		"with --minutes, --rounds or --kills": {Rate: 1},
		"--minutes must be between":           {Minutes: -1, Rate: 1},
		"--rounds must be between":            {Rounds: -1, Rate: 1},
		"--rounds 2 --seed":                   {Rounds: 2, Rate: 1},
		"register,todo --faults kill ":        {Kills: 1, Rate: 1},
		"--rate must be between":              {Minutes: 1},
		`invalid value "x" for --workloads`:   {Minutes: 1, Rate: 1, Workloads: []string{"x"}},
		"--faults lists kill twice":           {Minutes: 1, Rate: 1, Faults: []string{"kill", "kill"}},
		"fault one-way requires --namespaces": {Minutes: 1, Rate: 1, Faults: []string{oneWay}},
		"replay requires the workload set":    {Minutes: 1, Rate: 1, Workloads: []string{"bank"}, Faults: []string{replay}},
		"wipe,restart,kill-all":               {Minutes: 1, Rate: 1, Workloads: []string{"bank"}},
		"--kills requires the fault kill":     {Kills: 1, Rate: 1, Faults: []string{"pause"}},
	} {
		err := o.Complete()
		got := o.Command()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFaultThatNeedsRoot(t *testing.T) {
	byDefault, named := Options{Minutes: 1, Rate: 1}, Options{Minutes: 1, Rate: 1, Faults: []string{hangDisk}}
	if err := byDefault.Complete(); err != nil {
		t.Fatal(err)
	}
	err, possible := named.Complete(), missingDiskSupport() == ""
	if slices.Contains(byDefault.Faults, hangDisk) != possible || (byDefault.Skipped[hangDisk] == "") != possible ||
		(err == nil) != possible || byDefault.Skipped[oneWay] != "requires --namespaces" {
		t.Errorf("disks need %q, but the default is %v without %v, and naming the fault gives %v", missingDiskSupport(),
			byDefault.Faults, byDefault.Skipped, err)
	}
}

func TestModulesLoad(t *testing.T) {
	for _, name := range []string{tortureModule, todoModule} {
		source, err := sourceOf(name)
		if err != nil {
			t.Fatal(err)
		}
		if m, err := source.Load("", io.Discard); err != nil || m.Name != name {
			t.Errorf("module %s: %v", name, err)
		}
	}
}

func TestOrdinaryProcessIsNotIsolated(t *testing.T) {
	if Isolated() {
		t.Error("a process that Isolate has not started counts as isolated")
	}
}

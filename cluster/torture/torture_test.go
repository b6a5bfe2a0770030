package torture

import (
	"io"
	"slices"
	"strings"
	"testing"

	// Compiles the module, which is otherwise only embedded.
	_ "github.com/ramaworkshop/ramaworkshop/cluster/torture/module"
)

func TestSeedDeterminesSchedule(t *testing.T) {
	steps := func(seed uint64) (all []step) {
		s := newSchedule(Options{Seed: seed, Faults: Faults, Workloads: Workloads})
		for range Faults {
			all = append(all, s.next())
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
		"--minutes 1 --seed 0 --workloads bank,set,register,todo --faults kill,pause,partition,depose,wipe,restart,replay --rate 1": {Minutes: 1, Rate: 1},
		"--kills 3 --seed 7 --workloads set --faults kill --rate 1":                                                                 {Kills: 3, Seed: 7, Workloads: []string{"set"}, Rate: 1},

		"one-way --rate 1 --namespaces":       {Minutes: 1, Rate: 1, Namespaces: true},
		"with --minutes or --kills":           {Rate: 1},
		"--minutes must be between":           {Minutes: -1, Rate: 1},
		"--rate must be between":              {Minutes: 1},
		`invalid value "x" for --workloads`:   {Minutes: 1, Rate: 1, Workloads: []string{"x"}},
		"--faults lists kill twice":           {Minutes: 1, Rate: 1, Faults: []string{"kill", "kill"}},
		"fault one-way requires --namespaces": {Minutes: 1, Rate: 1, Faults: []string{oneWay}},
		"replay requires the workload set":    {Minutes: 1, Rate: 1, Workloads: []string{"bank"}, Faults: []string{replay}},
		"wipe,restart --rate 1":               {Minutes: 1, Rate: 1, Workloads: []string{"bank"}},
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

func TestModulesLoad(t *testing.T) {
	for _, name := range []string{ownModule, todoModule} {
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

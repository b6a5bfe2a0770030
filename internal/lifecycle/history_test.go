//go:build medium

package lifecycle

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A history is a list of steps. Its seed chooses the setup, the first version and the simulation's schedule.
type history struct {
	// workers is set if the history runs on workers, and not in a simulation.
	workers bool
	seed    uint64
	steps   []step
}

// A step is an edit or an action. It has its own seed, so that it does the same when other steps are removed. A step
// that is impossible at its position, such as a restore without a backup, does nothing.
type step struct {
	name string
	seed uint64
}

func (s step) String() string { return fmt.Sprint(s.name, "/", s.seed) }

// String returns the form that parseHistory reads, such as "simulated/7 reorder/31 update/5".
func (h history) String() string {
	words := []string{step{map[bool]string{false: "simulated", true: "workers"}[h.workers], h.seed}.String()}
	for _, s := range h.steps {
		words = append(words, s.String())
	}
	return strings.Join(words, " ")
}

func parseHistory(text string) (history, error) {
	var steps []step
	for _, word := range strings.Fields(text) {
		name, number, _ := strings.Cut(word, "/")
		seed, err := strconv.ParseUint(number, 10, 64)
		if err != nil {
			return history{}, fmt.Errorf("the step %q does not have the form NAME/SEED", word)
		}
		steps = append(steps, step{name, seed})
	}
	return history{steps[0].name == "workers", steps[0].seed, steps[1:]}, nil
}

func (h history) setup() setup {
	rng := rand.New(rand.NewPCG(h.seed, 4))
	s := setup{tasks: pick(rng, 2, 2, 4), replication: pick(rng, 1, 1, 1, 3), mirror: rng.IntN(2) == 0}
	s.threads = pick(rng, 1, 2, s.tasks, s.tasks, s.tasks)
	return s
}

// generate returns a history of three to five updates. Each is surrounded by work and operations.
func generate(seed uint64, workers bool) history {
	h := history{workers: workers, seed: seed}
	rng := rand.New(rand.NewPCG(seed, 5))
	add := func(names ...string) {
		for _, name := range names {
			h.steps = append(h.steps, step{name, rng.Uint64N(1000)})
		}
	}
	// An operation of two steps begins at one point, and ends at a later one.
	operations := [][]string{{"crash"}, {"crash"}, {"backup", "restore"}}
	switch {
	case !workers:
	case h.setup().replication > 1:
		operations = [][]string{{"crash"}, {"lag", "catch-up"}, {"lag", "rebuild"}, {"lag", "rebuild"}, {"export", "import"}}
	default:
		operations = append(operations[1:], []string{"scale"}, []string{"copy", "copy-back"}, []string{"export", "import"})
	}
	var unfinished []string
	work := func() {
		for range 1 + rng.IntN(3) {
			add(pick(rng, "append", "append", "old-client"))
			switch n := rng.IntN(4); {
			case n == 0 && len(unfinished) > 0:
				add(unfinished[0])
				unfinished = unfinished[1:]
			case n < 3:
				operation := pick(rng, operations...)
				add(operation[0])
				unfinished = append(unfinished, operation[1:]...)
			}
			add(pick(rng, "pass", "pass", "read"))
		}
	}
	// Each history favors a few edits, so that rare combinations of them occur too.
	all := slices.DeleteFunc(slices.Sorted(maps.Keys(edits)), func(name string) bool { return name == "refactor" })
	favored := []string{pick(rng, all...), pick(rng, all...), pick(rng, all...)}
	work()
	for round := range 3 + rng.IntN(3) {
		// Most updates are followed by a cleanup, before or together with the next edits.
		if round > 0 && rng.IntN(3) > 0 {
			add("unwrap")
		}
		for range pick(rng, 0, 1, 1, 2, 3) {
			add(pick(rng, pick(rng, favored, favored, all)...))
		}
		if (seed+uint64(round))%3 == 0 {
			h.steps = append(h.steps, step{name: "refactor"})
		}
		if rng.IntN(3) == 0 {
			add("migrate")
		}
		if rng.IntN(2) == 0 {
			add("append")
		}
		if !workers && rng.IntN(4) == 0 {
			add("relaunch")
		} else {
			add("update")
		}
		if !workers && rng.IntN(2) == 0 { // migrations are short
			add("append", "crash", "pass")
		}
		work()
		if rng.IntN(3) == 0 {
			add("check")
		}
	}
	add(unfinished...)
	add("append")
	if seed%3 == 0 { // an update that must be accepted, whatever came before
		add("refactor", "update", "append")
	} else if !workers {
		add(pick(rng, "partitioner", pick(rng, favored...)), "force")
	}
	return h
}

// shrink removes steps from a history while it still fails. It tries to remove long ranges first.
func shrink(h history, fails func(history) bool) history {
	for size, shrunk := max(1, len(h.steps)/2), false; ; {
		for at := 0; at < len(h.steps); {
			shorter := h
			shorter.steps = slices.Delete(slices.Clone(h.steps), at, min(at+size, len(h.steps)))
			if fails(shorter) {
				h, shrunk = shorter, true
			} else {
				at += size
			}
		}
		if size == 1 && !shrunk {
			return h
		}
		size, shrunk = max(1, size/2), false
	}
}

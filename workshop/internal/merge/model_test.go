package merge_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/apptest/learner"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// This model predicts every file and notice of a small app. The model in internal/released has
// harder merges, and looser checks.

// modeled is the number of exercises that the learner works on.
const modeled = 4

// A modelApp has a slot for the handler of each exercise, followed by a slot for a helper of each.
// A slot holds the step that wrote it, or 0 for the course's handler and for no helper.
type modelApp [2 * modeled]int

// mergeSlots is a three-way merge in which ours wins a conflict.
func mergeSlots(base, ours, theirs modelApp) (merged modelApp, conflicts map[int]bool) {
	merged, conflicts = ours, map[int]bool{}
	for slot := range merged {
		if ours[slot] == base[slot] {
			merged[slot] = theirs[slot]
		} else if theirs[slot] != base[slot] && theirs[slot] != ours[slot] {
			conflicts[slot] = true
		}
	}
	return merged, conflicts
}

type modelVersion struct{ base, app modelApp }

type modelExercise struct {
	start  modelApp
	file   modelVersion
	passed bool
	// answer has passed last, and merged also has the earlier answers' revisions since then.
	answer, merged modelVersion
	conflicts      map[int]bool // the slots of start that could not be merged into answer
	removed        map[int]bool // the slots that an answer has emptied
}

type orderModel struct {
	*learner.Learner
	random    *rand.Rand
	exercises [modeled + 1]modelExercise // the last one only receives the app
	written   map[int][]string           // all code of the learner, by slot
}

func (m *orderModel) name(slot int) string {
	if slot < modeled {
		return m.Chain[slot].Handler
	}
	return fmt.Sprint("helper", slot-modeled)
}

// code returns the line by which a value of a slot is recognized.
func (m *orderModel) code(slot, value int) string {
	if slot < modeled {
		return fmt.Sprintf(`Let(%d).Out("*own%d")`, value, slot)
	}
	return fmt.Sprintf("func %s() int { return %d }", m.name(slot), value)
}

// pass writes an app into the solution of exercise i, and passes it.
func (m *orderModel) pass(i int, app modelApp) {
	text := m.Solution(i)
	for slot, value := range app {
		if value == 0 {
			continue
		}
		m.written[slot] = append(m.written[slot], m.code(slot, value))
		if slot < modeled {
			text = withStatement(text, m.name(slot), m.code(slot, value))
		} else {
			text += "\n" + m.code(slot, value) + "\n"
		}
	}
	m.Pass(i, text)

	e := &m.exercises[i]
	for slot, value := range app {
		wasOwn := e.file.base[slot] != 0 || e.answer.app[slot] != 0
		e.removed[slot] = slot != i && value == 0 && (e.removed[slot] || wasOwn)
	}
	e.file.app = app
	if !e.passed || e.answer != e.file {
		e.passed, e.answer, e.merged = true, e.file, e.file
	}
	m.carry()
}

// carry takes the app through the exercises.
func (m *orderModel) carry() {
	var app modelApp
	for i := range m.exercises {
		e := &m.exercises[i]
		e.start = app
		if !e.passed {
			e.file = modelVersion{app, app}
			continue
		}
		app, e.conflicts = mergeSlots(e.answer.base, e.answer.app, e.start)
		if len(e.conflicts) > 0 || e.start == e.merged.base {
			app, e.conflicts = mergeSlots(e.merged.base, e.merged.app, e.start)
		}
		if len(e.conflicts) > 0 {
			continue
		}
		e.merged = modelVersion{e.start, app}
		if app == e.answer.app { // the answer has all revisions, so it counts as built on them
			e.answer = e.merged
			if !m.isReset(i) && e.file.app == app {
				e.file = e.answer
			}
		}
	}
}

// isReset reports whether exercise i has passed, and its handler is empty again.
func (m *orderModel) isReset(i int) bool {
	whole, head := learner.Clause(m.Main(i), m.Chain[i].Handler)
	return m.exercises[i].passed && whole == head+")"
}

func (m *orderModel) act(step int) {
	i := m.random.IntN(modeled)
	earlier, app := m.random.IntN(i+1), m.exercises[i].file.app
	actions := []string{
		"write", "write", "write", "revise", "revise", "replace", "replace", "paste",
		"delete helper", "skip", "reset", "pass again",
	}
	action := actions[m.random.IntN(len(actions))]
	m.Log(step, action, m.Chain[i].ID, "earlier:", earlier)
	switch action {
	case "write":
		app[i] = step
		app[modeled+i] = i + 1
	case "revise": // which conflicts if another answer has revised the same handler
		app[earlier] = step
	case "replace":
		app[earlier] = 0
	case "paste":
		app = modelApp{}
	case "delete helper":
		app[modeled+earlier] = 0
	case "skip":
		m.Must(m.Folder.Skip(m.Chain[i]))
		return
	case "reset":
		m.Must(m.Folder.Reset(m.Chain[i]))
		m.exercises[i].file = modelVersion{m.exercises[i].start, m.exercises[i].start}
		return
	}
	m.pass(i, app)
}

func (m *orderModel) verifyFile(i int) {
	text := m.All(i)
	for slot, value := range m.exercises[i].file.app {
		isRight := value != 0 && strings.Contains(text, m.code(slot, value)) || value == 0
		for _, other := range m.written[slot] {
			isRight = isRight && (other == m.code(slot, value) || !strings.Contains(text, other))
		}
		if !isRight {
			m.Fatalf("%s: want version %d of %s:\n%s", m.Chain[i].ID, value, m.name(slot), text)
		}
	}
}

// names reports whether the list after a phrase of a notice has a slot.
func (m *orderModel) names(notice, phrase string, slot int) bool {
	return regexp.MustCompile(phrase + " (`\\w+`, )*`" + m.name(slot) + "`").MatchString(notice)
}

func (m *orderModel) verifyLosses(i int, notice string) {
	for slot, value := range m.exercises[i].file.app {
		phrase, want := "now has the course's version of", false
		if slot >= modeled {
			phrase = "no longer has"
		}
		for _, e := range m.exercises[:i+1] {
			want = want || e.removed[slot] && value == 0
		}
		got := m.names(notice, phrase, slot)
		mayBeNamed := value == 0 && m.isReset(i) // the reset has removed it, and no pass
		if got != want && (want || !mayBeNamed) {
			m.Fatalf("%s names %s: got %t in %q", m.Chain[i].ID, m.name(slot), got, notice)
		}
		isKept := false
		for _, code := range m.written[slot] {
			isKept = isKept || m.NamesFileWith(notice, code)
		}
		if got && !isKept {
			m.Fatalf("%s names no file with %s: %q", m.Chain[i].ID, m.name(slot), notice)
		}
	}
}

func (m *orderModel) verifyRevision(i int, notice string) {
	e, final := m.exercises[i], m.exercises[modeled].start
	for slot, value := range e.answer.app {
		isMissing := e.passed && !m.isReset(i) && final[slot] != value
		must, may := false, false
		for _, later := range m.exercises[i+1:] {
			isRefused := isMissing && later.conflicts[slot]
			must = must || isRefused && later.start[slot] == value && e.answer.base[slot] != value
			may = may || isRefused
		}
		if got := m.names(notice, "Your change to", slot); got && !may || !got && must {
			m.Fatalf("%s calls %s unmerged: got %t in %q", m.Chain[i].ID, m.name(slot), got, notice)
		}
	}
}

func TestOrdersOfWorkAgainstModel(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for seed := range suite.Size(2, 40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			m := &orderModel{
				Learner: learner.New(t), random: rand.New(rand.NewPCG(uint64(seed), 0)),
				written: map[int][]string{},
			}
			for i := range m.exercises {
				m.exercises[i].removed = map[int]bool{}
			}
			for step := 1; step <= 20; step++ {
				m.act(step)
				notices := m.Folder.AppNotices()
				for i, e := range m.Chain[:len(m.exercises)] {
					m.verifyFile(i)
					m.verifyLosses(i, notices[e.ID])
					m.verifyRevision(i, notices[e.ID])
				}
			}
		})
	}
}

package released

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/apptest"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest/learner"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// carryModel tracks the learner's work by unique marks in the code. It knows nothing about merging.
type carryModel struct {
	*learner.Learner
	random *rand.Rand
	app    apptest.App
	// entangled lets handlers need earlier fields. Half of the seeds do not, because a refused merge relaxes the checks.
	entangled bool

	marks     map[int][]string // what each exercise's passed answer has added
	answers   map[int]string   // the text of each passed answer
	removed   map[string]int   // the marks that a passed answer has removed, with its exercise
	contested map[int]bool     // the exercises whose handler a later answer has changed too
	fixed     map[int]string   // the files that must not change
	undo      map[int][]string

	copies  map[int][]apptest.App // the versions of each exercise's files, which an editor or Git may bring back
	omitted map[string]bool       // the marks that an answer on an older copy lacks
	needed  map[string]bool       // the marks without which a later handler fails
	blocked bool                  // a needed mark was deleted, so merges may have been refused
	leaving map[string]int        // the marks that the latest answer lacks, with its exercise
}

func markLine(i int) *regexp.Regexp {
	return regexp.MustCompile(fmt.Sprintf(`\n\s*Call\(note\w*\).Out\("\*mark%d_\d+"\),`, i))
}

// revise passes an exercise with a new mark in its handler, and a new field in the items. The handler calls a helper
// whose name other answers use too. The helper may need an earlier answer's field, without which it still compiles.
func (m *carryModel) revise(i, step int) {
	from := m.Chain[i].Solution
	if strings.Contains(m.Main(i), "func fixture()") {
		from = m.app.Main
	}
	text, field := m.Solved(i, from), fmt.Sprintf("Field%d_", step)
	text = strings.Replace(text, "type TodoItem struct {\n", "type TodoItem struct {\n"+field+" int\n", 1)
	marks := []string{field}
	if i < analytics {
		helper, mark := "note", fmt.Sprintf(`"*mark%d_%d"`, i, step)
		for strings.Contains(text, "func "+helper+"(") {
			helper += "2"
		}
		_, head := learner.Clause(text, m.Chain[i].Handler)
		text = markLine(i).ReplaceAllString(text, "")
		text = strings.Replace(text, head+",", fmt.Sprintf("%s,\nCall(%s).Out(%s),", head, helper, mark), 1)
		text = strings.Replace(text, "import (", fmt.Sprintf("import (\n\ts%d \"strings\"", step), 1)
		need := ""
		if earlier := regexp.MustCompile(`(Field\d+_) +int`).FindStringSubmatch(m.Main(i)); earlier != nil && m.entangled && step%2 == 1 {
			need = fmt.Sprintf(`_ = s%[1]d.Split(f%[1]d.Sprintf("%%+v", TodoItem{}), "F"+%q)[1]; `, step, earlier[1][1:])
			text = strings.Replace(text, "import (", fmt.Sprintf("import (\n\tf%d \"fmt\"", step), 1)
			m.needed[earlier[1]] = true
			m.blocked = m.blocked || m.omitted[earlier[1]]
		}
		text += fmt.Sprintf("\nfunc %s() string { %sreturn s%d.ToUpper(\"ü\") }\n", helper, need, step)
		marks = append(marks, mark, fmt.Sprintf("s%d.ToUpper", step))
	} else if i == analytics {
		marks = append(marks, `Compound("$$telemetry"`)
	}
	if m.random.IntN(3) == 0 {
		text = "\ufeff" + strings.NewReplacer("\n", "\r\n", "\t", "  ").Replace(text)
	}
	m.Record(i, text)
	for _, old := range m.marks[i] {
		if strings.Contains(m.All(i), old) {
			marks = append(marks, old)
		} else if strings.Contains(old, "*mark") {
			m.removed[old] = i
		} else if strings.HasPrefix(old, "Field") || old == "func fixture()" {
			m.leaving[old], m.blocked = i, m.blocked || m.needed[old]
		}
	}
	m.marks[i], m.fixed[i], m.answers[i] = marks, m.All(i), m.All(i)
}

// restoreCopy writes an earlier version of the files of an exercise. Newer files stay, as after "git restore".
func (m *carryModel) restoreCopy(i int) {
	before := m.All(i)
	older := m.copies[i][m.random.IntN(len(m.copies[i]))]
	m.Write(i, string(older.Main), older.Beside...)
	for h := range i {
		if markLine(h).FindString(before) != markLine(h).FindString(m.Main(i)) {
			m.contested[h] = true
		}
		for _, mark := range m.marks[h] {
			if strings.Contains(before, mark) && !strings.Contains(m.All(i), mark) {
				m.omitted[mark], m.leaving[mark], m.contested[h] = true, i, true
				m.blocked = m.blocked || m.needed[mark]
			}
		}
	}
	maps.DeleteFunc(m.removed, func(mark string, _ int) bool { return strings.Contains(m.Main(i), mark) })
}

func (m *carryModel) act(step int) {
	i := m.random.IntN(places)
	actions := []string{"pass", "pass", "again", "redo", "older copy", "contest", "edit", "skip", "reset", "undo"}
	action := actions[m.random.IntN(len(actions))]
	clear(m.leaving)
	for range places { // prefer an exercise on which the action has an effect
		hasNoEffect := map[string]bool{
			"again": m.marks[i] == nil, "redo": m.marks[i] == nil, "older copy": len(m.copies[i]) < 2,
			"reset": m.fixed[i] == "", "undo": len(m.undo[i]) == 0,
		}
		if hasNoEffect[action] {
			i = (i + 1) % places
		}
	}
	e, before := m.Chain[i], m.All(i)
	m.Log(action, e.ID)
	switch action {
	case "contest":
		for h := range min(i, analytics) {
			if line := markLine(h).FindString(m.Main(i)); line != "" {
				m.Write(i, strings.Replace(m.Main(i), line, line+" // reviewed", 1))
				m.contested[h] = true
				break
			}
		}
		fallthrough
	case "pass", "again":
		m.revise(i, step)
	case "older copy":
		m.restoreCopy(i)
		m.revise(i, step)
	case "edit":
		m.Write(i, m.Main(i)+fmt.Sprintf("\nfunc draft%d() {}\n", step))
		m.fixed[i] = m.All(i)
		m.Must(m.Folder.Graded(e, []byte(m.Main(i)), workshop.NotYet, m.Beside(i)...))
	case "skip":
		m.Must(m.Folder.Skip(e))
	case "reset", "redo":
		m.Must(m.Folder.Reset(e))
		if m.All(i) != before {
			m.undo[i] = append(m.undo[i], before)
		}
		if delete(m.fixed, i); m.marks[i] != nil {
			m.fixed[i] = m.All(i)
		}
		if action == "redo" {
			m.revise(i, step)
		}
	case "undo":
		if n := len(m.undo[i]) - 1; n >= 0 {
			m.Must(m.Folder.Undo(e))
			m.fixed[i], m.undo[i] = m.undo[i][n], m.undo[i][:n]
		}
	}
}

func (m *carryModel) verify() {
	notices := m.Folder.AppNotices()
	for i, e := range m.Chain {
		text, task := m.All(i), notices[e.ID]
		fixed, isFixed := m.fixed[i]
		if isFixed && text != fixed {
			m.Fatalf("%s has changed by itself:\n%s", e.ID, text)
		}
		if m.MustLaunch(i); !isFixed && m.Folder.Changed(e) {
			m.Fatalf("%s counts as edited", e.ID)
		}
		m.verifyKept(i, task)
		for h, earlier := range m.Chain[:i] {
			isNamed := strings.Contains(task, "/"+earlier.ID+"/`")
			for _, mark := range m.marks[h] {
				canCopy := isNamed || m.namesAnswerWith(task, mark)
				mayLack := m.omitted[mark] || canCopy && (isFixed || m.contested[h] || m.blocked)
				if !strings.Contains(text, mark) && !mayLack {
					m.Fatalf("%s lacks %s of %s, and says %q:\n%s", e.ID, mark, earlier.ID, task, text)
				}
			}
			if isNamed && (m.marks[h] == nil || !isFixed && len(m.contested) == 0 && !m.blocked) {
				m.Fatalf("%s lacks nothing of %s, but says %q", e.ID, earlier.ID, task)
			}
		}
		for mark, h := range m.removed {
			if !isFixed && !m.contested[h] && !m.blocked && strings.Contains(text, mark) {
				m.Fatalf("%s still has %s:\n%s", e.ID, mark, text)
			}
		}
	}
}

// verifyKept checks that an untouched file passes the preceding exercise if the learner has, and that the latest answer
// has taken nothing out of it without a notice.
func (m *carryModel) verifyKept(i int, task string) {
	main := m.Main(i)
	isNew := !slices.ContainsFunc(m.copies[i], func(c apptest.App) bool { return string(c.Main) == main })
	if isNew {
		m.copies[i] = append(m.copies[i], apptest.App{Main: []byte(main), Beside: m.Beside(i)})
	}
	if m.fixed[i] != "" {
		return
	}
	if isNew && i <= analytics && m.marks[i-1] != nil {
		m.MustPass(i, m.Chain[i-1])
	}
	for mark, by := range m.leaving {
		isNamed := m.NamesFileWith(task, mark) || m.namesAnswerWith(task, mark)
		if i > by && !strings.Contains(m.All(i), mark) && !isNamed && !m.isEdit(i, mark) {
			m.Fatalf("%s has lost %s, and says %q", m.Chain[i].ID, mark, task)
		}
	}
}

// isEdit reports whether a mark was in a handler of which exercise i has another version by the
// learner. That needs no notice.
func (m *carryModel) isEdit(i int, mark string) bool {
	for h, e := range m.Chain[:analytics] {
		if strings.HasPrefix(mark, fmt.Sprintf(`"*mark%d_`, h)) || mark == releasedMarks[h] {
			own, _ := learner.Clause(m.Main(i), e.Handler)
			course, _ := learner.Clause(string(e.Solution), e.Handler)
			return !slices.Equal(strings.Fields(own), strings.Fields(course))
		}
	}
	return false
}

// releasedMarks are in the handlers of the folders of earlier releases, by exercise.
var releasedMarks = map[int]string{0: "Call(isFree", 2: "*founder"}

// namesAnswerWith reports whether a task refers to a passed answer that has a mark.
func (m *carryModel) namesAnswerWith(task, mark string) bool {
	for i, text := range m.answers {
		if strings.Contains(task, "/"+m.Chain[i].ID+"/") && strings.Contains(text, mark) {
			return true
		}
	}
	return false
}

func TestCarryingAgainstModel(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	apps := apptest.All(t)
	for seed := range suite.Size(7, 14) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			release := []string{"new", "new", "new", "new", "eighth", "ninth", "tenth"}[seed%7]
			dir := t.TempDir()
			if release != "new" {
				dir = unpackArchive(t, release+"/workshop") + "/workshop"
			}
			m := &carryModel{
				Learner: learner.Open(t, dir), random: rand.New(rand.NewPCG(uint64(seed), 0)),
				marks: map[int][]string{}, removed: map[string]int{}, contested: map[int]bool{},
				fixed:   map[int]string{},
				answers: map[int]string{}, undo: map[int][]string{},
				copies: map[int][]apptest.App{}, omitted: map[string]bool{}, needed: map[string]bool{}, leaving: map[string]int{},
			}
			m.entangled = seed%2 == 0
			if release != "new" { // see the scripts that wrote the folders
				m.marks[0], m.marks[2] = []string{"Call(isFree", "func isFree"}, []string{"*founder"}
				m.fixed[0], m.fixed[2], m.fixed[5] = m.All(0), m.All(2), m.All(5)
			}
			if release == "eighth" {
				m.marks[analytics], m.fixed[analytics] = []string{"*bucket"}, m.All(analytics)
			}
			if seed%7 < len(apps) {
				m.app = apps[seed%7]
				m.Record(0, m.UpTo(0, m.app)+"\nfunc fixture() {}\n", m.app.Beside...)
				m.marks[0], m.fixed[0] = []string{"func fixture()"}, m.All(0)
				m.needed["func fixture()"] = true // later handlers use the helpers of this app
			}
			for step := range suite.Size(6, 20) {
				m.Carry()
				m.verify()
				m.act(step)
			}
			m.Carry()
			m.verify()
		})
	}
}

package workshop

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// appLearner works on the to-do exercises, which are numbered from 0.
type appLearner struct {
	*testing.T
	*Folder
	passed  map[int]bool
	written map[int]string // the files that must not change
}

func newAppLearner(t *testing.T) *appLearner {
	f, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return &appLearner{t, f, map[int]bool{}, map[int]string{}}
}

func (l *appLearner) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *appLearner) exercise(i int) *exercises.Exercise {
	return l.Catalog.Find(slices.Concat(appChain, []string{analyticsApp})[i])
}

func (l *appLearner) write(i int, text string) {
	l.must(os.WriteFile(l.File(l.exercise(i)), []byte(text), 0o644))
	l.written[i] = text
}

func mustCompile(t *testing.T, files ...exercises.File) {
	t.Helper()
	var unit []interp.File
	for _, f := range files {
		unit = append(unit, interp.File{Name: f.Name, Text: f.Text})
	}
	if c, problems := interp.Check(unit, interp.CheckOptions{}); c == nil {
		t.Fatalf("%v\n%s", problems, files[0].Text)
	}
}

func solvedHandler(i int) *regexp.Regexp {
	return regexp.MustCompile(`(?s)\t\tOn\(` + appHandlers[i] + `\{\}.*?\n\t\t\),\n`)
}

// pass solves an exercise with a helper, whose name is also used in other files, an import and a variable of its own.
func (l *appLearner) pass(i int, r *rand.Rand) {
	e := l.exercise(i)
	text, helper := string(l.Start(e)), "note"
	for strings.Contains(text, "func "+helper+"(") {
		helper += "2"
	}
	handler := strings.TrimSuffix(solvedHandler(i).FindString(string(e.Solution)), "\t\t),\n")
	handler = strings.NewReplacer(`"*since"`, `"*t"`, `"*item"`, `"*it"`, `"*size"`, `"*n"`).Replace(handler)
	handler += fmt.Sprintf("\t\t\tCall(%s).Out(\"*mine%d\"), // On(ü), my comment\n\t\t),\n", helper, i)
	empty := regexp.MustCompile(`\t\tOn\(` + appHandlers[i] + `\{\}.*\n`).FindStringIndex(text)
	at := empty[0]
	if r.IntN(2) == 0 { // put the handler first
		const head = "SubSource(\"*command\",\n"
		at = strings.LastIndex(text[:at], head) + len(head)
	}
	text = text[:at] + handler + text[at:empty[0]] + text[empty[1]:]
	text = strings.Replace(text, "import (", fmt.Sprintf("import (\n\ts%d \"strings\"", i), 1)
	text += fmt.Sprintf("\nfunc %s() string { return s%d.ToUpper(\"helper%[2]d\") }\n", helper, i)
	if r.IntN(3) == 0 {
		text = "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")
	}
	l.write(i, text)
	saved, err := l.Read(e)
	l.must(err)
	l.must(l.Graded(e, saved, Passed))
	l.passed[i] = true
}

func (l *appLearner) verify() {
	origins := l.Origins()
	for i := range len(appChain) + 1 {
		e := l.exercise(i)
		file, err := os.ReadFile(l.File(e))
		l.must(err)
		start := string(l.Start(e))
		own, isWritten := l.written[i]
		if isWritten && string(file) != own || !isWritten && !l.passed[i] && string(file) != start {
			l.Fatalf("%s is neither the learner's file nor the start file:\n%s", e.ID, file)
		}
		mustCompile(l.T, exercises.File{Name: "main.go", Text: []byte(start)})
		for h, name := range appHandlers[:min(i, len(appHandlers))] {
			handler := solvedHandler(h).FindString(start)
			ok := handler == solvedHandler(h).FindString(string(l.exercise(h).Solution))
			call := regexp.MustCompile(`Call\((note\w*)\)`).FindStringSubmatch(handler)
			if l.passed[h] {
				ok = call != nil && strings.Contains(start, fmt.Sprintf("func %s() string { return s%d.", call[1], h))
			}
			if !ok {
				l.Fatalf("%s starts with the wrong %s:\n%s", e.ID, name, start)
			}
			claim := "reference solution"
			if strings.Contains(string(file), fmt.Sprint("*mine", h)) {
				claim = "your own answers"
			}
			stated := regexp.MustCompile(claim + `(\.| \([^)]*` + name + `)`).MatchString(origins[e.ID])
			if stated != (parseMain(file) != nil) {
				l.Fatalf("%s: %s is from %s, but the task says %q", e.ID, name, claim, origins[e.ID])
			}
		}
	}
}

func TestAppStaysTheLearners(t *testing.T) {
	for seed := range suite.Size(suite.Few(t, 1, 3), 40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			l, r := newAppLearner(t), rand.New(rand.NewPCG(uint64(seed), 0))
			for range suite.Few(t, 4, 16) {
				i, action := r.IntN(len(appHandlers)), []string{"pass", "pass", "skip", "fail", "break", "reset"}[r.IntN(6)]
				e := l.exercise(i)
				if len(l.passed) == 0 {
					action = "pass"
				}
				t.Log(action, e.ID)
				switch {
				case action == "pass" && !l.passed[i]:
					l.pass(i, r)
				case action == "fail":
					l.write(i, string(l.Start(e))+"// unfinished\n")
					l.must(l.Graded(e, []byte(l.written[i]), NotYet))
				case action == "reset":
					l.must(l.Reset(e))
					delete(l.written, i)
				case action == "break":
					l.write(i, string(l.Start(e))+"func (")
					fallthrough
				default:
					l.must(l.Folder.Skip(e))
				}
				l.verify()
			}
		})
	}
}

// Earlier releases stored a passed answer only as the start of the next exercise.
func TestAppOfAnEarlierRelease(t *testing.T) {
	l := newAppLearner(t)
	l.pass(0, rand.New(rand.NewPCG(0, 0)))
	l.must(os.RemoveAll(l.state(assembledStarts)))
	for i := 2; i <= len(appChain); i++ {
		l.must(os.WriteFile(l.File(l.exercise(i)), l.exercise(i).Start, 0o644))
	}
	says := func(id, want string) {
		t.Helper()
		if got := l.Origins()[id]; !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, want %q", id, got, want)
		}
	}
	says("edit-profile-field", "are from your own answers.")
	const advice = " To use your own code, copy `CreateUser` from the exercise `create-user`."
	says("create-list", "are from the reference solution."+advice)
	says("launch-the-app", "`DeleteTodo`), and still empty (`RemoveList`)."+advice)
	l.must(l.Folder.Skip(l.exercise(1)))
	l.verify()
	l.must(os.RemoveAll(l.state(carriedStarts)))
	says("edit-profile-field", "are edited or of unknown origin.")
}

func TestTaskSaysHowToBringInALateHandler(t *testing.T) {
	l := newAppLearner(t)
	later := l.exercise(1)
	l.write(1, string(later.Solution))
	l.pass(0, rand.New(rand.NewPCG(0, 0)))
	const want = "copy `CreateUser` from the exercise `create-user`. A reset of `edit-profile-field` does that too"
	if got := l.Origins()[later.ID]; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	l.must(l.Reset(later))
	if got := l.Origins()[later.ID]; !strings.HasSuffix(got, "are from your own answers.") {
		t.Errorf("after a reset: %q", got)
	}
}

// A passed answer may have no place for the handlers that the learner then skips.
func TestSkippedHandlersAreAlwaysSupplied(t *testing.T) {
	suite.OnlyMedium(t)
	for _, removed := range []string{"EditProfileField", "MoveTodo", "RemoveList"} {
		l := newAppLearner(t)
		solved := strings.ReplaceAll(string(l.exercise(0).Solution), "*since", "*mine")
		answer := regexp.MustCompile(`\t\tOn\(`+removed+`\{\}.*\n`).ReplaceAllString(solved, "")
		if answer == solved {
			t.Fatalf("no match for %s", removed)
		}
		mustCompile(t, exercises.File{Name: "main.go", Text: []byte(answer)})
		l.must(l.Graded(l.exercise(0), []byte(answer), Passed))
		got := parseMain(l.Start(l.Catalog.Find("first-update")))
		if !strings.Contains(got.Code(appHandlers[0]), "*mine") {
			t.Errorf("%s: the learner's handler is lost", removed)
		}
		for _, h := range appHandlers[1:] {
			if got.Code(h) != referenceApp().Code(h) {
				t.Errorf("%s: %s is %q", removed, h, got.Code(h))
			}
		}
	}
}

func TestOwnHandlerOutranksASkippedOne(t *testing.T) {
	suite.OnlyMedium(t)
	l := newAppLearner(t)
	// The renamed field changes the schema, so the handler cannot be copied into the reference solution.
	answer := strings.NewReplacer("*since", "*mine", `"location"`, `"city"`).Replace(string(l.exercise(0).Solution))
	answer = regexp.MustCompile(`\t\tOn\(MoveTodo\{\}.*\n`).ReplaceAllString(answer, "")
	l.must(l.Graded(l.exercise(0), []byte(answer), Passed))
	if got := parseMain(l.Start(l.Catalog.Find("first-update"))); !strings.Contains(got.Code(appHandlers[0]), "*mine") {
		t.Error("the learner's handler is lost")
	}
}

func TestNewFolderHasOnlyReferenceHandlers(t *testing.T) {
	for id, origin := range newAppLearner(t).Origins() {
		if id != "launch-the-app" && !strings.HasSuffix(origin, "are from the reference solution.") {
			t.Errorf("%s: %s", id, origin)
		}
	}
}

func TestPassedStartFileIsKept(t *testing.T) {
	l := newAppLearner(t)
	ahead := append(slices.Clone(l.exercise(1).Solution), "// mine\n"...)
	l.must(l.Graded(l.exercise(0), ahead, Passed))
	l.must(l.Graded(l.exercise(1), ahead, Passed))
	l.must(l.Graded(l.exercise(0), l.exercise(0).Solution, Passed))
	if got, _ := l.Read(l.exercise(1)); string(got) != string(ahead) {
		t.Errorf("the passed file was replaced by:\n%s", got)
	}
}

// BenchmarkPassFirstHandler measures the pass that changes the most start files.
func BenchmarkPassFirstHandler(b *testing.B) {
	f, err := Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	e := f.Catalog.Find(appChain[0])
	for i := 0; b.Loop(); i++ {
		answer := strings.ReplaceAll(string(e.Solution), "*since", fmt.Sprint("*t", i))
		if err := f.Graded(e, []byte(answer), Passed); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkOrigins(b *testing.B) {
	f, err := Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	for _, id := range appChain {
		e := f.Catalog.Find(id)
		if err := f.Graded(e, e.Solution, Passed); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		f.Origins()
	}
}

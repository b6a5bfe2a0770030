package released

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/apptest/learner"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// These tests continue the to-do app in the folders of earlier releases, which the scripts in testdata/*/write describe.

const (
	removeList = learner.RemoveList
	analytics  = learner.Analytics
	places     = learner.Places
)

func openLearner(t *testing.T, archive string) *learner.Learner {
	return learner.Open(t, unpackArchive(t, archive)+"/workshop")
}

func TestDeletionAfterAnUpgradeIsCarried(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := openLearner(t, "ninth/workshop")
	l.Carry()
	l.Pass(0, l.Solution(0))
	l.Pass(2, l.Main(2))
	l.Has(places, false, "Call(isFree")
	l.Has(places, true, "*founder")
}

func TestMergedAnswersOpen(t *testing.T) {
	t.Parallel()
	l := openLearner(t, "tenth/workshop")
	own := []string{l.All(0), l.All(2), l.All(5)}
	l.Carry()
	if !slices.Equal(own, []string{l.All(0), l.All(2), l.All(5)}) {
		t.Error("a passed or edited file has changed")
	}
	for _, text := range []string{"Call(isFree", "func isFree", "*founder"} {
		l.Has(places, true, text)
	}
	l.Says("places", "^$")
	l.Says("edit-todo", "`CreateUser`, `isFree`.* in `06-todo-app/create-user/`")
}

func TestUpgradeRepairsABrokenMerge(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := openLearner(t, "tenth/broken")
	l.Has(5, false, `"touched": Long`)
	l.Carry()
	l.MustPass(5, l.Chain[4])
}

// The given Main of v0.10.0 did not name the fields of its commands.
func TestUpgradeKeepsAnEditedMain(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := openLearner(t, "tenth/workshop")
	l.Pass(0, strings.Replace(l.Main(0), `"Oslo"`, `"Bergen"`, 1))
	l.Has(places, true, "Bergen")
	l.Pass(3, l.Answer(3, `"milk"`, `"tea"`))
	l.Says("places", "^$")
}

// v0.10.0's Main has struct literals without field names, which do not compile once the learner adds a field.
func TestRegradingKeepsTheUpgradedMain(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := openLearner(t, "tenth/workshop")
	l.Carry()
	for _, addition := range []string{"", "\n// Revised.\n", "\nfunc revised() {}\n"} {
		l.Pass(0, l.Main(0)+addition)
		l.Has(removeList, false, "AddTodo{home")
	}
	l.Has(removeList, true, "func revised()")
}

func TestOlderGivenMainIsNotTheLearners(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := openLearner(t, "tenth/workshop")
	own, _, _ := strings.Cut(l.Answer(5), "func Main(")
	_, given, _ := strings.Cut(l.Solution(5), "func Main(")
	l.Pass(5, own+"func Main("+given)
	l.Says("move-todo", "^$")
}

func TestAddedFieldAndRemovalOpen(t *testing.T) {
	t.Parallel()
	l := openLearner(t, "eleventh/workshop")
	own := func() []string { return []string{l.All(0), l.All(1), l.All(2), l.All(3)} }
	before := own()
	l.Carry()
	if !slices.Equal(own(), before) {
		t.Error("a passed or edited file has changed")
	}
	p, err := l.Folder.Progress()
	l.Must(err)
	for _, e := range l.Chain[:3] {
		if got := l.Folder.Status(p, e); got != workshop.Passed {
			t.Errorf("%s is %s, want a pass", e.ID, got)
		}
	}
	if notice := l.Folder.AppNotices()["places"]; !l.NamesFileWith(notice, "type SetDue") {
		t.Errorf("the notice names no file with the removed type: %q", notice)
	}

	// The next pass merges the stored answers again.
	l.Pass(3, l.Answer(3))
	for _, text := range []string{"Priority", "*mine", "// my draft"} {
		l.Has(places, true, text)
	}
	l.Has(places, false, "SetDue")
}

// v0.11.0 took an answer with two of the course's handlers for an older copy, and reported a
// deleted debug print as a loss. See testdata/eleventh/write/guessed.sh.
func TestGuessedMergeOpens(t *testing.T) {
	t.Parallel()
	const draft = 5
	dir := unpackArchive(t, "eleventh/guessed") + "/workshop"
	written := os.DirFS(unpackArchive(t, "eleventh/guessed") + "/workshop")
	l := learner.Open(t, dir)
	checkUnchanged := func(chain []*exercises.Exercise) {
		t.Helper()
		for _, e := range chain {
			want, err := fs.ReadFile(written, filepath.ToSlash(l.Folder.Rel(e)))
			l.Must(err)
			if got, err := os.ReadFile(l.Folder.File(e)); !bytes.Equal(got, want) {
				t.Errorf("the file of %s has changed: %v", e.ID, err)
			}
		}
	}
	l.Carry()
	checkUnchanged(l.Chain[:draft+1])
	p, err := l.Folder.Progress()
	l.Must(err)
	for _, e := range l.Chain[:draft] {
		if got := l.Folder.Status(p, e); got != workshop.Passed {
			t.Errorf("%s is %s, want a pass", e.ID, got)
		}
	}

	// The next pass merges the stored answers again. Only create-list lacks the two handlers.
	l.Pass(draft, l.Answer(draft))
	checkUnchanged(l.Chain[:draft])
	for _, text := range []string{"*myFirst", "*myField", "*myOwner", "// my draft"} {
		l.Has(places, true, text)
	}
	l.Has(places, false, "DEBUG")
	for _, e := range slices.Concat(l.Chain[:2], l.Chain[3:]) {
		l.Says(e.ID, "^$")
	}
	l.Says("create-list", "^The app in `create-list` differs from [^.]*`CreateUser`")
}

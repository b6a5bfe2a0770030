package workshop_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/stubgen"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func open(t *testing.T, dir string) *workshop.Folder {
	t.Helper()
	f, err := workshop.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func first(f *workshop.Folder) *exercises.Exercise { return f.Catalog.Exercises[0] }

func write(t *testing.T, f *workshop.Folder, e *exercises.Exercise, text string) {
	t.Helper()
	if err := os.WriteFile(f.File(e), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func text(t *testing.T, f *workshop.Folder, e *exercises.Exercise) string {
	t.Helper()
	b, err := f.Read(e)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestFirstUse(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "workshop")
	f := open(t, dir)
	if !f.Created {
		t.Error("not said to be new")
	}
	for _, e := range f.Catalog.Exercises {
		if text(t, f, e) != string(e.Start) {
			t.Errorf("%s: not the start file", e.ID)
		}
	}
	if strings.Contains(text(t, f, first(f)), "go:build") {
		t.Error("the build tag is in a learner's file")
	}
	write(t, f, first(f), "mine")
	if g := open(t, dir); g.Created || text(t, g, first(g)) != "mine" {
		t.Error("opening again wrote over a file")
	}
}

// A chapter that comes in between gives those behind it other numbers. What was written there goes with them.
func TestChapterRenumbered(t *testing.T) {
	f := open(t, t.TempDir())
	e := f.Catalog.Exercises[len(f.Catalog.Exercises)-1]
	write(t, f, e, "mine")
	now := filepath.Dir(filepath.Dir(f.File(e)))
	_, id, _ := strings.Cut(filepath.Base(now), "-")
	before := filepath.Join(f.Dir, "03-"+id)
	if err := os.Rename(now, before); err != nil {
		t.Fatal(err)
	}
	if f = open(t, f.Dir); text(t, f, e) != "mine" || len(f.Notes) > 0 {
		t.Errorf("%q, notes %q", text(t, f, e), f.Notes)
	}
	if _, err := os.Stat(before); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder of before: %v", err)
	}
}

func TestDeclarationsAreUpToDate(t *testing.T) {
	suite.OnlyMedium(t)
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("it needs the go command")
	}
	for file, args := range map[string][]string{
		"rama": {own + "rama", own + "rama/invariant"}, "invariant": {own + "rama/invariant"},
		"ops":  {own + "rama/ops", own + "rama"},
		"aggs": {own + "rama/aggs", own + "rama"}, "helpers": {own + "rama/helpers", own + "rama"},
		"ramatest": {own + "rama/ramatest", own + "rama"},
	} {
		want, err := stubgen.ForEditor(args[0], args[1:]...)
		if err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(filepath.Join("stubs", file+".go.txt"))
		if err != nil || string(got) != string(want) {
			t.Errorf("stubs/%s.go.txt is out of date (%v): run go generate ./workshop", file, err)
		}
	}
}

func TestProgress(t *testing.T) {
	f := open(t, t.TempDir())
	e, other := f.Catalog.Exercises[0], f.Catalog.Exercises[1]
	status := func(e *exercises.Exercise) string {
		p, err := f.Progress()
		if err != nil {
			t.Fatal(err)
		}
		return string(f.Status(p, e))
	}
	want := func(e *exercises.Exercise, s string) {
		t.Helper()
		if got := status(e); got != s {
			t.Errorf("got %s, want %s", got, s)
		}
	}
	want(e, "not-started")
	write(t, f, e, "changed")
	want(e, "not-yet")
	for range 2 {
		if err := f.Graded(e, []byte("changed"), workshop.NotYet); err != nil {
			t.Fatal(err)
		}
	}
	p, _ := f.Progress()
	if n := p.Record(e.ID).Attempts; n != 1 {
		t.Errorf("%d attempts of one version", n)
	}
	if err := f.Skip(e); err != nil {
		t.Fatal(err)
	}
	want(e, "skipped")
	if p, _ = f.Progress(); f.Next(p) != other {
		t.Error("a skipped exercise is next")
	}
	f.Graded(e, []byte("right"), workshop.Passed)
	want(e, "passed")
	f.Graded(e, []byte("broken again"), workshop.NotYet)
	want(e, "passed")
	f.Skip(e)
	want(e, "passed")

	b, err := f.Export()
	if err != nil {
		t.Fatal(err)
	}
	g := open(t, t.TempDir())
	if err := g.Import(b); err != nil {
		t.Fatal(err)
	}
	if p, _ := g.Progress(); g.Status(p, e) != workshop.Passed {
		t.Error("import lost a pass")
	}
	if err := g.Import([]byte("nonsense")); err == nil {
		t.Error("nonsense was imported")
	}
}

func TestHints(t *testing.T) {
	f := open(t, t.TempDir())
	e := first(f)
	for i := range len(e.Hints) + 1 {
		h, n, err := f.NextHint(e)
		want := min(i+1, len(e.Hints))
		if err != nil || n != want || h != e.Hints[want-1] {
			t.Errorf("hint %d: %d, %v", i, n, err)
		}
	}
}

// Release 0.8.0 had no opening question in share-list.
func TestSeenHintsOfAnEarlierRelease(t *testing.T) {
	e := exercises.All().Find("share-list")
	for _, r := range []workshop.Record{{Hints: 1}, {Hints: 1, HintOrder: []int{0}}} {
		if hint := e.Hints[r.SeenHints(e)[0]]; !strings.HasPrefix(hint, "A `LocalSelect` that visits nothing") {
			t.Errorf("the learner has not seen %q", hint)
		}
	}
}

// A reset can be undone, several of them one by one, and nothing is lost on the way.
func TestResetAndUndo(t *testing.T) {
	f := open(t, t.TempDir())
	e := first(f)
	if err := f.Undo(e); !errors.Is(err, workshop.ErrNothingToUndo) {
		t.Errorf("got %v", err)
	}
	for _, v := range []string{"one", "two"} {
		write(t, f, e, v)
		if err := f.Reset(e); err != nil {
			t.Fatal(err)
		}
		if text(t, f, e) != string(e.Start) {
			t.Error("not reset")
		}
	}
	write(t, f, e, "three")
	for _, v := range []string{"two", "one"} {
		if err := f.Undo(e); err != nil {
			t.Fatal(err)
		}
		if got := text(t, f, e); got != v {
			t.Errorf("undo gave %q, want %q", got, v)
		}
	}
	all, err := filepath.Glob(filepath.Join(f.Dir, ".ramaworkshop", "history", e.ID, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	kept := ""
	for _, p := range all {
		b, _ := os.ReadFile(p)
		kept += string(b) + " "
	}
	for _, v := range []string{"one", "two", "three"} {
		if !strings.Contains(kept, v) {
			t.Errorf("%q is in no history: %s", v, kept)
		}
	}
}

func TestCorruptProgress(t *testing.T) {
	dir := t.TempDir()
	f := open(t, dir)
	path := filepath.Join(dir, ".ramaworkshop", "progress.json")
	for _, bad := range []string{"{", `{"version": "x"}`, "\x00\x01"} {
		if err := os.WriteFile(path, []byte(bad), 0o644); err != nil {
			t.Fatal(err)
		}
		g := open(t, dir)
		if len(g.Notes) != 1 || !strings.Contains(g.Notes[0], "was moved to") ||
			!strings.Contains(g.Notes[0], "The error was: line 1: ") {
			t.Errorf("%q: notes %q", bad, g.Notes)
		}
	}
	if all, _ := filepath.Glob(path + ".broken-*"); len(all) == 0 {
		t.Error("the broken file is gone")
	}
	if err := os.WriteFile(path, []byte(`{"version": 99}`), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := workshop.Open(dir); err == nil || !strings.Contains(err.Error(), "newer version of ramaworkshop") {
		t.Errorf("got %v", err)
	}
	_ = f
}

func TestBadFolders(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	os.WriteFile(file, nil, 0o644)
	if _, err := workshop.Open(file); err == nil || !strings.Contains(err.Error(), "is a file") {
		t.Errorf("got %v", err)
	}
	if _, err := workshop.Open(dir); err == nil || !strings.Contains(err.Error(), "contains other files") {
		t.Errorf("got %v", err)
	}
	if os.Getuid() > 0 { // root and Windows (-1) ignore the mode of a directory
		closed := filepath.Join(t.TempDir(), "closed")
		os.Mkdir(closed, 0o500)
		if _, err := workshop.Open(filepath.Join(closed, "w")); err == nil ||
			!strings.Contains(err.Error(), "is not writable") {
			t.Errorf("got %v", err)
		}
	}
}

// watch watches a folder until the test ends, and then removes it. Some Windows file systems keep a removed directory
// for as long as it is watched.
func watch(t *testing.T, f *workshop.Folder) <-chan workshop.Saved {
	saves, err := f.Watch(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for end := time.Now().Add(suite.Patience); os.RemoveAll(f.Dir) != nil && time.Now().Before(end); {
			time.Sleep(10 * time.Millisecond)
		}
	})
	return saves
}

func TestWatch(t *testing.T) {
	workshop.OnlyTold(t)
	f := open(t, t.TempDir())
	ch := watch(t, f)
	next := func() workshop.Saved {
		t.Helper()
		for {
			select {
			case s := <-ch:
				// On a stalled machine, a truncated file can stay empty long enough to be reported.
				if len(s.Text) > 0 && !slices.ContainsFunc(s.Beside, func(b exercises.File) bool { return len(b.Text) == 0 }) {
					return s
				}
			case <-time.After(suite.Patience):
				t.Fatal("a save was not seen")
			}
		}
	}
	e := f.Catalog.Exercises[1]
	write(t, f, e, "a save in place")
	if s := next(); s.Exercise != e || string(s.Text) != "a save in place" {
		t.Errorf("got %s %q", s.Exercise.ID, s.Text)
	}
	// As editors do: a new file takes the old one's place.
	tmp := f.File(e) + ".tmp"
	os.WriteFile(tmp, []byte("a save by rename"), 0o644)
	os.Rename(tmp, f.File(e))
	if s := next(); string(s.Text) != "a save by rename" {
		t.Errorf("got %q", s.Text)
	}
	// A second file of the package, and the folder made again, as git checkout does.
	beside := filepath.Join(filepath.Dir(f.File(e)), "helper.go")
	os.WriteFile(beside, []byte("package main"), 0o644)
	if s := next(); s.Exercise != e || len(s.Beside) != 1 || s.Beside[0].Name != "helper.go" {
		t.Errorf("got %+v", s)
	}
	// Without main.go, what is left during the removal is not a save.
	if err := errors.Join(os.Remove(f.File(e)), os.RemoveAll(filepath.Dir(f.File(e)))); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Dir(f.File(e)), 0o755); err != nil { // it may still exist: see watch
		t.Fatal(err)
	}
	for _, text := range []string{"made again", "saved again"} {
		write(t, f, e, text)
		if s := next(); string(s.Text) != text || len(s.Beside) != 0 {
			t.Errorf("got %q and %v", s.Text, s.Beside)
		}
	}
	write(t, f, e, "")
	select {
	case s := <-ch:
		if len(s.Text) > 0 || s.Err != nil {
			t.Errorf("got %q and %v", s.Text, s.Err)
		}
	case <-time.After(suite.Patience):
		t.Fatal("a file that stays empty was not reported")
	}
}

// Progress is read as editors and shells save it, and lost only when it is damaged.
func TestProgressAsSaved(t *testing.T) {
	f := open(t, t.TempDir())
	e := first(f)
	if err := f.Graded(e, []byte("right"), workshop.Passed); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(f.Dir, ".ramaworkshop", "progress.json")
	plain, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	wide := []byte("\xff\xfe")
	for _, c := range plain {
		wide = append(wide, c, 0)
	}
	for name, saved := range map[string][]byte{
		"a byte-order mark": append([]byte("\ufeff"), plain...), "UTF-16": wide, "UTF-16 without a mark": wide[2:],
		"CRLF": []byte(strings.ReplaceAll(string(plain), "\n", "\r\n")),
	} {
		if err := os.WriteFile(path, saved, 0o644); err != nil {
			t.Fatal(err)
		}
		g := open(t, f.Dir)
		if p, err := g.Progress(); err != nil || g.Status(p, e) != workshop.Passed || len(g.Notes) > 0 {
			t.Errorf("%s: %v, notes %q", name, err, g.Notes)
		}
		h := open(t, t.TempDir())
		if err := h.Import(saved); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if p, err := h.Progress(); err != nil || h.Status(p, e) != workshop.Passed {
			t.Errorf("%s: the import has no pass, %v", name, err)
		}
	}
}

// What comes next lies behind what was just done; only then what was left open before it.
func TestNext(t *testing.T) {
	f := open(t, t.TempDir())
	all := f.Catalog.Exercises
	for _, e := range all[2:4] {
		if err := f.Graded(e, []byte("right"), workshop.Passed); err != nil {
			t.Fatal(err)
		}
	}
	p, err := f.Progress()
	if err != nil {
		t.Fatal(err)
	}
	last := all[0] // in the study order, which postpones the chapter on production
	for _, e := range all {
		if e.Chapter == "production" {
			last = e
		}
	}
	for after, want := range map[*exercises.Exercise]*exercises.Exercise{
		nil: all[0], all[0]: all[1], all[1]: all[4], all[2]: all[4], all[3]: all[4], last: all[0],
	} {
		if got := f.NextAfter(p, after); got != want {
			t.Errorf("after %v comes %v, want %s", after, got, want.ID)
		}
	}
}

package exercises

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

//go:embed content
var embedded embed.FS

// Exercise is one exercise.
type Exercise struct {
	ID      string
	Chapter string
	Dir     string // its folder, in that of the chapters
	Title   string
	Task    string // Markdown, with the title as its heading
	Hints   []string
	// hintTargets lists, for each hint, the checks and finding codes that it is for.
	hintTargets [][]string

	// Continues is the exercise whose file this one goes on with, "" for none. Its Start is the
	// solution of that one, for learners who have no answer of their own.
	Continues string
	// Commands are what one types to solve an exercise that is done on the cluster of the learner's folder, and graded
	// by looking at that; "" for all others.
	Commands string
	// module is the module that exercise.md names, or "".
	module string
	app    AppRole
	// Handler is the record type whose handler the learner writes in this exercise of the to-do app, or "".
	Handler string
	// ShowsPlacement is set if exercise.md asks for the picture of tasks on threads and workers.
	ShowsPlacement bool
	// ThirdParty is set for the exercises of Load and Draft. Their code may open real data while it is graded.
	ThirdParty bool

	// Start is nil where somebody is still writing what it is made of.
	Start, Solution, Grader []byte
	// Workload is the file with the scenario of the cost report; nil for an exercise without a report.
	Workload []byte
	// Prompt prepares the data of the exercise's prompt, or is nil. PromptErrors are the errors in its file.
	Prompt       *lessons.Sample
	PromptErrors []error

	// IsBrief is set if the learner designs the module, and writes the functions that call it.
	IsBrief bool

	shared        []File // the chapter's files, and the file of a brief
	reference     *referenceCost
	helpers       func() []File
	findings      func() map[string]string
	right         func() ([]Answer, []error)
	designs       func() ([]Design, []error)
	wrong, costly func() ([]Wrong, []error)
	flaws         []error
}

// TaskIn returns the task for a workshop folder. dir is the folder's path as it is typed in a shell.
func (e *Exercise) TaskIn(dir string) string {
	return strings.ReplaceAll(e.Task, "~/ramaworkshop", dir)
}

// Right returns the correct answers other than the solution. Unread reports the ones that cannot be read.
func (e *Exercise) Right() []Answer {
	if e.right == nil {
		return nil
	}
	out, _ := e.right()
	return out
}

// Wrong are wrong answers, without those that cannot be read. Only authors need them.
func (e *Exercise) Wrong() []Wrong {
	if e.wrong == nil {
		return nil
	}
	out, _ := e.wrong()
	return out
}

// Costly returns the correct answers that must get a note in the cost report. Their Finding is the note's code.
func (e *Exercise) Costly() []Wrong {
	if e.costly == nil {
		return nil
	}
	out, _ := e.costly()
	return out
}

// File is a Go file, by its name in its folder.
type File struct {
	Name string
	Text []byte
}

// Equal reports whether two files have one name and one text.
func (f File) Equal(g File) bool { return f.Name == g.Name && string(f.Text) == string(g.Text) }

// Answer is an answer to an exercise.
type Answer struct {
	Name string
	Text []byte
}

// Wrong is a wrong answer, and the finding that it has to get.
type Wrong struct {
	Name    string
	Finding string
	Text    []byte
	// Commands are what was typed for it, of an exercise that has some.
	Commands string
}

// Catalog is the exercises in order.
type Catalog struct{ Exercises []*Exercise }

// All returns the exercises of the workshop.
var All = sync.OnceValue(func() *Catalog {
	sub, err := fs.Sub(embedded, "content")
	if err == nil {
		var c *Catalog
		if c, err = Draft(sub); err == nil {
			err = c.flaw((*Exercise).Flaws) // wrong answers take longer than all else
		}
		if err == nil {
			for _, e := range c.Exercises {
				e.ThirdParty = false
			}
			return c
		}
	}
	panic(fmt.Sprintf("exercises: the embedded exercises are invalid: %v", err))
})

// Load reads exercises from a folder of chapters. What is wrong in one of them is an error.
func Load(fsys fs.FS) (*Catalog, error) {
	c, err := Draft(fsys)
	if err != nil {
		return nil, err
	}
	return c, c.Flaw()
}

// Draft reads exercises that somebody is writing: what is wrong in one of them is among its Flaws.
func Draft(fsys fs.FS) (*Catalog, error) {
	c := &Catalog{}
	chapters, err := lessons.ChapterDirs(fsys)
	if err != nil {
		return nil, err
	}
	for _, ch := range chapters {
		dirs, err := lessons.ExerciseDirs(fsys, ch)
		if err != nil {
			return nil, err
		}
		helpers, err := loadHelpers(fsys, ch)
		if err != nil {
			return nil, err
		}
		var before *Exercise
		for _, dir := range dirs {
			e := c.loadExercise(fsys, dir, before)
			if o := c.Find(e.ID); o != nil {
				o.flaws = append(o.flaws, fmt.Errorf("%s: duplicate exercise name %s, also used by %s", e.Dir, e.ID, o.Dir))
				continue
			}
			e.shared, e.reference = append(e.shared, helpers...), &referenceCost{}
			e.findings = sync.OnceValue(e.findingMessages)
			e.helpers = sync.OnceValue(func() []File { return needed(e.Grader, e.withWorkload(e.shared)) })
			e.Chapter, before = lessons.Name(ch), e
			c.Exercises = append(c.Exercises, e)
		}
	}
	return c, nil
}

// Flaws are what is wrong in the files of an exercise, each with its place; what is wrong with its code shows when that
// is checked.
func (e *Exercise) Flaws() []error { return e.flaws }

// Unread returns the errors of the wrong and right answers and the designs that cannot be read. Learners do not need
// those. The cause may be an unfinished solution.
func (e *Exercise) Unread() []error {
	if e.wrong == nil {
		return nil
	}
	_, errs := e.wrong()
	return errs
}

// Flaw is the first thing that is wrong with any of the exercises, nil for none.
func (c *Catalog) Flaw() error { return cmp.Or(c.flaw((*Exercise).Flaws), c.flaw((*Exercise).Unread)) }

func (c *Catalog) flaw(of func(e *Exercise) []error) error {
	for _, e := range c.Exercises {
		if errs := of(e); len(errs) > 0 {
			return errs[0]
		}
	}
	return nil
}

// loadHelpers reads the Go files of a chapter itself.
func loadHelpers(fsys fs.FS, chapter string) ([]File, error) {
	files, err := loadFiles(fsys, chapter, ".go")
	var out []File
	for _, f := range files {
		out = append(out, File{f.Name + ".go", f.Text})
	}
	return out, err
}

// loadExercise reads an exercise; before is the one before it in its chapter, nil for the first.
func (c *Catalog) loadExercise(fsys fs.FS, dir string, before *Exercise) *Exercise {
	e := &Exercise{ID: lessons.Name(path.Base(dir)), Dir: dir, ThirdParty: true}
	flaw := func(err error) {
		if err != nil {
			e.flaws = append(e.flaws, err)
		}
	}
	read := func(name string) ([]byte, bool) {
		b, err := fs.ReadFile(fsys, path.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil, false
		}
		flaw(err)
		return b, true
	}
	missing := func(name string) {
		flaw(fmt.Errorf("%s is missing: every exercise requires this "+
			"file", path.Join(dir, name)))
	}
	if text, ok := read("exercise.md"); !ok {
		missing("exercise.md")
	} else if err := e.readText(string(text)); err != nil {
		flaw(fmt.Errorf("%s/exercise.md: %w", dir, err))
	}
	if e.Continues != "" {
		if before = c.Find(e.Continues); before == nil {
			flaw(fmt.Errorf("%s/exercise.md: this exercise continues exercise %s, but no earlier exercise has that "+
				"name", dir, e.Continues))
		}
	}
	for _, f := range []struct {
		name string
		into *[]byte
	}{{"start.go", &e.Start}, {"solution.go", &e.Solution}, {"grader.go", &e.Grader}} {
		b, ok := read(f.name)
		switch {
		case ok:
			*f.into = trimTag(b)
		case f.into == &e.Start && before != nil:
			e.Continues, e.Start = before.ID, before.Solution
		case f.into == &e.Start && e.Continues != "": // which has been told
		default:
			missing(f.name)
		}
	}
	if text, _ := read(workloadFile); bytes.Contains(text, []byte("func Workload(")) {
		e.Workload = trimTag(text)
	}
	if text, ok := read(briefFile); ok {
		e.IsBrief, e.shared = true, []File{{briefFile, trimTag(text)}}
	}
	e.Prompt, e.PromptErrors = lessons.LoadPrompt(fsys, path.Join(dir, "exercise.samples"))
	commands, _ := read("solution.sh")
	e.Commands = strings.TrimSpace(string(textfile.Text(commands)))
	e.right = sync.OnceValues(func() ([]Answer, []error) {
		return loadRight(fsys, path.Join(dir, "right"), string(e.Solution))
	})
	designs, hasDesigns := read(designsFile)
	e.designs = sync.OnceValues(func() ([]Design, []error) {
		if !hasDesigns {
			return nil, nil
		}
		return e.readDesigns(designs)
	})
	e.costly = sync.OnceValues(func() ([]Wrong, []error) {
		return loadWrong(fsys, path.Join(dir, "costly"), string(e.Solution), "note")
	})
	e.wrong = sync.OnceValues(func() ([]Wrong, []error) {
		wrong, errs := loadWrong(fsys, path.Join(dir, "wrong"), string(e.Solution), "finding")
		if len(wrong) > 0 && wrong[0].Commands != "" && e.Commands == "" {
			errs = append(errs, fmt.Errorf("%s: wrong/ contains shell scripts, but solution.sh is missing", dir))
		}
		_, rightErrs := e.right()
		_, costlyErrs := e.costly()
		_, designErrs := e.designs()
		return wrong, slices.Concat(errs, rightErrs, costlyErrs, designErrs)
	})
	return e
}

// loadWrong reads the wrong answers in a folder: programs, changes of the solution, or commands. label precedes
// the code in the first line of each.
func loadWrong(fsys fs.FS, dir, solution, label string) (out []Wrong, errs []error) {
	for _, kind := range []struct{ ext, comment string }{{".sh", "#"}, {".go", "//"}, {".diff", "#"}} {
		answers, err := loadFiles(fsys, dir, kind.ext)
		if err != nil {
			errs = append(errs, err)
		}
		for _, a := range answers {
			name := path.Join(dir, a.Name+kind.ext)
			first, rest, _ := strings.Cut(string(a.Text), "\n")
			code, ok := strings.CutPrefix(first, kind.comment+" "+label+": ")
			if !ok {
				errs = append(errs, fmt.Errorf(`%s: the first line must specify the expected %s code, as in "%s %[2]s: `+
					`CODE"`, name, label, kind.comment))
				continue
			}
			w := Wrong{Name: a.Name, Finding: strings.TrimSpace(code), Text: a.Text}
			switch kind.ext {
			case ".sh":
				w.Text, w.Commands = nil, strings.TrimSpace(rest)
			case ".diff":
				text, err := applyDiff(fsys, dir, solution, rest)
				if err != nil {
					errs = append(errs, fmt.Errorf("%s: %w", name, err))
					continue
				}
				w.Text = []byte("// " + label + ": " + code + "\n" + text)
			}
			out = append(out, w)
		}
	}
	return out, errs
}

// loadRight reads the right answers in dir, which are whole programs or diffs against the solution. It returns them
// sorted by name, and an error for each diff that does not apply.
func loadRight(fsys fs.FS, dir, solution string) (out []Answer, errs []error) {
	out, err := loadFiles(fsys, dir, ".go")
	diffs, diffErr := loadFiles(fsys, dir, ".diff")
	if err := cmp.Or(err, diffErr); err != nil {
		errs = append(errs, err)
	}
	for _, d := range diffs {
		text, err := applyDiff(fsys, dir, solution, string(d.Text))
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", path.Join(dir, d.Name+".diff"), err))
			continue
		}
		out = append(out, Answer{d.Name, []byte(text)})
	}
	slices.SortStableFunc(out, func(a, b Answer) int { return cmp.Compare(a.Name, b.Name) })
	return out, errs
}

func loadFiles(fsys fs.FS, dir, ext string) ([]Answer, error) {
	files, err := fs.ReadDir(fsys, dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var out []Answer
	for _, f := range files {
		name, ok := strings.CutSuffix(f.Name(), ext)
		if !ok || f.IsDir() {
			continue
		}
		b, err := fs.ReadFile(fsys, path.Join(dir, f.Name()))
		if err != nil {
			return nil, err
		}
		out = append(out, Answer{name, trimTag(b)})
	}
	return out, nil
}

// buildTag keeps Go's tools away from the exercises' files in the repository; a learner's copy
// does not have it.
const buildTag = "//go:build exercise"

func trimTag(b []byte) []byte {
	s := strings.ReplaceAll(string(b), "\r\n", "\n")
	if first, rest, ok := strings.Cut(s, "\n"); ok && strings.TrimSpace(first) == buildTag {
		s = strings.TrimLeft(rest, "\n")
	}
	return []byte(s)
}

// Above is how many lines of a Go file in the folder of an exercise are above those that learners see.
func Above(text []byte) int {
	return bytes.Count(text, []byte("\n")) - bytes.Count(trimTag(text), []byte("\n"))
}

// Find returns the exercise of that id, nil when there is none.
func (c *Catalog) Find(id string) *Exercise {
	i := slices.IndexFunc(c.Exercises, func(e *Exercise) bool { return e.ID == id })
	if i < 0 {
		return nil
	}
	return c.Exercises[i]
}

// IDs returns the ids in order.
func (c *Catalog) IDs() []string {
	out := make([]string, len(c.Exercises))
	for i, e := range c.Exercises {
		out[i] = e.ID
	}
	return out
}

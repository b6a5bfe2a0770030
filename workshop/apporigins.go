package workshop

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/handlers"
)

// Origins returns a Markdown sentence on whose handlers the file has, for each exercise that continues or launches the
// to-do app. It compares the current files with the stored answers that passed, so it also holds after an undo.
func (f *Folder) Origins() map[string]string {
	if f.Catalog != exercises.All() {
		return nil
	}
	passed := f.passedApps()
	describe := func(subject, id string, count int) string {
		e := f.Catalog.Find(id)
		p, _ := f.program(e) // grading reports a file that cannot be read or parsed
		s := f.parsed.Parse(id, p.files()...)
		return describeHandlers(subject, s, e, count, passed) + f.adviseOnLateHandlers(s, e, passed[:count])
	}
	launched := filepath.ToSlash(filepath.Dir(f.Rel(f.Catalog.Find(finishedApp))))
	origins := map[string]string{
		analyticsApp:     describe("The handlers in this file", analyticsApp, len(appHandlers)),
		"launch-the-app": describe("The handlers in `"+launched+"`", finishedApp, len(appHandlers)),
	}
	for i, id := range appChain[1:] {
		origins[id] = describe("The earlier handlers in this file", id, min(i+1, len(appHandlers)))
	}
	return origins
}

// describeHandlers states the origins of the first count handlers of s, the learner's files for e. It returns "" if it
// finds none of them.
func describeHandlers(
	subject string, s *handlers.Source, e *exercises.Exercise, count int, passed []*handlers.Source,
) string {
	var origins []string
	names := map[string][]string{}
	for i, h := range appHandlers[:count] {
		code, origin := s.Code(h), "edited or of unknown origin"
		has := func(other *handlers.Source) bool { return other.Code(h) == code }
		switch {
		case code == "":
			continue
		case has(emptyApp()):
			origin = "still empty"
		case has(referenceApp()) && !has(passed[i]):
			origin = "from the reference solution"
		case passed[i] != nil && slices.ContainsFunc(passed[i:], has):
			origin = "from your own answers"
		case has(parseMain(e.Start)): // the solution of first-update changes a handler
			origin = "from the reference solution"
		}
		if names[origin] == nil {
			origins = append(origins, origin)
		}
		names[origin] = append(names[origin], "`"+h+"`")
	}
	for i, origin := range origins {
		if len(names[origin]) < count {
			origins[i] += " (" + strings.Join(names[origin], ", ") + ")"
		}
	}
	if origins == nil {
		return ""
	}
	return fmt.Sprintf("%s are %s.", subject, strings.Join(origins, ", and "))
}

// adviseOnLateHandlers says how to bring in the passed handlers for which s, the learner's files for e, still has the
// reference solution's. It returns "" if there are none.
func (f *Folder) adviseOnLateHandlers(s *handlers.Source, e *exercises.Exercise, passed []*handlers.Source) string {
	var late []string
	resetHelps := true
	for i, answer := range passed {
		h := appHandlers[i]
		own, reference := answer.Code(h), referenceApp().Code(h)
		if own == "" || own == reference || s.Code(h) != reference || appChain[i] == e.ID {
			continue
		}
		late = append(late, fmt.Sprintf("`%s` from the exercise `%s`", h, appChain[i]))
		resetHelps = resetHelps && f.parsed.Parse("start of "+e.ID, f.start(e).files()...).Code(h) == own
	}
	if late == nil {
		return ""
	}
	advice := " To use your own code, copy " + strings.Join(late, " and ") + "."
	if resetHelps {
		advice += " A reset of `" + e.ID + "` does that too, but removes your other changes to its file."
	}
	return advice
}

// WithOrigin inserts a sentence from Origins, which may be empty, below the title of a task.
func WithOrigin(task, origin string) string {
	if origin == "" {
		return task
	}
	return strings.Replace(task, "\n", "\n\n"+origin+"\n", 1)
}

package workshop

import (
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/handlers"
)

// appChain lists the built-in exercises that pass the to-do app on, each to the next. The first ones write appHandlers.
var (
	appChain = []string{
		"create-user", "edit-profile-field", "create-list", "share-list", "add-todo", "edit-todo", "move-todo",
		"delete-todo", finishedApp, "first-update", "places",
	}
	appHandlers = []string{
		"CreateUser", "EditProfileField", "CreateList", "ShareList", "AddTodo", "EditTodo", "MoveTodo", "DeleteTodo",
		"RemoveList",
	}
)

const (
	finishedApp  = "remove-list"
	analyticsApp = "analytics" // has its own start file, which receives the learner's handlers
)

var (
	emptyApp     = sync.OnceValue(func() *handlers.Source { return parseMain(exercises.All().Find(appChain[0]).Start) })
	referenceApp = sync.OnceValue(func() *handlers.Source { return parseMain(exercises.All().Find(finishedApp).Solution) })
)

func parseMain(text []byte) *handlers.Source { return handlers.Parse(program{main: text}.files()...) }

// hasApp reports whether an exercise's file is the to-do app.
func hasApp(e *exercises.Exercise) bool {
	return !e.ThirdParty && (e.ID == analyticsApp || slices.Contains(appChain, e.ID))
}

// Seeds reports whether a pass of e can change the start files of another exercise.
func Seeds(e, other *exercises.Exercise) bool {
	return other.Continues == e.ID || other != e && hasApp(e) && hasApp(other)
}

// IsSeeded reports whether a pass of another exercise can change the start files of e.
func IsSeeded(e *exercises.Exercise) bool {
	return e.Continues != "" || hasApp(e) && e.ID == analyticsApp
}

// passedApps returns the stored answer that passed each exercise of appChain but the last, or nil where there is none.
func (f *Folder) passedApps() []*handlers.Source {
	passed := make([]*handlers.Source, len(appChain)-1)
	for i, next := range appChain[1:] {
		if p, ok := f.storedStart(carriedStarts, next); ok {
			passed[i] = f.parsed.Parse("carried to "+next, p.files()...)
		}
	}
	return passed
}

// assembleApps returns the start files of the exercises that follow a passed one, by ID. Each has the closest passed
// answer before it, with the reference solution's handlers for the exercises in between.
func (f *Folder) assembleApps() map[string]program {
	starts, reference := map[string]program{}, referenceApp()
	set := func(id string, s *handlers.Source) { starts[id] = program{main: s.Files[0].Text, beside: s.Files[1:]} }
	var app *handlers.Source
	// withOwn replaces the reference solution's handlers, among the first n of s, with those of app.
	withOwn := func(s *handlers.Source, n int) *handlers.Source {
		for _, h := range appHandlers[:n] {
			if s.Code(h) == reference.Code(h) {
				s = s.With(h, app, reference)
			}
		}
		return s
	}
	for i, passed := range f.passedApps() {
		switch {
		case passed != nil: // the learner may have returned to an earlier exercise since
			app = withOwn(passed, min(i, len(appHandlers)))
		case app == nil:
			continue
		case i < len(appHandlers):
			h := appHandlers[i]
			app = app.With(h, reference, reference)
			if app.Code(h) == reference.Code(h) {
				break
			}
			// The learner's file has no place for the handler.
			rebuilt := withOwn(parseMain(f.Catalog.Find(appChain[i+1]).Start), i)
			isLost := func(earlier string) bool { return rebuilt.Code(earlier) != app.Code(earlier) }
			if !slices.ContainsFunc(appHandlers[:i], isLost) {
				app = rebuilt
			}
		}
		set(appChain[i+1], app)
		if appChain[i] == finishedApp {
			set(analyticsApp, withOwn(parseMain(f.Catalog.Find(analyticsApp).Start), len(appHandlers)))
		}
	}
	return starts
}

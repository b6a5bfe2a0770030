package workshop

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// hasApp reports whether an exercise's file is the to-do app.
func hasApp(e *exercises.Exercise) bool { return e.App() == exercises.EditsApp }

// appChain returns the exercises that pass the to-do app on, each to the next. The first ones write its handlers.
func (f *Folder) appChain() []*exercises.Exercise {
	return slices.DeleteFunc(slices.Clone(f.Catalog.Exercises), func(e *exercises.Exercise) bool { return !hasApp(e) })
}

// Seeds reports whether a pass of e can change the start files of another exercise.
func Seeds(e, other *exercises.Exercise) bool {
	return other.Continues == e.ID || other != e && hasApp(e) && (hasApp(other) || other.IsAppClient())
}

// IsSeeded reports whether a pass of another exercise can change the start files of e.
func IsSeeded(e *exercises.Exercise) bool {
	return e.Continues != "" || extendsApp(e) || e.IsAppClient()
}

// extendsApp reports whether an exercise has its own start file, which adds to the preceding solution. Later exercises
// get that addition only if the exercise is passed.
func extendsApp(e *exercises.Exercise) bool { return hasApp(e) && e.Continues == "" && e.Handler == "" }

// NotCarried is the format of the notice for an error of CarryApp.
const NotCarried = "Your app was not copied to all later exercises: %v. The next start of ramaworkshop retries it."

// CarryApp brings the start files of the to-do app up to date with the passed answers, unless they are. Call it after
// Open, and after reporting a pass. g checks that each merged app launches, and that a merged answer passes.
func (f *Folder) CarryApp(ctx context.Context, g exercises.Grader) error {
	install, err := f.MergeApp(ctx, g)
	if install == nil {
		return err
	}
	return install()
}

// MergeApp is the slow part of CarryApp. It only reads the folder, and may run concurrently with other methods. The
// result writes the files, and is nil if there is nothing to do.
func (f *Folder) MergeApp(ctx context.Context, g exercises.Grader) (install func() error, err error) {
	if exists(f.state(gapsFile)) && exists(f.state(verdictsFile)) || isReadOnly(f.state("history")) {
		return nil, nil
	}
	chain, recorded := f.appChain(), f.appPasses()
	passes := maps.Clone(recorded)
	for _, e := range chain {
		if _, ok := passes[e.ID]; !ok && extendsApp(e) {
			err = errors.Join(err, f.recoverPass(ctx, g, e, passes))
		}
	}
	if err != nil || len(passes) == 0 {
		return nil, err
	}
	m := &appMerger{
		appGrader: appGrader{ctx: ctx, grader: g, verdicts: map[string]bool{}},
		appState:  appState{app: program{main: chain[0].Start}},
	}
	readState(f, verdictsFile, &m.earlier)
	starts, gaps, rebased := map[string]program{}, map[string]appGaps{}, map[string]appPass{}
	for i, e := range chain {
		before := m.appState
		if extendsApp(e) {
			m.addBuiltIn(e, chain[i-1].Solution, e.Start)
		}
		starts[e.ID], gaps[e.ID] = m.app, m.gaps
		switch pass, ok := passes[e.ID]; {
		case i == len(chain)-1:
		case ok && extendsApp(e):
			rebased[e.ID] = m.addExtension(e, pass, before, chain[i-1].Solution)
		case ok:
			rebased[e.ID] = m.addAnswer(e, pass)
		case extendsApp(e):
			m.appState = before
		default:
			m.addBuiltIn(e, e.Start, e.Solution)
		}
		if m.err != nil {
			return nil, m.err
		}
	}
	write := func() (err error) {
		if !reflect.DeepEqual(recorded, f.appPasses()) { // whoever stored the newer pass carries it
			return nil
		}
		for _, e := range chain[1:] {
			err = errors.Join(err, f.setStart(assembledStarts, e, starts[e.ID]))
			if pass, ok := rebased[e.ID]; ok {
				err = errors.Join(err, f.writeState(passFile(e), pass))
				if own, _ := f.program(e); own.equal(programOf(pass.Answer.Files)) { // see addAnswer
					err = errors.Join(err, f.setBase(e, pass.Answer.Base))
				}
			}
			if len(gaps[e.ID].BuiltIn) > 0 {
				err = errors.Join(err, writeChanged(f.state(builtInFile(e)), e.Start))
			}
		}
		for _, e := range f.Catalog.Exercises {
			if e.IsAppClient() {
				client := program{main: exercises.WithAppFields(e.Start, m.app.files())}
				err = errors.Join(err, f.setStart(assembledStarts, e, client))
			}
		}
		if err := f.skipUnwritable("Your app was not copied to all later exercises", err); err != nil {
			return err
		}
		defer f.WriteReadmes()
		return errors.Join(f.writeState(verdictsFile, m.verdicts), f.writeState(gapsFile, gaps))
	}
	return func() error { return f.locked(write) }, nil
}

// appMerger takes the learner's app through the exercises.
type appMerger struct {
	appGrader
	appState
}

// appState is the app at one point between the exercises.
type appState struct {
	app        program
	gaps       appGaps
	incomplete bool // app lacks an entire built-in change
}

// addBuiltIn applies the change between two of the course's files.
func (m *appMerger) addBuiltIn(e *exercises.Exercise, from, to []byte) {
	base, theirs := program{main: from}, program{main: to}
	if m.app.equal(base) {
		m.app = theirs
		return
	}
	app, conflicts, ok := m.merge(base.source(), m.app, theirs)
	if !ok { // the learner's Main may lack a variable that the new lines use
		app, conflicts, ok = m.merge(base.withMainOf(theirs).source(), m.app, theirs)
		conflicts = append(conflicts, "Main")
	}
	if e.Handler != "" && !app.source().Handles(e.Handler) {
		// The learner may have deleted something that the handler needs. An empty base restores all deleted parts.
		app, _, _ = m.merge(merge.Parse(), m.app, theirs)
		conflicts, ok = nil, app.source().Handles(e.Handler)
	}
	if slices.Contains(conflicts, e.Handler) { // the learner has begun the handler in an earlier exercise
		if m.passes(e, app) {
			conflicts = nil
		} else if supplied, replaced, launches := m.merge(base.source(), theirs, m.app); launches && m.passes(e, supplied) {
			app, conflicts = supplied, nil
			m.gaps.Labels = slices.Concat(m.gaps.Labels, replaced)
		}
	}
	if ok {
		m.app = app
	} else {
		conflicts = merge.Changes(base.source(), theirs.source())
	}
	if len(conflicts) > 0 {
		m.gaps.BuiltInLabels = slices.Concat(m.gaps.BuiltInLabels, conflicts)
		m.gaps.BuiltIn = append(slices.Clip(m.gaps.BuiltIn), e.ID)
		m.incomplete = m.incomplete || !ok && (e.Handler != "" || extendsApp(e))
	}
}

// withMainOf returns a built-in file with the function Main of another program. With that as its base, a merge ignores
// the other program's changes to Main.
func (p program) withMainOf(other program) program {
	own, replacement := p.textOfMain(), other.textOfMain()
	return program{main: bytes.Replace(p.main, []byte(own), []byte(replacement), 1)}
}

func (p program) textOfMain() string { return p.source().Definition("Main").Text }

// addAnswer continues with a passed answer, and applies the changes that its start files have had since. It returns
// the pass with the result.
func (m *appMerger) addAnswer(e *exercises.Exercise, pass appPass) appPass {
	base, app := programOf(pass.Merged.Base).source(), programOf(pass.Merged.Files)
	var conflicts []string
	ok := false
	switch {
	case m.app.equal(programOf(pass.Merged.Base)):
		ok = true
	case !m.incomplete: // otherwise, the merge would remove the built-in change from the answer
		// The answer comes first, because a helper that an earlier merge has renamed would look like a change.
		app, conflicts, ok = m.merge(programOf(pass.Answer.Base).source(), programOf(pass.Answer.Files), m.app)
		if !ok || len(conflicts) > 0 {
			app, conflicts, ok = m.merge(base, programOf(pass.Merged.Files), m.app)
		}
	}
	if m.breaks(e, pass, app) {
		if m.breaks(e, pass, programOf(pass.Merged.Files)) { // see verdictsFile
			pass.Merged = pass.Answer
		}
		base, app, ok = programOf(pass.Merged.Base).source(), programOf(pass.Merged.Files), false
		m.gaps.Breaks = e.ID
	}
	if len(conflicts) > 0 && m.app.textOfMain() == (program{main: e.Start}).textOfMain() {
		// An upgrade can change the given Main. Without that change, the app lacks none of the learner's code.
		conflicts = slices.DeleteFunc(conflicts, func(label string) bool { return label == "Main" })
	}
	if !ok {
		conflicts = merge.Changes(base, m.app.source())
	} else if len(conflicts) == 0 {
		pass.Merged = appVersion{Base: m.app.files(), Files: app.files()}
		if app.equal(programOf(pass.Answer.Files)) { // the answer had all changes, so it counts as built on them
			pass.Answer = pass.Merged
		}
	}
	if m.incomplete || app.equal(programOf(pass.Answer.Files)) { // the app has passed as it is
		m.gaps.BuiltIn, m.gaps.BuiltInLabels = nil, nil
	}
	m.gaps.BuiltIn = slices.DeleteFunc(slices.Clone(m.gaps.BuiltIn), func(id string) bool { return id == e.ID })
	m.app, m.gaps.Labels, m.incomplete = app, slices.Concat(m.gaps.Labels, conflicts), false
	return pass
}

// addExtension is addAnswer for an exercise that extends the app. The learner deploys the app without the extension
// first, so that version, which is before, wins a conflict. reference is its counterpart in the course.
func (m *appMerger) addExtension(e *exercises.Exercise, pass appPass, before appState, reference []byte) appPass {
	start, base := m.appState, programOf(pass.Answer.Base).source()
	answer := programOf(pass.Answer.Files)
	changes := merge.Changes(base, answer.source())
	if start.incomplete { // the answer may be built on the course's file
		base = program{main: reference}.source()
	} else if merged := m.addAnswer(e, pass); len(m.gaps.Labels) == len(start.gaps.Labels) {
		return merged
	}
	m.appState = before
	if app, conflicts, ok := m.merge(base, start.app, answer); ok && !m.breaks(e, pass, app) {
		m.app, changes = app, conflicts
	} else {
		m.gaps.Dropped = e.ID
	}
	m.gaps.Labels = slices.Concat(m.gaps.Labels, changes)
	return pass
}

// merge returns ours and false if the merged app does not launch.
func (m *appMerger) merge(base *merge.Source, ours, theirs program) (app program, conflicts []string, ok bool) {
	own, other := ours.source(), theirs.source()
	if base.Equal(other) {
		return ours, nil, true
	}
	merged, conflicts := merge.Merge(base, own, other)
	if merged == nil {
		return ours, nil, false
	} else if merged.Equal(own) {
		return ours, conflicts, true
	}
	app = programOf(merged.Files)
	if !m.passes(launchCheck, app) {
		return ours, nil, false
	}
	return app, conflicts, true
}

package workshop

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// This file finds the learner's earlier code that an answer lacks. The learner may have deleted it, or have
// written the answer on an older copy of the file, as after "git restore" or in an editor's stale buffer.

const removalsFile = "app/removals.json"

// appRemovals is the content of removalsFile.
type appRemovals struct {
	// Recent has the removals since the learner last passed an exercise of the app for the first time. Older ones are
	// dropped, so that a deliberate deletion is not reported for the rest of the course.
	Recent []removal
	// Replaced has the latest versions of the learner's parts that answers have changed, by key.
	Replaced map[string][]merge.Part
}

// maxReplaced limits the versions of one part, because every passing save can add one.
const maxReplaced = 10

// A removal is a part of the learner's code that an answer has deleted, or has returned to an older version.
type removal struct {
	By       string // the ID of the exercise
	Key      string // of the part
	Was, Now merge.Part
	Version  string // the stored program that has Was, relative to the state directory
}

// affects reports whether a file lacks the removed code. Later exercises may have edited what remained of the part.
func (r removal) affects(file *merge.Source) bool {
	p := file.Part(r.Key)
	return p.Code == r.Now.Code || r.Now.Code != "" && p.Distance(r.Now) < p.Distance(r.Was)
}

// olderCopy returns the older start files on which an answer to e was evidently written, and otherwise base. The
// evidence is that main.go has the course's version of two handlers that the learner had written differently, and lacks
// every change since the first of them. One handler is no evidence, because the learner may have simplified it or taken
// the solution's. Neither is a missing line or file, which may have been deleted.
func (f *Folder) olderCopy(e *exercises.Exercise, base, answer program) program {
	course, had, has := f.parse("course", e, program{main: e.Start}), f.parse("base", e, base), f.parse("file", e, answer)
	chain := f.appChain()
	replaced := lists.Filter(chain[:max(0, slices.Index(chain, e))], func(earlier *exercises.Exercise) bool {
		key := merge.HandlerKey(earlier.Handler)
		return has.Part(key).Code == course.Part(key).Code && !had.Part(key).Contains(has.Part(key))
	})
	isDeleted := func(file exercises.File) bool { return !hasFile(answer.beside, file.Name) }
	if len(replaced) < 2 || slices.ContainsFunc(base.beside, isDeleted) {
		return base
	}
	// This is what e started with until the first of those exercises was passed. It is nil without such a pass.
	first := replaced[0]
	before := programOf(f.appPasses()[first.ID].Answer.Base)
	older, _ := merge.Merge(program{main: first.Start}.source(), before.source(), course)
	hasChange := func(key string) bool {
		inMain := has.Part(key).File == "main.go" || older.Part(key).File == "main.go"
		return inMain && has.Part(key).Code != older.Part(key).Code
	}
	if older == nil || slices.ContainsFunc(merge.ChangedParts(older, had), hasChange) {
		return base
	}
	return programOf(older.Files)
}

// A removalFinder compares an answer with the versions that it replaces.
type removalFinder struct {
	folder   *Folder
	exercise *exercises.Exercise
	recorded appRemovals

	course, answer *merge.Source
	previous       *merge.Source // the answer that passed last, or nil
}

func (f *Folder) newRemovalFinder(e *exercises.Exercise, answer, previous *merge.Source) removalFinder {
	d := removalFinder{folder: f, exercise: e, answer: answer, previous: previous}
	d.course = f.parse("course", e, program{main: e.Start})
	readState(f, removalsFile, &d.recorded)
	return d
}

// changes returns the parts that the learner wrote between origin and version, and that the answer has changed since
// its last pass.
func (d removalFinder) changes(origin, version *merge.Source) (changes []removal) {
	for _, key := range merge.ChangedParts(version, d.answer) {
		was, now := version.Part(key), d.answer.Part(key)
		isOwn := was.Code != "" && was.Code != origin.Part(key).Code && was.Code != d.course.Part(key).Code
		isKnown := d.previous != nil && d.previous.Part(key).Code == now.Code
		if isOwn && !isKnown && (key != "Main" || d.folder.hasEditedMain()) {
			changes = append(changes, removal{By: d.exercise.ID, Key: key, Was: was, Now: now})
		}
	}
	return changes
}

// hasEditedMain reports whether an answer has changed Main. An unchanged one can differ from the course's too, because
// it is from an earlier release.
func (f *Folder) hasEditedMain() bool {
	return slices.ContainsFunc(f.appAnswers(), func(s appSources) bool {
		return s.answer.Code("Main") != s.base.Code("Main")
	})
}

// removals returns the changes that lose code. The exercise's own handler is expected to change in any way.
func (d removalFinder) removals(origin, version *merge.Source) []removal {
	return lists.Filter(d.changes(origin, version), func(r removal) bool {
		restores := func(earlier removal) bool { return earlier.Key == r.Key && earlier.Was.Code == r.Now.Code }
		// An older version may have been edited too: first-update adds a line to whichever CreateUser the file has.
		resembles := func(older merge.Part) bool {
			return older.Code != "" && (older.Code == r.Now.Code || r.Now.Distance(older) < r.Now.Distance(r.Was))
		}
		switch {
		case r.Key == merge.HandlerKey(d.exercise.Handler), slices.ContainsFunc(d.recorded.Recent, restores):
			return false
		case r.Now.Code == "":
			return !merge.IsRenamed(version, d.answer, r.Key)
		case version != d.previous && r.Was.Contains(r.Now): // the code of an earlier exercise has lost a line
			return true
		}
		return resembles(origin.Part(r.Key)) || slices.ContainsFunc(d.recorded.Replaced[r.Key], resembles)
	})
}

// recordRemovals compares an answer to e with its base, and with the previous answer, which is empty at a first pass.
func (f *Folder) recordRemovals(e *exercises.Exercise, previous appVersion, base, answer program) error {
	d := f.newRemovalFinder(e, f.parse("file", e, answer), f.parse("answer", e, programOf(previous.Files)))
	state := appRemovals{Replaced: map[string][]merge.Part{}}
	maps.Copy(state.Replaced, d.recorded.Replaced)
	if d.previous != nil {
		state.Recent = slices.Clone(d.recorded.Recent)
	}
	for _, step := range []struct{ origin, version *merge.Source }{
		{d.course, f.parse("base", e, base)}, {f.parse("built on", e, programOf(previous.Base)), d.previous},
	} {
		for _, change := range d.changes(step.origin, step.version) {
			versions := append(slices.Clip(state.Replaced[change.Key]), change.Was)
			state.Replaced[change.Key] = versions[max(0, len(versions)-maxReplaced):]
		}
		removals := d.removals(step.origin, step.version)
		if len(removals) == 0 {
			continue
		}
		name, _, err := f.keep(e, programOf(step.version.Files))
		if err != nil {
			return err
		}
		for _, r := range removals {
			r.Version = "history/" + e.ID + "/" + name
			isRepeated := func(old removal) bool { return old.By == r.By && old.Key == r.Key && old.Was == r.Was }
			state.Recent = append(slices.DeleteFunc(state.Recent, isRepeated), r)
		}
	}
	return f.writeState(removalsFile, state)
}

// pendingRemovals returns what a file lacks of its start files before it passes. That is in time for first-update,
// which passes only after the file has been deployed.
func (f *Folder) pendingRemovals(s appSources, base, start *merge.Source) (pending []removal) {
	d := f.newRemovalFinder(s.Exercise, s.file, s.answer)
	for _, r := range d.removals(d.course, base) {
		r.Version = cmp.Or(f.storedStartName(assembledStarts, s.ID), f.storedStartName(carriedStarts, s.ID))
		if start.Part(r.Key) == r.Was {
			pending = append(pending, r)
		}
	}
	return pending
}

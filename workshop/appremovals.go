package workshop

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// This file finds the learner's earlier code that a passed answer lacks. The learner may have deleted it, or have
// written the answer on an older copy of the file, as after "git restore" or in an editor's stale buffer.

const removalsFile = "app/removals.json"

// appRemovals is the content of removalsFile.
type appRemovals struct {
	// Recent has the removals since the learner last passed an exercise of the app for the first time. Older ones are
	// dropped, so that a deliberate deletion is not reported for the rest of the course.
	Recent []removal
	// Replaced has the partDigest of each version of a part that an answer has changed.
	Replaced []string
}

// A removal is a part of the learner's code that an answer has deleted, or has returned to an older version.
type removal struct {
	By       string // the ID of the exercise
	Key      string // of the part
	Was, Now merge.Part
	Version  string // in the history of the exercise; it has Was
}

// affects reports whether a file lacks the removed code. Later exercises may have edited what remained of the part.
func (r removal) affects(file *merge.Source) bool {
	p := file.Part(r.Key)
	return p.Code == r.Now.Code || r.Now.Code != "" && p.Distance(r.Now) < p.Distance(r.Was)
}

func partDigest(key string, p merge.Part) string { return digest([]byte(key + "\n" + p.Code)) }

// olderCopy returns the older start files on which an answer to e was evidently written, and otherwise base. The
// evidence is that main.go has the course's handler where the learner had passed with another, and lacks every change
// since then. A handler that is the course's with an extra line is no evidence, because the line may have been deleted.
func (f *Folder) olderCopy(e *exercises.Exercise, base, answer program) program {
	course, had, has := f.parse("course", e, program{main: e.Start}), f.parse("base", e, base), f.parse("file", e, answer)
	chain := f.appChain()
	for _, earlier := range chain[:max(0, slices.Index(chain, e))] {
		key := merge.HandlerKey(earlier.Handler)
		isReplaced := has.Part(key).Code == course.Part(key).Code && !had.Part(key).Contains(has.Part(key))
		if !isReplaced {
			continue
		}
		pass, ok := f.appPasses()[earlier.ID]
		if !ok {
			continue
		}
		// This is what e started with until the earlier exercise was passed.
		older, _ := merge.Merge(program{main: earlier.Start}.source(), programOf(pass.Answer.Base).source(), course)
		hasChange := func(key string) bool {
			inMain := has.Part(key).File == "main.go" || older.Part(key).File == "main.go"
			return inMain && has.Part(key).Code != older.Part(key).Code
		}
		if older != nil && !slices.ContainsFunc(merge.ChangedParts(older, had), hasChange) {
			return programOf(older.Files)
		}
	}
	return base
}

// recordRemovals compares an answer to e with its base, and with the previous answer, which is empty at a first pass.
func (f *Folder) recordRemovals(e *exercises.Exercise, previous appVersion, base, answer program) error {
	var old appRemovals
	readState(f, removalsFile, &old)
	state := appRemovals{Replaced: slices.Clone(old.Replaced)}
	course, has := f.parse("course", e, program{main: e.Start}), f.parse("file", e, answer)
	last := f.parse("answer", e, programOf(previous.Files)) // nil at a first pass
	restored := map[string]bool{}
	for _, r := range old.Recent {
		if has.Part(r.Key).Code == r.Was.Code {
			restored[r.Key] = true
		}
		if last != nil {
			state.Recent = append(state.Recent, r)
		}
	}
	// compare records which of the changes from origin to version the answer lacks.
	compare := func(origin, version *merge.Source) error {
		kept := ""
		for _, key := range merge.ChangedParts(version, has) {
			was, now, original := version.Part(key), has.Part(key), origin.Part(key)
			isOwn := was.Code != "" && was.Code != original.Code && was.Code != course.Part(key).Code
			if !isOwn {
				continue
			}
			state.Replaced = append(state.Replaced, partDigest(key, was))
			// The older version may have been edited too: first-update adds a line to whichever CreateUser the file has.
			isOlder := now.Code == original.Code || now.Distance(original) < now.Distance(was) ||
				slices.Contains(old.Replaced, partDigest(key, now))
			isReported := last != nil && last.Part(key).Code == now.Code
			isExpected := isReported || restored[key] || key == merge.HandlerKey(e.Handler)
			if isExpected || now.Code != "" && !isOlder {
				continue
			}
			if kept == "" {
				var err error
				if kept, _, err = f.keep(e, programOf(version.Files)); err != nil {
					return err
				}
			}
			state.Recent = slices.DeleteFunc(state.Recent, func(r removal) bool {
				return r.By == e.ID && r.Key == key && r.Was == was
			})
			state.Recent = append(state.Recent, removal{By: e.ID, Key: key, Was: was, Now: now, Version: kept})
		}
		return nil
	}
	if err := compare(course, f.parse("base", e, base)); err != nil {
		return err
	}
	if err := compare(f.parse("built on", e, programOf(previous.Base)), last); err != nil {
		return err
	}
	slices.Sort(state.Replaced)
	state.Replaced = slices.Compact(state.Replaced)
	return f.writeState(removalsFile, state)
}

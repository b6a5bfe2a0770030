package workshop

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// This file stores what the merges of the to-do app need.

const (
	// gapsFile holds the appGaps by exercise ID. It is missing while the start files are out of date.
	gapsFile = "app/gaps.json"
	// verdictsFile holds the verdicts of the latest merge, so that the next one grades only the apps that have changed.
	// v0.10.0 did not grade its merges, and wrote no such file.
	verdictsFile = "app/verdicts.json"
	// baseSuffix ends the name of a file that holds the start files on which a version was built.
	baseSuffix = ".base"
)

func baseFile(e *exercises.Exercise) string { return "app/" + e.ID + baseSuffix }
func passFile(e *exercises.Exercise) string { return "app/" + e.ID + ".pass" }

func versionBaseFile(e *exercises.Exercise, version string) string {
	return "history/" + e.ID + "/" + version + baseSuffix
}

// builtInFile is a copy of an exercise's built-in start file. It is written if the learner's app lacks a part of it.
func builtInFile(e *exercises.Exercise) string { return "app/" + e.ID + ".go" }

// appGaps lists the changes that could not be merged into a start file.
type appGaps struct {
	Labels        []string // of the learner's code; see merge.Source.Code
	BuiltIn       []string // exercise IDs
	BuiltInLabels []string // of the code of those exercises
	Dropped       string   // the ID of an exercise whose whole extension is missing
	Breaks        string   // the ID of an exercise whose answer would fail with the changes
}

// appVersion is a version of the app, with the start files on which it was built.
type appVersion struct{ Base, Files []exercises.File }

// appPass is the latest pass of an exercise. Merged also has the later changes to earlier answers, so that a conflict
// does not take back what was carried before.
type appPass struct{ Answer, Merged appVersion }

func newPass(base, answer program) appPass {
	version := appVersion{base.files(), answer.files()}
	return appPass{version, version}
}

// readState decodes a file of writeState. The result is shared, because AppNotices reads them after each verdict.
func readState[T any](f *Folder, name string, into *T) bool {
	type entry struct {
		text  []byte
		value T
	}
	text, err := f.Kept(name)
	if cached, ok := f.decoded.Load(name); ok && bytes.Equal(cached.(entry).text, text) {
		*into = cached.(entry).value
		return true
	}
	if err != nil || json.Unmarshal(text, into) != nil {
		return false
	}
	f.decoded.Store(name, entry{text, *into})
	return true
}

func (f *Folder) writeState(name string, value any) error {
	b, _ := json.Marshal(value) // plain fields cannot fail to encode
	return writeChanged(f.state(name), b)
}

// parse is like p.source, but keeps the latest result for each role that a program has in an exercise.
func (f *Folder) parse(role string, e *exercises.Exercise, p program) *merge.Source {
	return f.parsed.Parse(role+" "+e.ID, p.files()...)
}

// base returns the start files on which own, the learner's files for e, were built. Without a record, it returns the
// built-in start file, against which none of the learner's code counts as deleted.
func (f *Folder) base(e *exercises.Exercise, own program) program {
	var files []exercises.File
	if start := f.start(e); own.equal(start) || !hasApp(e) {
		return start
	} else if readState(f, baseFile(e), &files) {
		return programOf(files)
	}
	// No merge records the base of the first exercise, and an upgrade may have changed its start file since the pass.
	var pass appPass
	if !IsSeeded(e) && readState(f, passFile(e), &pass) {
		return programOf(pass.Answer.Base)
	}
	return program{main: e.Start}
}

func (f *Folder) setBase(e *exercises.Exercise, files []exercises.File) error {
	if !hasApp(e) || files == nil {
		return nil
	}
	return f.writeState(baseFile(e), files)
}

// recordPass stores an answer for MergeApp.
func (f *Folder) recordPass(e *exercises.Exercise, answer program) error {
	var old appPass
	base := f.base(e, answer)
	if readState(f, passFile(e), &old) && answer.equal(programOf(old.Answer.Files)) &&
		base.equal(programOf(old.Answer.Base)) {
		return nil
	}
	if err := os.RemoveAll(f.state(gapsFile)); err != nil {
		return err
	}
	removalsErr := f.recordRemoval(e, programOf(old.Answer.Files), answer)
	return errors.Join(removalsErr, f.writeState(passFile(e), newPass(base, answer)))
}

// appPasses returns the passes of the app's exercises by ID.
func (f *Folder) appPasses() map[string]appPass {
	passes := map[string]appPass{}
	for _, e := range f.appChain() {
		var pass appPass
		if readState(f, passFile(e), &pass) {
			passes[e.ID] = pass
		}
		// Releases up to v0.9.0 kept an answer only as the start of the next exercise.
		answer, ok := f.storedStart(carriedStarts, e.ID)
		if ok && e.Continues != "" && !answer.equal(programOf(passes[e.Continues].Answer.Files)) {
			passes[e.Continues] = newPass(f.olderBase(f.Catalog.Find(e.Continues), answer), answer)
		}
	}
	return passes
}

// olderBase returns the base of an answer to e that a release up to v0.9.0 has stored. That is the preceding
// answer if the learner has worked in order, and otherwise the built-in start file.
func (f *Folder) olderBase(e *exercises.Exercise, answer program) program {
	builtIn := program{main: e.Start}
	preceding, ok := f.storedStart(carriedStarts, e.ID)
	if !ok || !f.passedOnceBefore(e) {
		return builtIn
	}
	own, earlier, reference := answer.source(), preceding.source(), builtIn.source()
	h := f.Catalog.Find(e.Continues).Handler
	if code := reference.Handler(h); own.Handler(h) == code && earlier.Handler(h) != code {
		return builtIn // the answer may have been begun before the preceding one passed
	}
	return preceding
}

// passedOnceBefore reports whether the carried start of e comes from the first pass of the preceding exercise, and e
// was passed after that. If the folder was copied without its modification times, the result is false.
func (f *Folder) passedOnceBefore(e *exercises.Exercise) bool {
	p, err := f.readProgress()
	if err != nil {
		return false
	}
	preceding, own := p.Record(e.Continues).PassedAt, p.Record(e.ID).PassedAt
	if preceding == nil || own == nil || preceding.After(*own) {
		return false
	}
	return slices.ContainsFunc([]string{e.ID, e.ID + ".go"}, func(name string) bool {
		info, err := os.Stat(f.state(carriedStarts + "/" + name))
		return err == nil && !info.ModTime().Truncate(time.Second).After(*preceding) // a pass is recorded in seconds
	})
}

// recoverPass adds the latest version that passes e to passes. Releases up to v0.9.0 kept the answer to an exercise
// that no other continues only in its history, among the failed versions.
func (f *Folder) recoverPass(
	ctx context.Context, g exercises.Grader, e *exercises.Exercise, passes map[string]appPass,
) error {
	if p, err := f.readProgress(); err != nil || p.Record(e.ID).PassedAt == nil {
		return nil // Progress reports the error
	}
	versions, err := f.versions(e)
	for _, name := range slices.Backward(versions) {
		answer, _ := stored(f.version(e, name)) // a damaged version fails
		if v, err := g.Grade(ctx, e, answer.main, exercises.Options{Beside: answer.beside}); err != nil {
			return err
		} else if v.Status == Passed {
			passes[e.ID] = newPass(program{main: e.Start}.withMainOf(answer), answer) // its Main was not the learner's
			break
		}
	}
	return err
}

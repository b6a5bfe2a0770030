package workshop

import (
	"cmp"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// SaveResult records the grader's verdict on an exercise, together with the individual checks. The checks are kept so
// that NextHint can choose a hint, and so that exported progress can show the first one that failed.
func (f *Folder) SaveResult(e *exercises.Exercise, file []byte, result grade.Result, beside ...exercises.File) error {
	// Warn the learner through the f.tell callback if progress sharing has started to fail. The terminal UI sets no
	// callback, because it calls ShareWarning itself.
	if f.tell != nil {
		if warning := f.ShareWarning(); warning != "" {
			f.tell(warning)
		}
	}
	if result.Status == grade.CouldNotJudge {
		return nil
	}
	// Store the checks of a failed run only if the learner has edited the code. Exercises with Commands are the
	// exception, because they are solved in the shell.
	answer := program{main: file, beside: beside}
	untouched := answer.equal(f.start(e))
	var checks []grade.Check
	if result.Status != Passed && (!untouched || e.Commands != "") {
		checks = summarize(result.Checks)
	}
	record := func(r *Record) {
		if r.Checks = checks; checks != nil && r.PassedAt == nil {
			r.FailingSince = cmp.Or(r.FailingSince, timestamp())
			r.trackPlateau(answer, checks)
		}
	}
	if !untouched || result.Status == Passed {
		return f.graded(e, answer, result.Status, record)
	}
	p, err := f.Progress()
	if err != nil || slices.Equal(p.Record(e.ID).Checks, checks) {
		f.Publish()
		return err
	}
	// Ignore the error if the folder is read-only, so that the user can still view such a folder.
	if err := f.update(e.ID, record); !notWritable(err) {
		return err
	}
	return nil
}

// maxFindingLength is the length limit, in characters, of a finding in the progress file.
const maxFindingLength = 300

// summarize shortens a verdict's checks for the progress file. It keeps each check's name, status and finding code.
// Only the first failed check keeps its message, truncated to maxFindingLength characters.
func summarize(checks []grade.Check) []grade.Check {
	var out []grade.Check
	first := slices.IndexFunc(checks, failed)
	for i, c := range checks {
		short := grade.Check{Name: c.Name, Status: c.Status, Code: c.Code}
		if i == first {
			short.Finding = c.Finding
			if text := []rune(c.Finding); len(text) > maxFindingLength {
				short.Finding = string(text[:maxFindingLength-1]) + "…"
			}
		}
		if !slices.Contains(out, short) {
			out = append(out, short)
		}
	}
	return out
}

func failed(c grade.Check) bool { return c.Status == NotYet }

// touch records that the learner has worked on the exercise just now.
func (r *Record) touch() { r.ActiveAt = timestamp() }

func timestamp() *time.Time {
	now := time.Now().UTC().Truncate(time.Second)
	return &now
}

package workshop

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// choicesFile holds the LessonRecords. It is not part of the progress, so it is never shared with a class and has no
// effect on a pass.
const choicesFile = "choices.json"

// LessonRecords has a record for each lesson ID.
type LessonRecords map[string]LessonRecord

// LessonRecord is what a learner has done in a lesson.
type LessonRecord struct {
	// Read is set once the learner has seen the end of the lesson.
	Read bool `json:"read,omitempty"`
	// Choices has the answers for each question ID.
	Choices map[string]Choice `json:"choices,omitempty"`
	// Repeated has the questions of other lessons that the learner has answered in this one.
	Repeated []QuestionRef `json:"repeated,omitempty"`
	// Reached is the question that was shown last, until the learner sees the end of the lesson.
	Reached QuestionRef `json:"reached,omitzero"`
	// Cached spares a list the parsing of every answered review. Any change of the record clears it.
	Cached CachedResult `json:"cached,omitzero"`
	// Status is set only for the finale. See [LessonRecords.Finale].
	Status grade.Status `json:"status,omitempty"`
}

// CachedResult is the result of a review for one version of its text.
type CachedResult struct {
	Version string        `json:"version"`
	Result  *ReviewResult `json:"result"`
}

// QuestionRef identifies a question of a course.
type QuestionRef struct {
	Lesson   string `json:"lesson"`
	Question string `json:"question"`
}

// Choice has a learner's answers to a question. They are indexes of choices in the author's order.
type Choice struct {
	// Digest identifies the version of the question that was answered.
	Digest string `json:"digest"`
	// Index is the latest answer, and Earlier has the others, oldest first.
	Index   int   `json:"index"`
	Earlier []int `json:"earlier,omitempty"`
	// Reopened is set from when the learner takes the review again until the next answer.
	Reopened bool `json:"reopened,omitempty"`
}

// LessonRecords returns the stored records. They can be used even if there is an error. A damaged file is moved aside,
// which only that call reports.
func (f *Folder) LessonRecords() (LessonRecords, error) {
	records, err := f.readLessonRecords()
	if isDamaged(err) {
		err = f.locked(func() (err error) {
			records, err = f.lessonRecords()
			return err
		})
	}
	return records, err
}

func (f *Folder) readLessonRecords() (LessonRecords, error) {
	records := LessonRecords{}
	b, err := f.Kept(choicesFile)
	if errors.Is(err, fs.ErrNotExist) {
		return records, nil
	} else if err != nil {
		return records, fmt.Errorf("cannot read your earlier choices: %w", err)
	}
	if err := json.Unmarshal(textfile.Text(b), &records); err != nil {
		return LessonRecords{}, damaged{err}
	}
	if records == nil { // the file says null
		return LessonRecords{}, nil
	}
	return records, nil
}

// lessonRecords reads the records for a caller that has locked the folder. If the error is of type damaged, the file
// has been moved aside.
func (f *Folder) lessonRecords() (LessonRecords, error) {
	records, why := f.readLessonRecords()
	if !isDamaged(why) {
		return records, why
	}
	aside, err := f.moveAside(choicesFile)
	if err != nil {
		return records, fmt.Errorf("cannot read your earlier choices (%v), or move their file aside: %w", why, err)
	}
	effect := "all questions are asked again"
	if f.Route().HasFinale() {
		effect = "all questions and the finale may be offered again"
	}
	return records, damaged{fmt.Errorf("the file with your choices could not be read (%v), so %s. It was moved to %s",
		why, effect, aside)}
}

// checkLessonRecords moves a damaged file aside, with a note, and completes the records.
func (f *Folder) checkLessonRecords() {
	records, err := f.LessonRecords()
	if isDamaged(err) {
		f.note("Your progress in the exercises is unchanged, but " + err.Error() + ".")
	}
	if records.Finale() == NotStarted {
		f.recallFinale()
	}
	if route := f.Route(); records.cacheResults(f.Chapters, route) {
		// Ignore the error, because the results can be computed again.
		_ = f.updateLessonRecords(func(stored LessonRecords) { stored.cacheResults(f.Chapters, route) })
	}
}

// UpdateLessonRecord changes the stored record of one lesson, and keeps the others as another process may have left
// them. If it reports a damaged file, it has stored the change in a new one.
func (f *Folder) UpdateLessonRecord(lesson string, change func(r *LessonRecord)) error {
	return f.updateLessonRecords(func(records LessonRecords) { records.Update(lesson, change) })
}

func (f *Folder) updateLessonRecords(change func(LessonRecords)) error {
	return f.locked(func() error {
		records, readErr := f.lessonRecords()
		if readErr != nil && !isDamaged(readErr) {
			return readErr
		}
		change(records)
		b, _ := json.MarshalIndent(records, "", "\t") // these types cannot fail to encode
		if err := f.Keep(choicesFile, append(b, '\n')); err != nil {
			return errors.Join(readErr, fmt.Errorf("cannot save your choice: %w", err))
		}
		return readErr
	})
}

// Update changes the record of one lesson in memory.
func (rs LessonRecords) Update(lesson string, change func(r *LessonRecord)) {
	r := rs[lesson]
	if r.Choices == nil {
		r.Choices = map[string]Choice{}
	}
	r.Cached = CachedResult{}
	change(&r)
	rs[lesson] = r
}
